import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { EarlierRelease, previousRelease } from '../earlier-release/earlier-release.js';
import { ShopTab, stockOf } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';

jest.setTimeout(240_000);

/** The empty name is the markup. */
const files = ` main.js checkout.js messages.js notice-box.js open-purchases.js order-form.js order-list.js
  order-lookup.js purchase.js receipts.js shelf.js store-api.js toy-card.js unconfirmed-list.js`.split(/\s+/);

(hasBrowser ? describe : describe.skip)('the storefront during an upgrade from the previous release', () => {
  let earlier: EarlierRelease;
  let sut: StoreUnderTest;
  let browser: Browser;
  let context: BrowserContext;
  let failures: string[];
  beforeAll(async () => {
    earlier = await EarlierRelease.install(previousRelease, []);
    sut = await startStoreUnderTest({ stock: 1_000, env: { RESTOCK: 'off', CURRENCY: 'EUR' } });
    browser = await launchBrowser();
  });
  beforeEach(async () => {
    context = await browser.newContext();
    failures = [];
    context.on('weberror', (error) => failures.push(error.error().message));
  });
  afterEach(async () => {
    await context.close();
    expect(failures).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
    await earlier?.remove();
  });

  const serveOld = (page: Page, names: readonly string[]): Promise<unknown> =>
    page.route(
      ({ pathname }) => names.some((name) => pathname === (name === '' ? '/' : `/storefront/${name}`)),
      async (route) => {
        const name = basename(new URL(route.request().url()).pathname);
        const fileOf = (path: string): string => earlier.fileOf('../apps/frontend', path);
        if (name !== '') return route.fulfill({ path: fileOf(`dist/browser/storefront/browser/${name}`) });
        const { tag } = (await (await fetch(`${sut.store.url}/storefront/tag`)).json()) as { tag: string };
        const markup = await readFile(fileOf('src/storefront/index.html'), 'utf8');
        const body = markup.replace('data-currency="USD"', `data-currency="EUR" data-store-tag="${tag}"`);
        return route.fulfill({ body, contentType: 'text/html' });
      },
    );
  const open = (oldFiles: readonly string[] = []): Promise<ShopTab> =>
    ShopTab.open(context, sut.store.url, (page) => serveOld(page, oldFiles));
  async function upgrade({ page }: ShopTab): Promise<void> {
    await page.unrouteAll();
    await page.reload();
  }
  async function buyWithNote(tab: ShopTab): Promise<void> {
    await tab.page.getByLabel('Add a note for tux').click();
    await tab.page.keyboard.type('for Ada');
    await tab.buy('tux').click();
    await tab.untilReceipts(1);
  }
  const isLost = async (tab: ShopTab): Promise<boolean> => (await tab.receipts()).join().includes('Lost');

  it.each([
    ['response', 'is placed: 1 × tux for 9.99.', 1],
    ['request', 'The price is now €9.99 each. Nothing was ordered.', 0],
  ] as const)('only looks up a purchase that has no price, after a lost %s', async (lost, outcome, count) => {
    const stock = await stockOf(sut, 'tux');
    const before = await open(files);
    await before.buyAndLose('tux', lost);
    await upgrade(before);
    await before.noticeButton('Check again').waitFor();
    await before.page.close();
    const tab = await open();

    await tab.noticeButton('Check again').click();

    await tab.card('tux').getByText(outcome).waitFor();
    expect(stock - (await stockOf(sut, 'tux'))).toBe(count);
  });

  it('shows a receipt that has no currency without one', async () => {
    const tab = await open(files.slice(1));
    await tab.buy('tux').click();
    await tab.untilReceipts(1);

    await upgrade(tab);

    await tab.buy('tux').waitFor();
    expect(await tab.receipts()).toEqual([expect.stringMatching(/^1 × tux for 9\.99 /)]);
  });

  describe('a receipt with a note that the previous release’s page has marked as lost', () => {
    let tab: ShopTab;
    let oldTab: ShopTab;
    beforeEach(async () => {
      tab = await open();
      await buyWithNote(tab);
      await tab.page.goto('about:blank');
      oldTab = await open(files.slice(1));
      await until('the receipt is marked', () => isLost(oldTab));
    });

    it('recovers, although that page stays open', async () => {
      await tab.page.goto(sut.store.url);

      await until('the receipt has recovered', async () => !(await isLost(tab)));
      await oldTab.polled();
      expect(await tab.receipts()).toEqual([expect.stringMatching(/“for Ada” (?!.*Lost)/s)]);
      await oldTab.page.close();
      await tab.polled();
      await context.route('**/orders/*', (route) => route.abort());
      await tab.page.reload();
      expect([await isLost(tab), (await tab.receipts()).length]).toEqual([false, 1]);
    });

    it.each([
      ['another time', { time: '2001-01-01T00:00:00Z' }],
      ['another cost', { cost: 1 }],
      ['no time', { time: undefined }],
    ])('stays lost if the store’s order has %s', async (_case, difference) => {
      await oldTab.page.close();
      await tab.page.route('**/orders/*', async (route) => {
        const { data } = (await (await route.fetch()).json()) as { data: object };
        await route.fulfill({ json: { data: { ...data, ...difference } } });
      });

      await tab.page.goto(sut.store.url);
      await tab.polled();
      await tab.page.unrouteAll({ behavior: 'wait' });
      await tab.polled();

      expect(await isLost(tab)).toBe(true);
    });
  });

  describe.each(files)('with "%s" from another release than the other files', (file) => {
    it.each([
      ['previous', [file]],
      ['tested', files.filter((other) => other !== file)],
    ])('sells a toy or shows no price, if that is the %s release', async (_release, oldFiles) => {
      const tab = await open(oldFiles);

      // This release's card needs a currency, which the previous release's `store-api.js` does not request.
      if (oldFiles.includes('store-api.js') && !oldFiles.includes('toy-card.js')) {
        expect([await tab.buy('tux').isDisabled(), await tab.card('tux').locator('.toy-price').innerText()]).toEqual([
          true,
          '',
        ]);
      } else {
        await tab.buy('tux').click();
        await tab.card('tux').getByText('is placed: 1 × tux').waitFor();
      }
    });
  });
});
