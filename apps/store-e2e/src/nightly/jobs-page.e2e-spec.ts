import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type JobRun, LeaderCron, LeaderJob, LeaderJobs, LeaderJobsModule } from '@quorumkit/leader';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { pointerAt } from '../pointer.js';

const oddName = `<img src=x>${'w'.repeat(150)}`;

@Injectable()
class Reports {
  @LeaderCron('0 3 29 2 *', { name: 'report' })
  write(): void {}

  @LeaderJob('sync')
  async sync({ signal }: JobRun): Promise<void> {
    await once(signal, 'abort');
  }

  @LeaderCron('0 3 29 2 *', { name: oddName })
  fail(): void {
    throw new Error(`<img src=y>${'e'.repeat(600)}`);
  }
}

// Browsers send `Sec-Fetch-Site` to 127.0.0.1, which they treat as trustworthy, but not to shop.test.
(hasBrowser ? describe : describe.skip).each(['127.0.0.1', 'shop.test'])(
  'the jobs admin page at %s, behind a proxy that changes path and host',
  (host) => {
    let browser: Browser;
    let app: INestApplication;
    let proxy: Server;
    let page: Page;
    let url: string;
    let dropsResponses: boolean;

    const button = (name: string) => page.getByRole('button', { name });
    const shown = (text: string): Promise<void> => page.getByText(text).first().waitFor();

    beforeAll(async () => {
      browser = await launchBrowser(['--host-resolver-rules=MAP *.test 127.0.0.1', '--no-proxy-server']);
    });
    afterAll(() => browser.close());

    beforeEach(async () => {
      const imports = [LeaderTestingModule.forGroups(), LeaderJobsModule.forRoot({ public: true })];
      app = await NestFactory.create(
        { module: class AppModule {}, imports, providers: [Reports] },
        { logger: false, forceCloseConnections: true },
      );
      app.enableCors({ origin: true, credentials: true });
      await app.listen(0, '127.0.0.1');
      const target = new URL(await app.getUrl());
      dropsResponses = false;
      proxy = createServer(({ method, url: path = '', headers }, response) => {
        if (!path.startsWith('/ops/')) return void response.setHeader('content-type', 'text/html').end('Another site');
        request(
          target,
          { method, path: path.slice('/ops'.length), headers: { ...headers, host: target.host } },
          (upstream) =>
            upstream.pipe(response.writeHead(dropsResponses ? 502 : (upstream.statusCode as number), upstream.headers)),
        )
          .on('error', () => response.destroy())
          .end();
      });
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      url = `http://${host}:${(proxy.address() as AddressInfo).port}/ops/jobs`;
      page = await browser.newPage({ viewport: { width: 360, height: 740 } });
      await page.goto(url);
      await button('Pause: report').waitFor();
    });
    afterEach(async () => {
      await page.close();
      proxy.close();
      await app.close();
    });

    it('lets the user pause, resume and run a job and open its history by keyboard, without losing the focus', async () => {
      await button('Pause: report').press('Enter');
      await shown('Paused report.');
      await button('Resume: report').waitFor();
      expect(await app.get(LeaderJobs).list({ name: 'report' })).toMatchObject([{ held: true }]);
      await page.keyboard.press('Space');
      await button('Pause: report').waitFor();
      for (const key of ['Shift+Tab', 'Enter']) await page.keyboard.press(key);
      await shown('done');
      for (const key of ['Shift+Tab', 'Enter']) await page.keyboard.press(key);

      await shown('requested with key');
      expect(await page.title()).toBe('report · Jobs');
    });

    it('lets the user find one of 251 schedules, cancel its run, repeat that run, and remove the schedule', async () => {
      const jobs = app.get(LeaderJobs);
      const ids = [...Array.from({ length: 250 }, (_, offset) => `tenant-${offset}`), '<img src=z>&id=7'];
      await Promise.all(ids.map((id) => jobs.schedule('sync', { id, cron: '0 3 29 2 *', data: '<img src=d>' })));
      const [id = ''] = ids.slice(-1);
      page.on('dialog', (dialog) => void dialog.accept());

      await page.getByRole('link', { name: '251 schedules' }).click();
      await page.getByRole('link', { name: '11', exact: true }).click();
      await shown('sync / tenant-99');
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
      await page.getByRole('searchbox').fill('src=z');
      await page.keyboard.press('Enter');
      await page.getByRole('link', { name: `sync / ${id}` }).click();
      await button(`Run now: sync / ${id}`).click();
      await button(`Cancel: sync / ${id}`).click();
      await button('Run again').click();
      await shown('running');
      await jobs.cancel('sync', { id });
      await button(`Remove: sync / ${id}`).click();
      await shown('Removed sync');

      const [again, cancelled] = await jobs.history('sync', { id });
      expect(again?.dueAt).toEqual(cancelled?.dueAt);
      expect(await page.locator('img').count()).toBe(0);
      expect(await jobs.list({ name: 'sync' })).toHaveLength(251);
    });

    it('shows a job’s error without a reload, as plain text that fits a phone screen', async () => {
      await app.get(LeaderJobs).run(oddName);

      await shown('<img src=y>');
      expect(await page.locator('img').count()).toBe(0);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    });

    it('runs a job only once if the user presses "Run now" again because the first response was lost', async () => {
      dropsResponses = true;
      await button('Run now: report').click();
      await shown('Not confirmed');
      await shown('This page was last updated at');
      dropsResponses = false;
      await button('Run now: report').click();

      await shown('recorded a run');
      expect(await app.get(LeaderJobs).history('report')).toHaveLength(1);
    });

    it.each([1, 2])('runs a job once for a double click whose second click has the count %i', async (clickCount) => {
      const click = await pointerAt(button('Run now: report'));
      await click({ atMs: 0 });
      await shown('A run is recorded');
      await shown('done');

      await click({ atMs: 300, clickCount });
      await shown('A run is recorded');

      expect(await app.get(LeaderJobs).history('report')).toHaveLength(1);
    });

    it("rejects a cross-site request, although the application's CORS settings allow every origin", async () => {
      await page.goto(`http://other.test:${new URL(url).port}/`);

      const status = await page.evaluate(`
      document.cookie = 'leader-jobs-token=a';
      fetch('${url}/pause?name=report', { method: 'POST', credentials: 'include', headers: { 'leader-jobs-token': 'a' } })
        .then(({ status }) => status)`);

      expect(status).toBe(403);
      expect(await app.get(LeaderJobs).list()).toMatchObject([{ paused: false }, { paused: false }, { paused: false }]);
    });
  },
);
