import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { AxeResults } from 'axe-core';
import type { Browser, Locator, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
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

  it('the shop has no serious finding with an order, an unconfirmed purchase and a search', async () => {
    await page.goto(sut.store.url);
    await page.getByRole('button', { name: 'Buy tux' }).click();
    await page.getByText('is placed:').waitFor();
    await page.route('**/orders?*', (route) => route.abort());
    await page.getByRole('searchbox').fill('x');
    await page.getByRole('button', { name: 'Buy fox' }).click();
    await page.locator('#unconfirmed button').waitFor();
    await page.getByRole('button', { name: 'Orders' }).click();

    expect(await seriousFindings(page)).toEqual([]);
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
