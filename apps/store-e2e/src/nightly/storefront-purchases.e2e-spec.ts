import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type LocalStore, startStore } from '@toystore/lab';
import type { Browser, BrowserContext, Route } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { setPrice, ShopTab, stockOf } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest } from '../store-under-test.js';

jest.setTimeout(240_000);

const hourMs = 60 * 60 * 1000;
const problem = (name: string): object => ({ type: `urn:toystore:problem:${name}`, detail: 'The note is too long.' });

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
  const keyCount = (): number => new Set(tab.sent.map(({ key }) => key)).size;
  const placeAgain = async (): Promise<void> => {
    await tab.placeIfMissing.press('Enter');
    await tab.confirm();
  };

  describe('at a price that changes', () => {
    it('is rejected after a rise while the mouse moved, and needs a new confirmation under a new key', async () => {
      await setPrice(sut, 'tux', 30_99);
      await shows('€30.99');
      await tab.page.getByLabel('Quantity of tux').fill('3');
      await tab.holdPolls();
      await setPrice(sut, 'tux', 99_00);

      await tab.buy('tux').click();
      expect(await tab.confirmation()).toEqual({ Toy: 'tux', Quantity: '3', Total: '€92.97' });
      await tab.confirm();

      await tab.outcome('The price had changed when the order arrived. Nothing was ordered.');
      expect([await sold(), await tab.placeOrder.count(), (await tab.confirmation()).Total]).toEqual([0, 0, '€92.97']);
      await tab.button('Review the new total').press('Enter');
      await tab.dialog.getByText('€297.00').waitFor();
      await tab.confirm();
      await tab.outcome('3 × tux for €297.00');
      expect([maxCosts(), keyCount(), await tab.otherRows()]).toEqual([['92.97', '297.00'], 2, []]);
    });

    it('charges only a total that the dialog has shown, however often the price rises', async () => {
      await tab.buy('tux').press('Enter');
      await setPrice(sut, 'tux', 80_00);
      await tab.confirm();
      await tab.outcome('The price had changed');
      await setPrice(sut, 'tux', 99_00);
      await tab.button('Review the new total').press('Enter');
      await tab.dialog.getByText('€99.00').waitFor();

      await setPrice(sut, 'tux', 150_00);
      await shows('€150.00');
      expect((await tab.confirmation()).Total).toBe('€99.00');
      await tab.confirm();

      await tab.outcome('The price had changed');
      expect([maxCosts(), keyCount(), await sold()]).toEqual([['46.99', '99.00'], 2, 0]);
    });

    it('offers the review again if the new price cannot be read', async () => {
      await tab.buy('tux').press('Enter');
      await setPrice(sut, 'tux', 99_00);
      await tab.confirm();
      await tab.page.route('**/products/tux', (route) => route.abort());

      await tab.button('Review the new total').press('Enter');

      await tab.outcome('The store could not be reached. Nothing was ordered.');
      expect([await tab.button('Review the new total').count(), await tab.placeOrder.count()]).toEqual([1, 0]);
    });

    it('pays the lower price after a fall', async () => {
      await tab.buy('tux').press('Enter');
      await setPrice(sut, 'tux', 5_00);

      await tab.confirm();

      await tab.outcome('1 × tux for €5.00');
    });

    it('states its cost exactly, although the product of the decimal numbers is lower', async () => {
      await setPrice(sut, 'tux', 1_15);
      await shows('€1.15');
      await tab.page.getByLabel('Quantity of tux').fill('3');

      await tab.order('tux');

      await tab.outcome('3 × tux for €3.45');
      expect(maxCosts()).toEqual(['3.45']);
    });

    it.each([
      ['request', 'The price had changed', 0],
      ['response', '1 × tux for €46.99', 1],
    ] as const)('keeps its first total after a lost %s, a rise and a reload', async (lost, outcome, count) => {
      await tab.orderAndLose('tux', lost);
      await setPrice(sut, 'tux', 99_00);
      await tab.page.reload();
      await shows('€99.00');

      await placeAgain();

      await tab.outcome(outcome);
      expect([maxCosts(), keyCount(), await sold(), await tab.otherRows()]).toEqual([['46.99', '46.99'], 1, count, []]);
    });
  });

  describe('without a definite outcome', () => {
    it.each<[string, (route: Route) => Promise<void>]>([
      ['a broken connection', (route) => route.abort()],
      ['the store’s 503', (route) => route.fulfill({ status: 503, json: problem('no-leader') })],
      ['the store’s 429', (route) => route.fulfill({ status: 429, json: problem('overloaded') })],
      ['the store’s 408', (route) => route.fulfill({ status: 408, json: problem('request-timeout') })],
      ['a proxy’s 400', (route) => route.fulfill({ status: 400, json: { type: 'about:blank' } })],
      ['a proxy’s 404', (route) => route.fulfill({ status: 404, body: 'No backend' })],
      ['a proxy’s 200', (route) => route.fulfill({ json: { login: 'required' } })],
    ])('is retried under its key after %s, and is then not confirmed', async (_cause, respond) => {
      await tab.page.route('**/orders', (route) => route.fetch().then(() => respond(route)));

      await tab.order('tux');

      await tab.button('Try again').waitFor();
      expect(await tab.outcome('Your order is not confirmed')).not.toMatch(/nothing/i);
      expect([tab.sent.length, await tab.otherRows()]).toEqual([5, [expect.stringContaining('Not confirmed')]]);
      await tab.page.unrouteAll();
      await tab.button('Try again').press('Enter');
      await tab.outcome('is placed: 1 × tux');
      expect([keyCount(), await sold(), await tab.otherRows()]).toEqual([1, 1, []]);
    });

    it('is not confirmed if Chromium itself repeats it after a lost response, and a proxy responds with 503', async () => {
      let posts = 0;
      const proxy = createServer((incoming, outgoing) => {
        const { method, headers } = incoming;
        if (method === 'POST' && ++posts > 1) return void outgoing.writeHead(503, { 'retry-after': '30' }).end();
        const forwarded = request(sut.store.url + incoming.url, { method, headers }, (response) => {
          if (method === 'POST') response.resume().on('end', () => incoming.socket.destroy());
          else response.pipe(outgoing.writeHead(response.statusCode as number, response.headers));
        });
        incoming.pipe(forwarded);
      }).listen(0, '127.0.0.1');
      await once(proxy, 'listening');
      try {
        await tab.page.goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);

        await tab.order('tux');

        expect(await tab.outcome('Your order is not confirmed')).not.toMatch(/nothing/i);
        expect([tab.sent.length, posts, await sold()]).toEqual([1, 2, 1]);
        await tab.page.reload();
        await tab.buy('tux').press('Enter');
        await tab.dialog.getByText(/Your earlier order of 1 × tux on .* is not confirmed/).waitFor();
      } finally {
        await tab.page.close();
        proxy.close().closeAllConnections();
      }
    });

    it('is placed by the page’s own retries while the leader is killed', async () => {
      await tab.page.route(
        '**/orders',
        (route) =>
          route
            .fetch()
            .then(() => sut.store.kill('leader'))
            .then(() => route.abort()),
        { times: 1 },
      );

      await tab.order('tux');

      await tab.outcome('is placed: 1 × tux');
      expect([keyCount(), await sold()]).toEqual([1, 1]);
      await sut.store.mend();
      await sut.store.waitUntilReady({ limitMs: 60_000 });
    });

    it('is placed with its own quantity and note, which the dialog shows, whatever the form has by then', async () => {
      await tab.page.getByLabel('Quantity of tux').fill('5');
      await tab.addNote('tux', 'for Ada');
      await tab.orderAndLose('tux', 'request');
      await tab.page.getByLabel('Quantity of tux').fill('2');
      await tab.card('tux').getByLabel('Note (optional)').clear();

      await tab.placeIfMissing.press('Enter');

      expect(await tab.confirmation()).toEqual({ Toy: 'tux', Quantity: '5', Note: 'for Ada', Total: '€234.95' });
      expect(tab.sent).toHaveLength(1);
      await tab.confirm();
      await tab.outcome('5 × tux for €234.95');
      expect([tab.sent[1], await tab.page.getByLabel('Quantity of tux').inputValue()]).toEqual([tab.sent[0], '2']);
    });

    it.each(['request', 'response'] as const)(
      'has a row in a new tab after a lost %s, and is placed once',
      async (lost) => {
        await tab.orderAndLose('tux', lost);
        await tab.page.close();
        tab = await openTab();

        await placeAgain();

        await tab.untilReceipts(1);
        await tab.page.reload();
        await tab.polled();
        expect([await sold(), await tab.otherRows()]).toEqual([1, []]);
      },
    );

    it('has a row in a tab that was already open, until any tab settles it', async () => {
      const other = await openTab();
      await tab.orderAndLose('tux', 'response');

      await other.placeIfMissing.press('Enter');
      await other.confirm();

      await tab.placeIfMissing.waitFor({ state: 'detached' });
      await tab.untilReceipts(1);
      expect([await sold(), other.sent]).toEqual([1, tab.sent]);
    });

    it('is mentioned by a new purchase of that toy only, which has its own key and leaves the row', async () => {
      await tab.orderAndLose('tux', 'response');
      await tab.buy('fox').press('Enter');
      expect(await tab.dialog.innerText()).not.toContain('not confirmed');
      await tab.closeDialog();

      await tab.order('tux');

      await tab.outcome('is placed:');
      expect(await tab.dialog.innerText()).toContain('Your earlier order of 1 × tux');
      expect([keyCount(), await sold(), await tab.otherRows()]).toEqual([
        2,
        2,
        [expect.stringMatching(/^1 × tux for €46.99 Not confirmed/)],
      ]);
    });

    it('can be sent for the 24 hours in which the store remembers its key, and then keeps only its row', async () => {
      await tab.orderAndLose('tux', 'response');
      await context.clock.setFixedTime(Date.now() + 23.9 * hourMs);
      await tab.placeIfMissing.press('Enter');

      await context.clock.setFixedTime(Date.now() + 24.1 * hourMs);
      await tab.confirm();

      await tab.outcome('it cannot be sent again');
      expect([tab.sent.length, await tab.button('Try again').count(), await tab.placeIfMissing.count()]).toEqual([
        1, 0, 0,
      ]);
      await tab.page.reload();
      await tab.polled();
      expect([await tab.otherRows(), await tab.placeIfMissing.count()]).toEqual([
        [expect.stringContaining('Not confirmed')],
        0,
      ]);
    });

    it('stays unconfirmed after the store’s 400 for a retry', async () => {
      await tab.orderAndLose('tux', 'response');
      await tab.page.route('**/orders', (route) => route.fulfill({ status: 400, json: problem('validation-failed') }));

      await placeAgain();

      await tab.button('Try again').waitFor();
      await tab.outcome('Your order is not confirmed');
      expect(await tab.otherRows()).toHaveLength(1);
    });
  });

  it.each<[string, () => Promise<unknown>, string]>([
    ['too little stock', () => tab.page.getByLabel('Quantity of tux').fill('99999'), 'not enough in stock'],
    ['the store’s 400', () => tab.addNote('tux', 'bell \u0007'), 'The store rejected the order'],
    [
      'a failure before it was sent',
      () => tab.page.route('**/store', (route) => route.abort()),
      'could not be reached',
    ],
  ])('has failed for certain after %s, also after a reload', async (cause, prepare, text) => {
    const isSent = !cause.endsWith('sent');
    if (isSent) await prepare();
    await tab.buy('tux').press('Enter');
    if (!isSent) await prepare();

    await tab.confirm();

    expect(await tab.outcome(text)).toMatch(/nothing was ordered/i);
    await tab.page.unrouteAll();
    await tab.page.reload();
    await tab.buy('tux').waitFor();
    expect([tab.sent.length, await sold(), await tab.otherRows()]).toEqual([isSent ? 1 : 0, 0, []]);
  });

  it.each([
    ['1', /^1 × tux for €46.99 .*order \d+$/],
    ['99999', /^99999 × tux There was not enough in stock. Nothing was ordered.$/],
  ])(
    'of %s has its outcome in "Your orders" if its dialog was closed, and not in the next dialog',
    async (quantity, row) => {
      const held = new Promise<Route>((resolve) => void tab.page.route('**/orders', resolve));
      await tab.page.getByLabel('Quantity of tux').fill(quantity);
      await tab.order('tux');
      const route = await held;
      await tab.closeDialog();
      await tab.placeIfMissing.waitFor();
      await tab.buy('fox').press('Enter');

      await route.continue();

      await tab.page.locator('#orders li').filter({ hasText: row }).waitFor();
      expect([
        await tab.page.locator('#orders li').count(),
        await tab.dialog.getByRole('status').textContent(),
      ]).toEqual([1, '']);
    },
  );

  describe('in a currency that changes', () => {
    it('needs a new confirmation, keeps the old currency on the receipt, and has no sign in another browser', async () => {
      const shop = await startStoreUnderTest({ stock: 100, env: { CURRENCY: 'EUR' } });
      const { url, dataDir } = shop.store;
      let restarted: LocalStore | undefined;
      try {
        await tab.page.goto(url);
        await tab.purchase('tux');
        await tab.buy('fox').press('Enter');

        await shop.store.stop();
        restarted = await startStore({ port: Number(new URL(url).port), dataDir, env: { CURRENCY: 'USD' } });

        await tab.card('tux').locator('.toy-price', { hasText: '$9.99' }).waitFor();
        await tab.confirm();
        await tab.outcome('The store’s currency has changed. Nothing was ordered.');
        await tab.button('Review the new total').press('Enter');
        await tab.dialog.getByText('$9.99').waitFor();
        await tab.confirm();
        await tab.outcome('Order 1 is placed: 1 × fox for $9.99');
        await tab.page.reload();
        await shows('$9.99');
        expect((await tab.receipts())[1]).toContain('1 × tux for €9.99');
        expect(await tab.lookUp('0')).toContain('€9.99');
        await tab.page.evaluate('localStorage.clear()');
        await tab.page.reload();
        await shows('$9.99');
        expect(await tab.lookUp('0')).toContain('Order 0: 1 × tux for 9.99.');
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
      ['request', 'The store’s currency has changed', 0],
    ] as const)('is only looked up, after a lost %s in the old currency', async (lost, outcome, count) => {
      await tab.orderAndLose('tux', lost);
      await reportCurrency('GBP');

      await placeAgain();

      await tab.outcome(outcome);
      expect(await sold()).toBe(count);
    });
  });

  describe('under "Find an order"', () => {
    it('is found by its number as the page writes it, without its note, which only the receipt has', async () => {
      await tab.addNote('tux', 'for Ada');
      await tab.purchase('tux');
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
        expect(await tab.lookUp('0')).toBe('We cannot look up orders right now. Try again in a moment.');
        await tab.order('tux');
        await tab.outcome('Your order is not confirmed');
      } finally {
        await tab.page.close();
        await sut.store.startAndWait(replicas);
        await sut.store.waitUntilReady({ limitMs: 60_000 });
      }
    });
  });
});
