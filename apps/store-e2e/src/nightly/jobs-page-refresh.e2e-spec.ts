import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type JobRun, LeaderCron, LeaderJob, LeaderJobs, LeaderJobsModule } from '@quorumkit/leader';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';

type Point = { x: number; y: number };

const leapDay = '0 3 29 2 *';

@Injectable()
class Jobs {
  @LeaderCron(leapDay, { name: 'charge' })
  charge(): void {}

  @LeaderCron(leapDay, { name: 'index' })
  index(): void {}

  @LeaderJob('sync')
  async sync({ signal }: JobRun): Promise<void> {
    await once(signal, 'abort');
  }

  @LeaderCron(leapDay, { name: 'upload' })
  upload(): void {
    throw new Error('Down');
  }
}

(hasBrowser ? describe : describe.skip)('a refresh of the jobs page', () => {
  let browser: Browser;
  let app: INestApplication;
  let jobs: LeaderJobs;
  let page: Page;

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const shown = (text: string): Promise<void> => page.getByText(text).first().waitFor();
  const focused = () => page.evaluate('document.activeElement.ariaLabel ?? document.activeElement.textContent');
  const labelAt = ({ x, y }: Point) => page.evaluate(`document.elementFromPoint(${x}, ${y}).ariaLabel`);
  const requests = () => page.evaluate<string[]>('requests');

  async function open(query = ''): Promise<void> {
    await page.goto(`${await app.getUrl()}/jobs${query}`);
  }

  async function centerOf(name: string): Promise<Point> {
    const box = await button(name).boundingBox();
    if (box === null) throw new Error(`${name} is not visible.`);
    return { x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) };
  }

  async function restOn(name: string): Promise<Point> {
    const point = await centerOf(name);
    await page.mouse.move(point.x, point.y);
    return point;
  }

  async function click(): Promise<void> {
    await page.mouse.down();
    await page.mouse.up();
  }

  /** The page ignores a click within 500 ms of the previous one on the same button. */
  const afterDoubleClickTime = () => page.waitForTimeout(600);

  /** The failing job becomes the first row, so `charge` takes the place of `index`. */
  async function moveRows(): Promise<void> {
    await jobs.run('upload');
    await shown('never succeeded');
  }

  async function openRunningSchedule(): Promise<void> {
    await jobs.schedule('sync', { id: 'a', cron: leapDay });
    await jobs.run('sync', { id: 'a' });
    await open('?name=sync&id=a');
    await button('Cancel: sync / a').waitFor();
  }

  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  beforeEach(async () => {
    const imports = [LeaderTestingModule.forGroups(), LeaderJobsModule.forRoot({ public: true })];
    app = await NestFactory.create(
      { module: class AppModule {}, imports, providers: [Jobs] },
      { logger: false, forceCloseConnections: true },
    );
    await app.listen(0, '127.0.0.1');
    jobs = app.get(LeaderJobs);
    page = await browser.newPage({ viewport: { width: 1280, height: 800 }, hasTouch: true });
    page.on('dialog', (dialog) => void dialog.accept());
    // The page sends a request while it handles the click, so a test need not wait to see that it sent none. Rows of
    // equal height put one button exactly in the place of another, whatever the fonts.
    await page.addInitScript(`
      const send = fetch;
      window.requests = [];
      window.fetch = (url, options) => {
        const { pathname, searchParams } = new URL(url);
        if (options.method === 'POST') requests.push(pathname.split('/').at(-1) + ' ' + searchParams.get('name'));
        return send(url, options);
      };
      const sheet = new CSSStyleSheet();
      sheet.replaceSync('tbody tr { height: 130px }');
      document.adoptedStyleSheets = [sheet];`);
    await open();
    await button('Run now: index').waitFor();
  });
  afterEach(async () => {
    await page.close();
    await app.close();
  });

  describe('does not affect', () => {
    it('the keyboard, while the pointer rests on the same button', async () => {
      await restOn('Run now: index');
      await button('Run now: charge').focus();
      await moveRows();

      await page.keyboard.press('Enter');

      expect(await requests()).toEqual(['run charge']);
    });

    it('a tap where the previous tap met another button', async () => {
      const { x, y } = await restOn('Run now: index');
      await page.touchscreen.tap(x, y);
      await shown('A run is recorded for index');
      await moveRows();

      await page.touchscreen.tap(x, y);
      await shown('A run is recorded for charge');

      expect(await requests()).toEqual(['run index', 'run charge']);
    });

    it('a second click on "Run now" without a movement', async () => {
      await restOn('Run now: index');
      await click();
      await shown('A run is recorded');
      await shown('done');
      await afterDoubleClickTime();

      await click();

      expect(await requests()).toEqual(['run index', 'run index']);
    });

    it('clicks that pause, resume and pause a job without a movement', async () => {
      await restOn('Pause: index');

      for (const [notice, next] of [
        ['Paused', 'Resume'],
        ['Resumed', 'Pause'],
      ]) {
        await click();
        await shown(`${notice} index`);
        await button(`${next}: index`).waitFor();
        await afterDoubleClickTime();
      }
      await click();

      expect(await requests()).toEqual(['pause index', 'resume index', 'pause index']);
    });

    it('a click on a button that has stayed in place while other rows changed', async () => {
      await restOn('Run now: charge');
      await jobs.pause('index');
      await button('Resume: index').waitFor();

      await click();

      expect(await requests()).toEqual(['run charge']);
    });

    it('a click on a button that the user has scrolled under the pointer', async () => {
      await page.setViewportSize({ width: 1280, height: 500 });
      await restOn('Run now: index');
      await moveRows();
      await page.mouse.wheel(0, 130);
      await page.waitForFunction(() => (globalThis as unknown as { scrollY: number }).scrollY === 130);

      await click();

      expect(await requests()).toEqual(['run index']);
    });
  });

  describe('lets no click act on', () => {
    it.each([0, 3])('another job’s button after a jitter of %i px, until the user aims again', async (jitterPx) => {
      const point = await restOn('Run now: index');
      await moveRows();
      expect(await labelAt(point)).toBe('Run now: charge');

      await page.mouse.move(point.x + jitterPx, point.y);
      await click();
      await afterDoubleClickTime();
      await click();
      expect(await requests()).toEqual([]);
      await shown('This click did nothing');
      await page.mouse.move(point.x + 20, point.y);
      await click();

      expect(await requests()).toEqual(['run charge']);
    });

    it('another job’s button, if the pointer has not moved since the page was loaded', async () => {
      const point = await restOn('Run now: index');
      await page.reload();
      await moveRows();
      expect(await labelAt(point)).toBe('Run now: charge');

      await click();

      expect(await requests()).toEqual([]);
    });

    it('"Resume" after another user has paused the job', async () => {
      await restOn('Pause: index');
      await jobs.pause('index');
      await button('Resume: index').waitFor();

      await click();

      expect(await requests()).toEqual([]);
    });

    it('"Pause" after another user has undone this user’s pause', async () => {
      await restOn('Pause: index');
      await click();
      await button('Resume: index').waitFor();
      await jobs.resume('index');
      await button('Pause: index').waitFor();
      await afterDoubleClickTime();

      await click();

      expect(await requests()).toEqual(['pause index']);
    });

    it('"Remove" in the place of "Cancel" after the run has ended', async () => {
      await openRunningSchedule();
      const point = await restOn('Cancel: sync / a');
      await jobs.cancel('sync', { id: 'a' });
      await button('Cancel: sync / a').waitFor({ state: 'detached' });
      expect(await labelAt(point)).toBe('Remove: sync / a');

      await click();

      expect(await requests()).toEqual([]);
    });

    it('a button that appears where there was none', async () => {
      await openRunningSchedule();
      const point = await centerOf('Remove: sync / a');
      await jobs.cancel('sync', { id: 'a' });
      await button('Cancel: sync / a').waitFor({ state: 'detached' });
      await page.mouse.move(point.x, point.y);
      await jobs.run('sync', { id: 'a' });
      await button('Cancel: sync / a').waitFor();
      expect(await labelAt(point)).toBe('Remove: sync / a');

      await click();

      expect(await requests()).toEqual([]);
    });

    it('a button that the message about a failed refresh had covered', async () => {
      const point = await centerOf('Run now: index');
      await page.setViewportSize({ width: 1280, height: point.y + 30 });
      await page.route('**/jobs', (route) => route.abort());
      await shown('This page was last updated');
      await page.mouse.move(point.x, point.y);
      expect(await labelAt(point)).toBeNull();
      await page.unrouteAll();
      await page.getByText('This page was last updated').waitFor({ state: 'detached' });
      expect(await labelAt(point)).toBe('Run now: index');

      await click();

      expect(await requests()).toEqual([]);
    });

    it.each([
      ['another job’s button', 'Run now: index', moveRows],
      ['"Resume"', 'Pause: index', () => jobs.pause('index').then(() => button('Resume: index').waitFor())],
    ])('%s if it arrives between mousedown and mouseup', async (_, name, change) => {
      const point = await restOn(name);
      await page.mouse.down();
      await change();

      await page.mouse.move(point.x + 20, point.y);
      await page.mouse.up();

      expect(await requests()).toEqual([]);
    });

    it('"Resume" if the user’s own pause takes effect between mousedown and mouseup', async () => {
      const { promise: released, resolve: release } = Promise.withResolvers<void>();
      await page.route('**/pause?*', (route) => released.then(() => route.continue()));
      await restOn('Pause: index');
      await click();
      await afterDoubleClickTime();
      await page.mouse.down();
      release();
      await shown('Paused index');
      await button('Resume: index').waitFor();

      await page.mouse.up();

      expect(await requests()).toEqual(['pause index']);
    });
  });

  describe('that removes "Cancel"', () => {
    const cancel = () => button('Cancel: sync / a');

    it.each([
      ['a key', () => cancel().press('Enter')],
      ['a click', () => cancel().click()],
      ['a click that does not focus the button', () => cancel().dispatchEvent('click')],
      [
        'the end of the run',
        () =>
          cancel()
            .focus()
            .then(() => jobs.cancel('sync', { id: 'a' })),
      ],
    ])('leaves the focus on the job’s link after %s', async (_, act) => {
      await openRunningSchedule();

      await act();
      await cancel().waitFor({ state: 'detached' });
      await page.locator('a:focus').waitFor();

      expect(await focused()).toBe('sync / a');
    });

    it('leaves the focus where the user has moved it meanwhile', async () => {
      await openRunningSchedule();
      await page.route('**/cancel?*', (route) =>
        button('Pause: sync / a')
          .focus()
          .then(() => route.continue()),
      );

      await cancel().press('Enter');
      await shown('Cancellation requested for the run');
      await cancel().waitFor({ state: 'detached' });

      expect(await focused()).toBe('Pause: sync / a');
    });
  });
});
