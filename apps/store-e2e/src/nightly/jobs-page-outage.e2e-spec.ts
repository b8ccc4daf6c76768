import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderJob, LeaderJobs, LeaderJobsModule, LeaderModule } from '@quorumkit/leader';
import { engineAt } from '@quorumkit/leader/internal/testing';
import type { Browser, Page } from 'playwright-core';
import { hasPostgres, Relay, startPostgres, type TestServer } from '@toystore/harness';
import { hasBrowser, launchBrowser } from '../browser.js';

let endRun = (): void => undefined;

@Injectable()
class Syncs {
  @LeaderJob('sync')
  sync(): Promise<void> {
    return new Promise((resolve) => (endRun = resolve));
  }
}

(hasBrowser && hasPostgres ? describe : describe.skip)('the jobs page of a follower on PostgreSQL', () => {
  const apps = new Set<INestApplication>();
  let browser: Browser;
  let page: Page;
  let server: TestServer;
  let link: Relay;
  let leader: INestApplication;
  let follower: INestApplication;
  let openedAt: number;

  const shown = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
  const open = async (query = '') => page.goto(`${await follower.getUrl()}/jobs${query}`);
  const text = (): Promise<string> => page.locator('main').innerText();

  async function get(path: string): Promise<{ status: number; body: unknown }> {
    const response = await fetch(`${await follower.getUrl()}/jobs${path}`);
    return { status: response.status, body: await response.json() };
  }

  async function ageMs(): Promise<number> {
    const [group] = (await get('/groups')).body as [{ unconfirmed: { ageMs: number } }];
    return group.unconfirmed.ageMs;
  }

  async function start(nodeId: string, url: string): Promise<INestApplication> {
    const imports = [
      LeaderModule.forRoot({ engine: engineAt(url), nodeId, lead: nodeId === 'leader', metrics: false }),
      LeaderJobsModule.forRoot({ public: true }),
    ];
    const root = { module: class AppModule {}, imports, providers: [Syncs] };
    const app = await NestFactory.create(root, { logger: false, abortOnError: false, forceCloseConnections: true });
    apps.add(app);
    await app.listen(0, '127.0.0.1');
    return app;
  }

  function throughLink(): string {
    return Object.assign(new URL(server.url), { port: link.port }).href;
  }

  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  beforeEach(async () => {
    server = await startPostgres();
    link = await Relay.to(Number(new URL(server.url).port));
    leader = await start('leader', server.url);
    follower = await start('follower', throughLink());
    await leader.get(LeaderJobs).schedule('sync', { id: 'a', at: new Date() });
    page = await browser.newPage();
    openedAt = performance.now();
    await open('?open=sync&openGroup=main');
    await shown('on leader, started');
    await shown('Group main is led by leader.');
  });
  afterEach(async () => {
    endRun();
    await page.close();
    await Promise.all([...apps].map((app) => app.close()));
    apps.clear();
    link.close();
    await server.dispose();
  });

  it.each<[string, () => unknown]>([
    ['the server has stopped', () => server.crash()],
    ['only the follower is disconnected', () => link.close()],
  ])('says that it cannot confirm its state, and how old that is, when %s', async (_, disconnect) => {
    await disconnect();
    endRun();

    await shown(/cannot confirm the state of group main\. This page shows the state of [\d.]+ m?s ago/);
    expect(await text()).toMatch(/running[^]*not confirmed/);
    expect(await text()).not.toContain('is led by');
    const [firstAgeMs, firstAt] = [await ageMs(), performance.now()];
    await page.waitForResponse(/jobs/);
    const waitedMs = Math.floor(performance.now() - firstAt);
    expect((await ageMs()) - firstAgeMs).toBeGreaterThanOrEqual(waitedMs - 1);
    expect(firstAgeMs).toBeLessThan(firstAt - openedAt);
    const lists = await Promise.all(['/list', '/history?name=sync'].map(get));
    const unconfirmedGroups = [{ name: 'main', ageMs: expect.any(Number) }];
    expect(lists).toMatchObject([
      { status: 200, body: [{ unconfirmedGroups }, { unconfirmedGroups, current: { outcome: 'running' } }] },
      { status: 200, body: [{ unconfirmedGroups, outcome: 'running' }] },
    ]);
    expect(await get('/list?only=failing')).toMatchObject({ status: 503, body: { unconfirmedGroups } });
  });

  it('does not claim that there are no jobs after a restart without the server, and recovers with it', async () => {
    await server.crash();
    apps.delete(follower);
    await follower.close();
    follower = await start('follower', throughLink());

    for (const query of ['?name=sync', '?name=sync&id=a', '']) {
      await open(query);
      expect(await text()).toContain('has not been up to date since it started');
      expect(await text()).not.toMatch(/No job is recorded|no such|removed|not been due/);
    }
    const unavailable = { status: 503, body: { unconfirmedGroups: [{ name: 'main', ageMs: null }] } };
    expect(await Promise.all(['/groups', '/list', '/history?name=sync&id=a'].map(get))).toMatchObject([
      { status: 200, body: [{ unconfirmed: { ageMs: null } }] },
      unavailable,
      unavailable,
    ]);

    await server.restart();
    await shown('1 schedule');
    await page.getByText('cannot confirm').waitFor({ state: 'detached' });
    await shown('Group main is led by leader.');
  });
});
