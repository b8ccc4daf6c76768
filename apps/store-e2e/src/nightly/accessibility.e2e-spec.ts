import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { AxeResults } from 'axe-core';
import type { Browser, Locator, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { coloursOf } from '../colours.js';
import { ShopTab } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest } from '../store-under-test.js';

jest.setTimeout(300_000);

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const phone = { width: 360, height: 640 };
const desktop = { width: 1280, height: 900 };

/** Lists axe's serious and critical findings in both colour schemes, on a desktop and on a phone. */
async function seriousFindings(page: Page, exclude: readonly string[] = []): Promise<string[]> {
  const findings: string[] = [];
  await page.evaluate(axeSource);
  for (const viewport of [desktop, phone]) {
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.setViewportSize(viewport);
      await page.emulateMedia({ colorScheme });
      const { violations } = await page.evaluate<AxeResults>(
        `axe.run(${JSON.stringify({ exclude })}, { resultTypes: ['violations'], preload: false })`,
      );
      for (const { id, nodes } of violations.filter(({ impact }) => impact === 'serious' || impact === 'critical'))
        findings.push(...nodes.map(({ html }) => `${id} (${viewport.width} px, ${colorScheme}): ${html}`));
    }
  }
  return findings;
}

async function isOnPhoneScreen(elements: Locator): Promise<boolean> {
  const boxes = await Promise.all((await elements.all()).map((element) => element.boundingBox()));
  return boxes.some((box) => box !== null && box.y >= 0 && box.y + box.height <= phone.height);
}

