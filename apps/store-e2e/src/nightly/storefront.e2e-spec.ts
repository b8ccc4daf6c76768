import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type OrderAnswer, productsMax } from '@toystore/contracts';
import type { Browser, Locator, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { removeToy, ShopTab } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, toys, until } from '../store-under-test.js';

jest.setTimeout(240_000);

const phone = { width: 360, height: 640 };
const lastToy = 'Éléphant <b>(rosé)';

(hasBrowser ? describe : describe.skip)('the storefront', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let page: Page;
  let shop: ShopTab;
  let failures: string[];
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 100 });
    browser = await launchBrowser();
  });
  beforeEach(async () => {
    const context = await browser.newContext({ hasTouch: true, timezoneId: 'Asia/Kathmandu' });
    context.setDefaultTimeout(60_000);
    page = await context.newPage();
    shop = new ShopTab(page);
    failures = [];
    page.on('pageerror', (error) => failures.push(error.message));
    await page.goto(sut.store.url);
  });
  afterEach(async () => {
    await page.context().close();
    expect(failures).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  });

  const orders = (tab = page): Promise<string[]> => new ShopTab(tab).receipts();
  const listed = (count: number, tab = page): Promise<void> =>
    until(`${count} orders are listed`, async () => (await orders(tab)).length === count);

  it('lists no order of an earlier store, although the new store has an identical order', async () => {
    await shop.purchase('tux');
    const openTab = await page.context().newPage();
    await openTab.goto(sut.store.url);
    await page.goto('about:blank');

    await sut.stop();
    sut = await startStoreUnderTest({ stock: 100, port: Number(new URL(sut.store.url).port) });
    await sut.shop.placeOrder({ name: 'tux', quantity: 1, key: 'identical', deadlineMs: 60_000 });
    await page.goto(sut.store.url);

    expect(await orders()).toEqual([]);
    await listed(0, openTab);
    await new ShopTab(openTab).purchase('fox');
    await listed(1);
  });

  it('counts both clicks of a double click on the quantity stepper', async () => {
    await page.getByLabel('One tux more').dblclick();

    expect(await page.getByLabel('Quantity of tux').inputValue()).toBe('3');
  });

  it('keeps the orders of two tabs through reloads and outages, and marks one that the store does not have', async () => {
    await page.getByLabel('Add a note for tux').click();
    await page.keyboard.insertText(' cafe\u0301\n <b> ');
    const other = await page.context().newPage();
    await other.goto(sut.store.url);
    await new ShopTab(other).purchase('fox');
    await listed(1);
    await other.close();
    await shop.purchase('tux');
    await listed(2);
    const before = await orders();
    const foxLookup = `**/orders/${before[1]?.split(' ').at(-1)}`;

    for (const status of [503, 404]) {
      let lookups = 0;
      await page.route(foxLookup, (route) => route.fulfill({ status, body: `failure ${++lookups}` }));
      await page.reload();
      await until('the page repeats its lookup', async () => lookups > 1);
      expect(await orders()).toEqual(before);
    }
    await page.route(foxLookup, (route) => route.fulfill({ json: { data: { name: 'fox', quantity: 7 } } }));

    await page.getByText('Lost:').waitFor();
    expect(await orders()).toEqual([before[0], expect.stringMatching(/fox[^]*Lost/)]);
  });

  it.each([
    [
      'disabled',
      `for (const name of ['localStorage', 'sessionStorage']) Object.defineProperty(window, name, { get() { throw new Error(name); } })`,
    ],
    ['full', `Storage.prototype.setItem = () => { throw new Error('full'); }`],
    [
      'corrupt',
      `sessionStorage['open-purchases'] = localStorage['receipt / a'] = '{'; localStorage['receipt / b'] = localStorage['open-purchase / b'] = '[7]'`,
    ],
  ])('sells and lists a toy when storage is %s', async (condition, script) => {
    await page.addInitScript(script);
    await page.reload();

    await shop.purchase('tux');

    await listed(1);
    expect(await page.getByText('cannot save the list').isVisible()).toBe(condition !== 'corrupt');
  });

  it('redirects /docs/ to the API documentation', async () => {
    await page.goto(`${sut.store.url}/docs/`);

    await page.getByText('/products/{name}').waitFor();
    expect(page.url()).toBe(`${sut.store.url}/docs`);
  });

  describe('the time of an order', () => {
    const times = (): Promise<string[]> => page.locator('#orders time').allTextContents();
    const lookUp = async (number: number): Promise<string> => {
      await page.getByLabel('Order number').fill(String(number));
      await page.keyboard.press('Enter');
      return page.locator('#lookup-answer', { hasText: `Order ${number}:` }).innerText();
    };

    it('comes from the store, not from the browser’s clock, and is still listed during an outage', async () => {
      await page.clock.setFixedTime('2001-01-01T00:00:00Z');
      await shop.purchase('tux');
      await listed(1);
      const number = Number((await orders())[0]?.split(' ').at(-1));
      const { data } = (await (await fetch(`${sut.store.url}/orders/${number}?include=time`)).json()) as OrderAnswer;
      const shown = await times();

      expect(await page.locator('#orders time').getAttribute('datetime')).toBe(data.time);
      expect(await lookUp(number)).toContain(`Placed on ${shown[0]}.`);
      await page.route('**/orders/*', (route) => route.abort());
      await page.reload();
      expect(await times()).toEqual(shown);
    });

    it.each([
      ['a receipt of an earlier release', undefined, '2027-01-04T23:31:00Z', [/^Jan 5, 2027, 5:16\sAM$/]],
      ['an order without a time', undefined, undefined, []],
      ['a receipt with a corrupt time', 'soon', undefined, []],
    ])('is the store’s, in the browser’s time zone, or absent for %s', async (_case, saved, time, expected) => {
      const order = { name: 'tux', quantity: 1 };
      const storeTag = await page.locator('html').getAttribute('data-store-tag');
      const receipt = { purchase: { ...order, key: 'k' }, orderNumber: 7, storeTag, placedAtMs: 1e12, time: saved };
      await page.route('**/orders/7', (route) => route.fulfill({ json: { data: { ...order, number: 7, time } } }));
      await page.evaluate(`localStorage['receipt / k'] = ${JSON.stringify(JSON.stringify(receipt))}`);

      await page.reload();
      const [summary, ...placed] = (await lookUp(7)).split('\nPlaced on ');

      await until('the list has its times', async () => (await times()).length === expected.length);
      const matchers = expected.map((pattern) => expect.stringMatching(pattern));
      expect([await times(), placed.map((text) => text.slice(0, -1))]).toEqual([matchers, matchers]);
      expect([summary, await orders()]).toEqual(['Order 7: 1 × tux.', [expect.stringMatching(/^1 × tux.*order 7$/)]]);
    });
  });

  describe('with the largest catalog', () => {
    beforeAll(async () => {
      const names = [...Array.from({ length: productsMax - toys.length - 1 }, (_, at) => `block ${at}`), lastToy];
      const list = Buffer.from(['name,quantity,price', ...names.map((name) => `${name},50,2.50`)].join('\n'));
      await sut.store.importToys({ list, apply: true });
    });

    it('renders matches a page at a time, and restores the shelf and its forms after a search', async () => {
      await page.getByLabel('Quantity of tux').fill('4');

      await page.getByRole('searchbox').pressSequentially('BLÖCK');

      await page.getByText('9989 toys found').waitFor();
      await page.locator('#more-toys').press('Enter');
      expect(await page.locator('.toy').count()).toBe(120);
      await page.getByRole('searchbox').fill('.*');
      await page.getByText('No toy matches').waitFor();
      await page.getByRole('searchbox').press('Escape');
      await page.getByText('the first 1000 toys').waitFor();
      expect(await page.getByLabel('Quantity of tux').inputValue()).toBe('4');
    });

    it('gives the focus to the first new toy after "Show more toys", also in a search', async () => {
      const focused = `[[...document.querySelectorAll('.toy')].indexOf(document.activeElement),
        Math.abs(document.activeElement.getBoundingClientRect().top - innerHeight / 2) < innerHeight / 2 + 1]`;

      await page.locator('#more-toys').press('Enter');

      await page.getByText('the first 2000 toys').waitFor();
      await page.locator('.toy:focus .buy').waitFor();
      expect(await page.evaluate(focused)).toEqual([1_000, true]);
      await page.getByRole('searchbox').fill('block');
      await page.getByText('9989 toys found').waitFor();
      await page.locator('#more-toys').press('Enter');
      expect(await page.evaluate(focused)).toEqual([60, true]);
    });

    it('recovers a purchase from the last page that was in flight during a reload, and places it once', async () => {
      await page.setViewportSize(phone);
      let isPlaced = false;
      await page.route('**/orders', async (route) =>
        isPlaced ? route.continue() : (isPlaced = (await route.fetch()).ok()),
      );
      await page.getByRole('searchbox').pressSequentially('elephant <b>(ROSE');
      await shop.buy(lastToy).tap();
      await shop.confirm();
      await until('the order is placed', async () => isPlaced);

      await page.reload();
      await page.getByRole('button', { name: 'Orders 1 unconfirmed' }).tap();
      await shop.placeIfMissing.press('Enter');
      await shop.confirm();

      await page.getByText(`is placed: 1 × ${lastToy}`).waitFor();
      await listed(1);
      const response = await fetch(`${sut.store.url}/products/${encodeURIComponent(lastToy)}`);
      expect(await response.json()).toMatchObject({ data: { quantity: 49 } });
    });

    it('shows nothing of a removed toy after its rejection, although more pages follow', async () => {
      await shop.buy('tux').press('Enter');
      await removeToy(sut, 'tux');

      await shop.confirm();

      await shop.outcome('The store no longer had this toy. Nothing was ordered.');
      await shop.card('tux').waitFor({ state: 'detached' });
      expect(await page.locator('#more-toys').isVisible()).toBe(true);
    });

    it('has the search, three toys and the orders on the first screen of a phone', async () => {
      const expectOnScreen = async (element: Locator): Promise<void> => {
        const box = await element.boundingBox();
        expect(box && box.y + box.height).toBeLessThan(phone.height);
      };

      await page.setViewportSize(phone);

      await expectOnScreen(page.locator('.buy').nth(2));
      await expectOnScreen(page.getByRole('searchbox'));
      await page.getByRole('button', { name: 'Orders' }).tap();
      for (const name of ['Find an order', 'Your orders']) await expectOnScreen(page.getByRole('heading', { name }));
      expect(await page.evaluate('[scrollY, document.documentElement.scrollWidth]')).toEqual([0, phone.width]);
    });
  });
});
