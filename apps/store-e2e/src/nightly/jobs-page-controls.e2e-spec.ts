import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type JobRun, LeaderJob, LeaderJobs, LeaderJobsModule } from '@quorumkit/leader';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';

const leapDay = '0 3 29 2 *';

/** Each run ignores its signal, and lasts until the test ends it. */
@Injectable()
class Syncs {
  readonly runs: { readonly run: JobRun; readonly end: () => void }[] = [];
  private onStart = (): void => undefined;

  @LeaderJob('sync')
  sync(run: JobRun): Promise<void> {
    return new Promise((end) => {
      this.runs.push({ run, end });
      this.onStart();
    });
  }

  nextStart(): Promise<void> {
    return new Promise((resolve) => (this.onStart = resolve));
  }
}

(hasBrowser ? describe : describe.skip)('on the jobs page,', () => {
  let browser: Browser;
  let app: INestApplication;
  let jobs: LeaderJobs;
  let syncs: Syncs;
  let page: Page;

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const rowOf = (id: string) => page.locator(`tr:has(> td > div > a bdi:text-is("sync / ${id}"))`);
  const notice = (text: string): Promise<void> => page.getByRole('status').getByText(text).waitFor();
  const focused = () => page.evaluate('document.activeElement.ariaLabel ?? document.activeElement.textContent');
  const open = async (query: string) => page.goto(`${await app.getUrl()}/jobs${query}`);
  const schedules = '?open=sync&openGroup=main';

  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  beforeEach(async () => {
    const imports = [LeaderTestingModule.forGroups(), LeaderJobsModule.forRoot({ public: true })];
    app = await NestFactory.create(
      { module: class AppModule {}, imports, providers: [Syncs] },
      { logger: false, forceCloseConnections: true },
    );
    await app.listen(0, '127.0.0.1');
    [jobs, syncs] = [app.get(LeaderJobs), app.get(Syncs)];
    for (const id of 'abc') await jobs.schedule('sync', { id, cron: leapDay });
    page = await browser.newPage();
    page.on('dialog', (dialog) => void dialog.accept());
  });
  afterEach(async () => {
    await page.close();
    for (const { end } of syncs.runs) end();
    await app.close();
  });

  async function startRun(): Promise<void> {
    await Promise.all([syncs.nextStart(), jobs.run('sync', { id: 'a' })]);
  }

  it.each([schedules, '?name=sync&id=a'])(
    'the row and the notice say which pause holds a schedule (%s)',
    async (query) => {
      await jobs.pause('sync', { id: 'a' });
      await open(query);
      await rowOf('a').getByText('by its own pause', { exact: true }).waitFor();
      await jobs.pause('sync');
      await rowOf('a').getByText('by its own pause and that of its handler').waitFor();

      await button('Resume: sync / a').press('Enter');

      await notice('the pause of its handler still holds it');
      await rowOf('a').getByText('by the pause of its handler').waitFor();
      expect(await focused()).toBe('Pause: sync / a');
      await jobs.resume('sync');
      await rowOf('a').getByText('paused').waitFor({ state: 'detached' });
    },
  );

  it('Pause keeps a one-off run that becomes due, and Resume starts it', async () => {
    await open('');
    await button('Pause: sync').press('Enter');
    await notice('Paused sync.');
    await jobs.schedule('sync', { id: 'once', at: new Date() });
    await page.getByText('1 held by a pause').waitFor();

    await Promise.all([syncs.nextStart(), button('Resume: sync').press('Enter')]);

    await notice('Resumed sync.');
  });

  it('the row and the notice call a cancellation requested while the method ignores its signal', async () => {
    await startRun();
    await open(schedules);
    expect(await page.getByText('Cancellation requested').count()).toBe(0);

    await button('Cancel: sync / a').press('Enter');

    await notice('Cancellation requested for the run of sync / a.');
    await rowOf('a').getByText('Cancellation requested').waitFor();
    syncs.runs[0]?.end();
    await rowOf('a').getByText('done').waitFor();
    expect(await rowOf('a').getByText('Cancellation requested').count()).toBe(0);
  });

  it.each<[string, (offset: number) => Promise<unknown>]>([
    ['manual runs with the same due time', () => jobs.run('sync', { id: 'a', dueAt: new Date(1000) })],
    ['scheduled runs', (offset) => jobs.schedule('sync', { id: 'a', at: new Date(1000 + offset) })],
  ])('the Cancel of a run that has ended does not abort the next one (%s)', async (_, request) => {
    await Promise.all([syncs.nextStart(), request(0)]);
    // The page's timers stand still, so that no refresh is in flight when refreshing is turned off.
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await open(schedules);
    await page.getByLabel('Refresh every 2 s').uncheck();
    await request(1);
    await Promise.all([syncs.nextStart(), syncs.runs[0]?.end()]);

    await button('Cancel: sync / a').press('Enter');

    await notice('That run of sync / a has already ended.');
    expect(await jobs.history('sync', { id: 'a' })).not.toContainEqual(
      expect.objectContaining({ cancelRequested: true }),
    );
    expect(syncs.runs.map(({ run }) => run.signal.aborted)).toEqual([false, false]);
  });

  it.each(['sync / b ', '  sync / b', 'b\u00a0'])('a search for %j finds the schedule', async (text) => {
    await open('');

    await page.getByRole('searchbox').fill(text);
    await page.keyboard.press('Enter');

    await rowOf('b').waitFor();
    expect(await rowOf('a').count()).toBe(0);
  });

  it.each([
    ['?name=sync&id=a', 200, 'This schedule has been removed.'],
    ['?name=sync&id=unknown', 404, 'There is no such schedule.'],
    ['?name=unknown', 404, 'There is no such job.'],
    ['?group=unknown', 400, 'There is no group'],
  ])('a link to what does not exist (%s) shows a page with a way back', async (query, status, text) => {
    await jobs.unschedule('sync', 'a');

    expect((await open(query))?.status()).toBe(status);

    await page.getByText(text).waitFor();
    await page.getByRole('link', { name: 'Show all jobs' }).click();
    await button('Pause: sync').waitFor();
  });

  it('the page of an unknown schedule keeps refreshing, and shows the schedule once it exists', async () => {
    await open('?name=sync&id=later');
    await page.waitForResponse((response) => response.status() === 404);
    await page.waitForRequest(/id=later/);
    expect(await page.getByRole('alert').textContent()).toBe('');

    await jobs.schedule('sync', { id: 'later', cron: leapDay });

    await rowOf('later').waitFor();
  });

  it.each([
    ['Remove', schedules],
    ['Resume', `${schedules}&only=paused`],
  ])('%s moves the focus to the next row, else the previous one, else the empty list', async (action, query) => {
    for (const id of 'abc') await jobs.pause('sync', { id });
    await open(query);
    const seen: unknown[] = [];

    for (const id of 'bca') {
      await button(`${action}: sync / ${id}`).press('Enter');
      await rowOf(id).waitFor({ state: 'detached' });
      seen.push(await focused());
    }

    expect(seen).toEqual(['sync / c', 'sync / a', 'No schedule matches.']);
  });

  it.each([
    ['Resume: sync', '?show=paused', 'No job matches.'],
    ['Remove: sync / a', '?name=sync&id=a', 'This schedule has been removed. Show all jobs'],
  ])('"%s" moves the focus to the text that replaces the only row', async (name, query, text) => {
    await jobs.pause('sync');
    await open(query);

    await button(name).press('Enter');

    await button(name).waitFor({ state: 'detached' });
    expect(await focused()).toBe(text);
  });
});
