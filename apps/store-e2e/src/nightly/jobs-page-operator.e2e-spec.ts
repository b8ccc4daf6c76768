import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type JobRun, LeaderJob, LeaderJobs, LeaderJobsModule, LeaderModule } from '@quorumkit/leader';
import { engineAt } from '@quorumkit/leader/internal/testing';
import type { Browser, Page } from 'playwright-core';
import { hasPostgres, polling, Relay, startPostgres, type TestServer } from '@toystore/harness';
import { hasBrowser, launchBrowser } from '../browser.js';

const leapDay = '0 3 29 2 *';
const historyMax = 3;
const until = polling({ limitMs: 30_000, everyMs: 50 });

@Injectable()
class Jobs {
  @LeaderJob('mail', { historyMax })
  mail(): void {
    throw new Error('The mailbox is full.');
  }

  /** Runs until it is cancelled. */
  @LeaderJob('sync')
  sync({ signal }: JobRun): Promise<unknown> {
    return new Promise((resolve) => signal.addEventListener('abort', resolve));
  }
}

(hasBrowser && hasPostgres ? describe : describe.skip)('on the jobs page of a follower,', () => {
  let browser: Browser;
  let server: TestServer;
  let leaderLink: Relay;
  let apps: INestApplication[];
  let jobs: LeaderJobs;
  let url: string;
  let page: Page;
  let groups = 0;

  const open = (query: string) => page.goto(`${url}/jobs${query}`);
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const rowOf = (title: string) => page.locator(`tr:has(> td > div > a bdi:text-is("${title}"))`);
  const notice = (text: string): Promise<void> => page.getByRole('status').getByText(text).waitFor();
  const post = async (path: string) => (await fetch(`${url}/jobs/${path}`, { method: 'POST' })).json();

  async function search(text: string): Promise<void> {
    await open('');
    await page.getByRole('searchbox').fill(text);
    await page.keyboard.press('Enter');
    await page.waitForURL(/search=/);
  }

  async function start(nodeId: string, database: string): Promise<INestApplication> {
    // The lease outlasts a test, so a leader that hangs is not replaced.
    const engine = engineAt(database, { leaseMs: 60_000 });
    const imports = [
      LeaderModule.forRoot({ name: `group-${groups}`, engine, nodeId, lead: nodeId === 'leader', metrics: false }),
      LeaderJobsModule.forRoot({ public: true }),
    ];
    const root = { module: class AppModule {}, imports, providers: [Jobs] };
    const app = await NestFactory.create(root, { logger: false, abortOnError: false, forceCloseConnections: true });
    apps.push(app);
    await app.listen(0, '127.0.0.1');
    return app;
  }

  beforeAll(async () => {
    browser = await launchBrowser();
    server = await startPostgres();
  });
  afterAll(async () => {
    await browser.close();
    await server.dispose();
  });

  beforeEach(async () => {
    groups++;
    apps = [];
    const relayed = await Relay.before(server.url);
    leaderLink = relayed.relay;
    await start('leader', relayed.url);
    const follower = await start('follower', server.url);
    [jobs, url] = [follower.get(LeaderJobs), await follower.getUrl()];
    for (const name of ['mail', 'sync']) await jobs.schedule(name, { id: 'acme', cron: leapDay });
    await until(async () => (await jobs.list({ search: 'acme' })).length === 2);
    page = await browser.newPage();
    page.on('dialog', (dialog) => void dialog.accept());
  });
  afterEach(async () => {
    leaderLink.heal();
    await page.close();
    await Promise.all(apps.map((app) => app.close()));
    leaderLink.close();
  });

  it('a paused job keeps its error in the list and in its history, however many due times are skipped', async () => {
    await jobs.schedule('mail', { id: 'acme', cron: '* * * * * *' });
    await open('?name=mail&id=acme');
    await rowOf('mail / acme').getByText('The mailbox is full.').waitFor();

    await button('Pause: mail / acme').press('Enter');
    await notice('Paused mail / acme.');
    const skipped = new Set<number>();
    await until(async () => {
      const rows = await jobs.history('mail', { id: 'acme' });
      for (const { reason, dueAt } of rows) if (reason === 'paused') skipped.add(dueAt.getTime());
      return skipped.size > historyMax;
    });

    await page.reload();
    const history = await page.getByRole('table', { name: 'History' }).innerText();
    expect(history).toMatch(/missed paused[^]+missed paused[^]+failed[^]+The mailbox is full/);
    await open('?show=wrong&search=acme');
    expect(await rowOf('mail / acme').innerText()).toMatch(/failed[^]+The mailbox is full[^]+paused/);
  });

  it('Pause and Run now are only stored while the leader hangs, and the run is rejected afterwards', async () => {
    await open('?name=mail&id=acme');
    leaderLink.partition();

    await button('Pause: mail / acme').press('Enter');
    await notice('The request to pause mail / acme is only stored.');
    await button('Run now: mail / acme').press('Enter');

    await notice('The request to run mail / acme is only stored.');
    const run = await jobs.run('mail', { id: 'acme' });
    expect(run).toMatchObject({ onlyStored: true, outcome: null });
    expect(run.dueAt.getFullYear()).toBeGreaterThan(1970);
    leaderLink.heal();
    await button('Resume: mail / acme').waitFor();
    await expect(jobs.run('mail', { id: 'acme', key: run.key })).rejects.toThrow(/paused/);
    expect(await jobs.history('mail')).toEqual([]);
  });

  it('a second Run now adds no run while the first is only stored', async () => {
    await open('?name=mail&id=acme');
    leaderLink.partition();
    await button('Run now: mail / acme').press('Enter');
    await notice('is only stored');
    leaderLink.heal();
    await rowOf('mail / acme').getByText('The mailbox is full.').waitFor();

    await button('Run now: mail / acme').press('Enter');

    await notice('The earlier click already recorded a run for mail / acme.');
    expect(await jobs.history('mail')).toHaveLength(1);
  });

  it.each([true, false])('the routes mark a request as only stored if the leader hangs (%p)', async (hangs) => {
    await jobs.pause('mail');
    if (hangs) leaderLink.partition();

    const paths = ['resume?name=mail', 'pause?name=sync&hold=false', 'remove?name=sync&id=acme'];
    const responses = await Promise.all(paths.map(post));

    const mark = hangs ? { onlyStored: true } : {};
    expect(responses).toEqual([
      { paused: false, ...mark },
      { paused: true, ...mark },
      { removed: true, ...mark },
    ]);
  });

  it('a search finds an id in both handlers that have it, and the focus stays within its handler', async () => {
    await jobs.schedule('sync', { id: 'acme-2', cron: leapDay });

    await search('acme');

    const titles = ['mail', 'mail / acme', 'sync', 'sync / acme', 'sync / acme-2'];
    for (const title of titles) await rowOf(title).waitFor();
    await button('Remove: sync / acme').press('Enter');
    await rowOf('sync / acme').waitFor({ state: 'detached' });
    expect(await page.evaluate('document.activeElement.textContent')).toBe('sync / acme-2');
  });

  it('a schedule that is removed while it runs stays visible, with only Cancel, until the run ends', async () => {
    await jobs.run('sync', { id: 'acme' });
    await search('sync / acme');
    await rowOf('sync / acme').getByText('on leader, started').waitFor();

    await button('Remove: sync / acme').press('Enter');

    await notice('Removed sync / acme.');
    for (const query of ['?name=sync&id=acme', '?show=active&search=acme', '?search=acme&open=sync&only=running']) {
      await open(`${query}&openGroup=group-${groups}`);
      expect(await rowOf('sync / acme').innerText()).toMatch(/removed[^]+running/);
      expect(await rowOf('sync / acme').getByRole('button').allInnerTexts()).toEqual(['Cancel']);
      expect(await page.locator('main').innerText()).not.toContain('1970');
    }
    await button('Cancel: sync / acme').press('Enter');
    await rowOf('sync / acme').waitFor({ state: 'detached' });
    expect(await jobs.list({ name: 'sync' })).toMatchObject([{ schedules: { total: 0 } }]);
    expect(await jobs.history('sync')).toMatchObject([{ id: 'acme', outcome: 'interrupted' }]);
  });
});
