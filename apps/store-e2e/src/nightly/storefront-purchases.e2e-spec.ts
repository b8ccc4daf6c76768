import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type LocalStore, startStore } from '@toystore/lab';
import type { Browser, BrowserContext } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { setPrice, ShopTab, stockOf } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';

jest.setTimeout(240_000);

const hourMs = 60 * 60 * 1000;

(hasBrowser ? describe : describe.skip)('a purchase in the storefront', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let context: BrowserContext;
  let tab: ShopTab;
  let failures: string[];
  let stock: number;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 1_000, env: { RESTOCK: 'off', CURRENCY: 'EUR' } });
    browser = await launchBrowser();
  });
  beforeEach(async () => {
    await setPrice(sut, 'tux', 46_99);
    stock = await stockOf(sut, 'tux');
    context = await browser.newContext({ hasTouch: true });
    failures = [];
    context.on('weberror', (error) => failures.push(error.error().message));
    tab = await openTab();
  });
  afterEach(async () => {
    await context.close();
    expect(failures).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  });

  const openTab = (): Promise<ShopTab> => ShopTab.open(context, sut.store.url);
  const sold = async (): Promise<number> => stock - (await stockOf(sut, 'tux'));
  const shows = (text: string): Promise<void> => tab.card('tux').getByText(text).first().waitFor();
  const maxCosts = (): (string | undefined)[] => tab.sent.map(({ maxCost }) => maxCost);
  const reportCurrency = (currency: string): Promise<unknown> =>
    context.route('**/store', (route) => route.fulfill({ json: { data: { currency } } }));
  const rejectOrders = (times?: number): Promise<unknown> =>
    tab.page.route('**/orders?*', (route) => route.fulfill({ status: 503, json: {} }), times ? { times } : {});

  describe('at a price that changes', () => {
    it('is rejected with the new price after a rise, and a second Buy pays that price under a new key', async () => {
      await tab.page.getByLabel('Quantity of tux').fill('3');
      const release = await tab.holdPolls();
      await setPrice(sut, 'tux', 99_00);
      tab.page.on('response', (response) => response.status() === 409 && release());

      await tab.buy('tux').press('Enter');

      await shows('The price is now €99.00 each. Nothing was ordered.');
      expect(await sold()).toBe(0);
      await tab.polled();
      await tab.buy('tux').press('Enter');
      await shows('3 × tux for €297.00');
      expect(maxCosts()).toEqual(['140.97', '297.00']);
      expect(new Set(tab.sent.map(({ key }) => key)).size).toBe(2);
    });

    it('pays the lower price after a fall', async () => {
      await tab.holdPolls();
      await setPrice(sut, 'tux', 5_00);

      await tab.buy('tux').click();

      await shows('1 × tux for €5.00');
    });

    it('states its cost exactly, although the product of the decimal numbers is lower', async () => {
      await setPrice(sut, 'tux', 1_15);
      await shows('€1.15');
      await tab.page.getByLabel('Quantity of tux').fill('3');

      await tab.buy('tux').click();

      await shows('3 × tux for €3.45');
      expect(maxCosts()).toEqual(['3.45']);
    });

    it('states the first cost in automatic retries, and in "Check again" after a reload', async () => {
      await tab.page.route('**/orders?*', (route) => route.abort(), { times: 1 });
      await rejectOrders(1);
      await tab.buy('tux').click();
      await tab.noticeButton('Check again').waitFor();
      await setPrice(sut, 'tux', 99_00);
      await tab.page.reload();
      await shows('€99.00');

      await tab.noticeButton('Check again').click();

      await shows('The price is now €99.00');
      expect([maxCosts(), await sold()]).toEqual([['46.99', '46.99', '46.99'], 0]);
    });

    it('is confirmed at its first cost if it was placed before the rise', async () => {
      await tab.buyAndLose('tux', 'response');
      await setPrice(sut, 'tux', 99_00);

      await tab.noticeButton('Check again').click();

      await shows('1 × tux for €46.99');
      expect(await sold()).toBe(1);
    });

    it.each([
      ['just before the tap', 0, '46.99', 'Nothing was ordered'],
      ['seconds before the tap', 2_000, '99.00', 'is placed'],
    ])('accepts only the price that the shopper could read, if it rose %s', async (_case, ms, maxCost, outcome) => {
      await tab.page.evaluate('window.nowMs = performance.now(); performance.now = () => nowMs');
      await setPrice(sut, 'tux', 99_00);
      await shows('€99.00');
      await tab.page.evaluate(`nowMs += ${ms}`);

      await tab.buy('tux').tap();

      await shows(outcome);
      expect(maxCosts()).toEqual([maxCost]);
    });
  });

  describe('without a response', () => {
    it.each(['request', 'response'] as const)(
      'is offered in a new tab after a lost %s, and placed once',
      async (lost) => {
        await tab.buyAndLose('tux', lost);
        await tab.page.close();

        tab = await openTab();

        expect(await tab.buy('tux').isDisabled()).toBe(true);
        await tab.noticeButton('Check again, and place it if missing').click();
        await tab.untilReceipts(1);
        await tab.page.reload();
        await tab.polled();
        expect([await sold(), await tab.page.locator('#unconfirmed').innerText()]).toEqual([1, '']);
      },
    );

    it('is offered instead of a second order in a tab that was already open, until any tab settles it', async () => {
      const other = await openTab();
      await other.page.evaluate(`Object.defineProperty(document, 'hidden', { value: true, configurable: true })`);
      await other.page.evaluate(`document.dispatchEvent(new Event('visibilitychange'))`);
      await tab.buyAndLose('tux', 'response');

      await other.buy('tux').press('Enter');

      await other.noticeButton('Check again').click();
      await tab.noticeButton('Check again').waitFor({ state: 'detached' });
      await tab.untilReceipts(1);
      expect([await sold(), other.sent]).toEqual([1, tab.sent]);
    });

    it('is offered for the 24 hours in which the store remembers its key, and is not sent later', async () => {
      await tab.buyAndLose('tux', 'response');

      await context.clock.setFixedTime(Date.now() + 23.9 * hourMs);
      const later = await openTab();
      await later.noticeButton('Check again').waitFor();
      await later.page.evaluate(`{
        const now = Date.now() + ${0.2 * hourMs};
        Date.now = () => now;
        document.querySelector('#unconfirmed .again').click();
      }`);

      await later.polled();
      expect([later.sent, await later.page.locator('#unconfirmed').innerText()]).toEqual([[], '']);
    });

    it('stays unconfirmed if a proxy rejects the retry', async () => {
      await tab.buyAndLose('tux', 'response');
      await tab.page.route('**/orders?*', (route) => route.fulfill({ status: 404, body: 'No backend' }));

      await tab.noticeButton('Check again').click();

      await until('the retry is sent', async () => tab.sent.length === 2);
      await shows('We could not confirm');
    });

    it('can be dismissed for good, which allows a new order', async () => {
      await tab.buyAndLose('tux', 'request');

      await tab.noticeButton('Dismiss').click();

      expect(await tab.page.getByText('could not confirm').count()).toBe(0);
      await tab.page.reload();
      await tab.buy('tux').click();
      await tab.untilReceipts(1);
      expect(await sold()).toBe(1);
    });
  });

  it.each(['Nothing was placed yet', 'so nothing was placed'])(
    'is not in doubt after "%s" and a reload',
    async (text) => {
      // The long wait keeps the reload from meeting a retry.
      if (text.endsWith('yet'))
        await tab.page.route('**/orders?*', (route) =>
          route.fulfill({ status: 503, headers: { 'retry-after': '30' } }),
        );
      else await rejectOrders();
      await tab.buy('tux').click();
      await shows(text);

      await tab.page.reload();

      await tab.buy('tux').waitFor();
      expect(await tab.page.getByRole('button', { name: /again/ }).count()).toBe(0);
      expect(await tab.buy('tux').isEnabled()).toBe(true);
    },
  );

  describe('in a currency that changes', () => {
    it('shows the new currency on the shelf, and keeps the old one on the receipt', async () => {
      const shop = await startStoreUnderTest({ stock: 100, env: { CURRENCY: 'EUR' } });
      const { url, dataDir } = shop.store;
      let restarted: LocalStore | undefined;
      try {
        await tab.page.goto(url);
        await tab.buy('tux').click();
        await tab.untilReceipts(1);

        await shop.store.stop();
        restarted = await startStore({ port: Number(new URL(url).port), dataDir, env: { CURRENCY: 'USD' } });

        await tab.card('tux').locator('.toy-price', { hasText: '$9.99' }).waitFor();
        await shows('1 × tux for €9.99');
        await tab.page.reload();
        await shows('$9.99');
        expect(await tab.receipts()).toEqual([expect.stringContaining('1 × tux for €9.99')]);
        expect(await tab.lookUp('0')).toContain('€9.99');
      } finally {
        await restarted?.stop();
        await shop.stop();
      }
    });

    it('keeps the last prices, and sells nothing, while the request for the currency fails', async () => {
      await context.route('**/store', (route) => route.abort());

      await shows('Closed');

      expect(await tab.card('tux').locator('.toy-price').innerText()).toBe('€46.99');
    });

    it('shows no price and sells nothing while the store cannot report its currency', async () => {
      await context.route('**/store', (route) => route.fulfill({ status: 503 }));

      await shows('Closed');

      expect(await tab.page.locator('#toys').innerText()).not.toMatch(/\d\.\d\d/);
      await context.unrouteAll();
      await shows('€46.99');
      expect(await tab.buy('tux').isEnabled()).toBe(true);
    });

    it.each([
      ['response', '1 × tux for €46.99', 1],
      ['request', 'The price is now £46.99 each. Nothing was ordered.', 0],
    ] as const)('is only looked up, after a lost %s in the old currency', async (lost, outcome, count) => {
      await tab.buyAndLose('tux', lost);
      await reportCurrency('GBP');

      await tab.noticeButton('Check again').click();

      await shows(outcome);
      expect(await sold()).toBe(count);
    });
  });

  describe('under "Find an order"', () => {
    it('is found by its number as the page writes it, without its note, which only the receipt has', async () => {
      await tab.page.getByLabel('Add a note for tux').click();
      await tab.page.keyboard.type('for Ada');
      await tab.buy('tux').click();
      await tab.untilReceipts(1);
      const number = Number((await tab.receipts())[0]?.split(' ').at(-1));
      await tab.page.reload();
      await tab.polled();

      for (const text of [`order ${number}`, ` Order #${number}.`, `#${number}`, `order number ${number}`])
        expect(await tab.lookUp(text)).toContain(`Order ${number}: 1 × tux for €46.99.`);
      for (const text of ['order', '-1', '1.5', '1 2'])
        expect(await tab.lookUp(text)).toContain('Type an order number');
      expect(await tab.receipts()).toEqual([expect.stringMatching(/^1 × tux for €46.99, “for Ada” (?!.*Lost)/s)]);
    });

    it('cannot be looked up or placed while the store is down, in a shopper’s words', async () => {
      const replicas = ['order-1', 'order-2', 'order-3'];
      for (const name of replicas) await sut.store.kill(name);
      try {
        await tab.buy('tux').click();

        expect(await tab.lookUp('0')).toBe('We cannot look up orders right now. Try again in a moment.');
        await tab
          .card('tux')
          .getByText(/cannot take orders right now|could not confirm/)
          .waitFor();
      } finally {
        await tab.page.close();
        await sut.store.startAndWait(replicas);
        await sut.store.waitUntilReady({ limitMs: 60_000 });
      }
    });
  });
});