(hasBrowser ? describe : describe.skip)('the accessibility of the pages', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ faults: true });
    browser = await launchBrowser();
  });
  beforeEach(async () => {
    // Without animations, no colour is measured in the middle of a transition.
    page = await browser.newPage({ viewport: phone, reducedMotion: 'reduce' });
    page.setDefaultTimeout(60_000);
  });
  afterEach(async () => {
    await page.close();
    await sut.store.mend();
    await sut.store.traffic.stop();
    await sut.store.waitUntilReady({ limitMs: 60_000 });
  });
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  });

  async function killLeaderInTour(): Promise<void> {
    await page.goto(sut.store.pageUrls[0] as string);
    await page.getByRole('button', { name: 'Kill the leader while shoppers buy' }).click();
    await page.locator('#replicas [data-standing="dead"]').first().waitFor();
    await page.locator('[data-step="kept"]').waitFor();
  }

  it('the shop has no serious finding with an order, an unconfirmed purchase, a search and an invalid quantity', async () => {
    const shop = new ShopTab(page);
    await page.goto(sut.store.url);
    await shop.purchase('tux');
    await page.getByRole('searchbox').fill('x');
    await shop.orderAndLose('fox', 'request');
    await page.getByLabel('Quantity of tux').fill('0');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Orders' }).click();

    expect(await seriousFindings(page)).toEqual([]);
  });

  it('the shop’s dialog has no serious finding with a reminder, and with an outcome', async () => {
    const shop = new ShopTab(page);
    await page.goto(sut.store.url);
    await shop.orderAndLose('tux', 'request');
    await shop.addNote('tux', 'line\n'.repeat(40));
    await shop.buy('tux').press('Enter');
    await shop.placeOrder.and(page.locator(':enabled')).waitFor();
    const before = await seriousFindings(page);

    await shop.confirm();
    await shop.outcome('is placed:');

    expect([before, await seriousFindings(page)]).toEqual([[], []]);
  });

  it('/docs starts with products and orders, and has no serious finding outside Swagger UI', async () => {
    await page.goto(`${sut.store.url}/docs`);
    await page.getByText('/products/{name}').waitFor();

    expect(await seriousFindings(page, ['.swagger-ui'])).toEqual([]);
    expect(await page.getByRole('combobox', { name: 'Servers' }).count()).toBe(1);
    expect((await page.locator('.opblock-tag > a').allInnerTexts()).slice(0, 2)).toEqual(['products', 'orders']);
  });

  it('/lab has no serious finding for a visitor without the token', async () => {
    await page.goto(`${sut.store.url}/lab`);
    await page.locator('#replicas [data-standing="leads"]').first().waitFor();

    expect(await seriousFindings(page)).toEqual([]);
  });

  it.each(['light', 'dark'] as const)(
    '/lab keeps what its legends distinguish in %s forced colours',
    async (scheme) => {
      await page.emulateMedia({ forcedColors: 'active', colorScheme: scheme });
      await page.goto(sut.store.pageUrls[0] as string);
      await page.locator('#replicas .entries i').first().waitFor();
      // A running store has an uncommitted entry only for an instant, and rarely five terms in its last entries.
      await page.evaluate(`document.body.insertAdjacentHTML('beforeend', '<div class="entries" id="terms">' +
      [0, 1, 2, 3, 4].map((tone) => '<i data-tone="' + tone + '"></i>').join('') + '<i data-tone="0" data-open></i></div>')`);
      const [canvas] = await coloursOf(page, 'body', 'background-color');

      const [track, written, committed] = await coloursOf(page, '#replicas :is(.log, .log span)', 'background-color');
      const entries = await coloursOf(page, '#terms i', 'background-color');
      const messages = await coloursOf(page, '.trace-legend span', 'color');
      const swatches = await coloursOf(page, '[data-line]', 'border-top-color', '::before');
      const lines = ['orders', 'reads', 'p50', 'p99'].map((line) => coloursOf(page, `.chart .${line}`, 'stroke'));

      expect([new Set([track, written, committed]).size, written]).toEqual([3, canvas]);
      expect((await coloursOf(page, '#replicas .log-written', 'box-shadow'))[0]).toContain('inset');
      expect([new Set([canvas, ...entries.slice(0, 5)]).size, entries[5]]).toEqual([6, 'rgba(0, 0, 0, 0)']);
      expect(new Set([canvas, ...messages]).size).toBe(5);
      expect(swatches).toEqual((await Promise.all(lines)).flat());
    },
  );

  it('/lab has shortcuts until a checkbox turns them off, and remembers that choice', async () => {
    const checkbox = page.getByRole('checkbox', { name: 'Single-letter shortcuts' });
    const pause = page.getByRole('button', { name: 'Pause the leader' });
    const commands: string[] = [];
    page.on('request', (request) => commands.push(request.postData() ?? ''));
    await page.goto(sut.store.pageUrls[0] as string);
    await pause.waitFor();
    const keys = (await page.locator('kbd').allTextContents()).filter((key) => key !== 'M');
    expect([await checkbox.isChecked(), keys]).toEqual([true, expect.arrayContaining(['L', 'P', 'S', 'T'])]);

    await checkbox.press('Space');
    await page.reload();
    await pause.waitFor();
    await checkbox.focus();
    for (const key of keys) for (const typed of [key, key.toLowerCase()]) await page.keyboard.press(typed);

    expect(await page.locator('[aria-keyshortcuts], kbd:visible').count()).toBe(0);
    await page.keyboard.press('Space');
    await page.keyboard.press('m');
    await page.getByRole('log').getByText('You: Repair everything.').waitFor();
    expect(commands.filter((command) => /kill|pause|perSecond/.test(command))).toEqual([]);
    expect(await pause.getAttribute('aria-keyshortcuts')).toBe('p');
  });

  it('/lab shows a killed replica and the order rate on a phone, at the tour and at the fault buttons', async () => {
    const effects = [page.locator('[data-standing="dead"] .badge'), page.locator('.plot:has(.orders)')];

    await killLeaderInTour();

    expect(await Promise.all(effects.map(isOnPhoneScreen))).toEqual([true, true]);
    await page.evaluate(`document.getElementById('breaking').scrollIntoView()`);
    expect(await Promise.all(effects.map(isOnPhoneScreen))).toEqual([true, true]);
  });

  it('/lab has no serious finding during the tour, with faults, and after its frontend has died', async () => {
    await killLeaderInTour();
    await page.locator('#trace summary').click();
    await page.locator('#ask').click();
    const duringTour = await seriousFindings(page);

    await sut.store.cut('frontend', 'catalog');
    await sut.store.pause('leader');
    await page.locator('#cuts-in-force li').waitFor();
    await page.locator('#lease[data-state="lost"]').waitFor();
    const withFaults = await seriousFindings(page);

    await sut.store.kill('frontend');
    await page.locator('body[data-freshness="lost"]').waitFor();
    const withoutFrontend = await seriousFindings(page);

    expect({ duringTour, withFaults, withoutFrontend }).toEqual({
      duringTour: [],
      withFaults: [],
      withoutFrontend: [],
    });
  });
});
