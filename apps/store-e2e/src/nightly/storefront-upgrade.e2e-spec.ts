import { readdir, readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { EarlierRelease, previousRelease } from '../earlier-release/earlier-release.js';
import { ShopTab, stockOf } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';

jest.setTimeout(240_000);

/** The files that both releases have, with different content. The empty name is the markup. */
const changedFiles = ` main.js checkout.js messages.js open-purchases.js order-form.js order-list.js order-lookup.js
  purchase.js receipts.js shelf.js store-api.js toy-card.js`.split(/\s+/);
const scripts = 'dist/browser/storefront/browser';

(hasBrowser ? describe : describe.skip)('the storefront during an upgrade from the previous release', () => {
  let earlier: EarlierRelease;
  let sut: StoreUnderTest;
  let browser: Browser;
  let context: BrowserContext;
  let failures: string[];
  let oldFiles: string[];
  beforeAll(async () => {
    earlier = await EarlierRelease.install(previousRelease, []);
    oldFiles = ['', ...(await readdir(earlier.fileOf('../apps/frontend', scripts)))];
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
        if (name !== '') return route.fulfill({ path: fileOf(`${scripts}/${name}`) });
        const { tag } = (await (await fetch(`${sut.store.url}/storefront/tag`)).json()) as { tag: string };
        const markup = await readFile(fileOf('src/storefront/index.html'), 'utf8');
        const body = markup.replace('<html', `<html data-store-tag="${tag}"`);
        return route.fulfill({ body, contentType: 'text/html' });
      },
    );
  const open = (names: readonly string[] = []): Promise<ShopTab> =>
    ShopTab.open(context, sut.store.url, (page) => serveOld(page, names));
  const isLost = async (tab: ShopTab): Promise<boolean> => (await tab.receipts()).join().includes('Lost');

  it.each(['request', 'response'] as const)(
    'lists the receipts of the previous release, and places its purchase once after a lost %s',
    async (lost) => {
      const stock = await stockOf(sut, 'tux');
      const before = await open(oldFiles);
      await before.buy('fox').press('Enter');
      await before.untilReceipts(1);
      await before.page.route('**/orders?*', async (route) => {
        if (lost === 'response') await route.fetch();
        await route.abort();
      });
      await before.addNote('tux', 'for Ada');
      await before.buy('tux').press('Enter');
      await before.card('tux').getByText('We could not confirm').waitFor();
      await before.page.close();
      const tab = await open();

      await tab.placeIfMissing.press('Enter');

      expect(await tab.confirmation()).toEqual({ Toy: 'tux', Quantity: '1', Note: 'for Ada', Total: '€9.99' });
      await tab.confirm();
      await tab.outcome('is placed: 1 × tux for €9.99');
      expect([tab.sent, stock - (await stockOf(sut, 'tux'))]).toEqual([before.sent.slice(1), 1]);
      expect(await tab.receipts()).toEqual(
        ['tux', 'fox'].map((name) => expect.stringContaining(`1 × ${name} for €9.99`)),
      );
    },
  );

  it('leaves an unconfirmed order that the previous release can place after a rollback', async () => {
    const stock = await stockOf(sut, 'tux');
    const tab = await open();
    await tab.orderAndLose('tux', 'response');
    const after = await open(oldFiles);

    await after.card('tux').getByRole('button', { name: 'Check again' }).press('Enter');

    await tab.untilReceipts(1);
    expect([after.sent, stock - (await stockOf(sut, 'tux'))]).toEqual([tab.sent, 1]);
  });

  it.each([
    ['response', 'is placed: 1 × tux for 9.99.', 1],
    ['request', 'The order has no recorded price', 0],
  ] as const)(
    'only looks up a purchase that 0.10.0 stored without a price, after a lost %s',
    async (lost, outcome, count) => {
      const stock = await stockOf(sut, 'tux');
      const purchase = { name: 'tux', quantity: 1, key: `unpriced-${lost}` };
      if (lost === 'response') await sut.shop.placeOrder({ ...purchase, deadlineMs: 60_000 });
      const tab = await open();
      await tab.page.evaluate(`sessionStorage['open-purchases'] = '${JSON.stringify([purchase])}'`);
      await tab.page.reload();

      await tab.placeIfMissing.press('Enter');
      await tab.confirm();

      await tab.outcome(outcome);
      expect([(await tab.confirmation()).Total, stock - (await stockOf(sut, 'tux'))]).toEqual(['Not recorded', count]);
    },
  );

  describe('a receipt with a note and without a currency, which 0.10.0 has marked as lost', () => {
    let tab: ShopTab;
    const script = `for (const [item, text] of Object.entries(localStorage)) {
      const { purchase: { offer, ...purchase }, ...receipt } = JSON.parse(text);
      localStorage[item] = JSON.stringify({ ...receipt, purchase, isLost: true });
    }`;
    beforeEach(async () => {
      tab = await open();
      await tab.addNote('tux', 'for Ada');
      await tab.purchase('tux');
      // No script runs on this page.
      await tab.page.goto(`${sut.store.url}/storefront/tag`);
      await tab.page.evaluate(script);
    });

    it('recovers, and has no sign', async () => {
      await tab.page.goto(sut.store.url);

      await until('the receipt has recovered', async () => !(await isLost(tab)));
      await context.route('**/orders/*', (route) => route.abort());
      await tab.page.reload();
      expect(await tab.receipts()).toEqual([expect.stringMatching(/^1 × tux for 9\.99, “for Ada” (?!.*Lost)/s)]);
    });

    it.each([
      ['another time', { time: '2001-01-01T00:00:00Z' }],
      ['another cost', { cost: 1 }],
      ['no time', { time: undefined }],
    ])('stays lost if the store’s order has %s', async (_case, difference) => {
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

  it.each(changedFiles)(
    'sends no order for Buy alone, if "%s" is the only file of the previous release',
    async (file) => {
      const tab = new ShopTab(await context.newPage());
      const removed = oldFiles.filter((name) => /^(aim-guard|notice-box|row-alignment|unconfirmed-list)\./.test(name));
      await serveOld(tab.page, [file, ...removed]);
      const failed = tab.page.waitForEvent('pageerror', { timeout: 0 }).catch(() => undefined);

      await tab.page.goto(sut.store.url);

      // Such a page either does not start, or confirms.
      await Promise.race([
        failed,
        tab
          .buy('tux')
          .press('Enter')
          .then(() => tab.dialog.waitFor())
          .catch(() => failed),
      ]);
      expect(tab.sent).toEqual([]);
      failures = [];
    },
  );
});
