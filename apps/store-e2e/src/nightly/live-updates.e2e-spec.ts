import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { ClusterAnswer } from '@toystore/contracts';
import type { Browser, Locator, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { ShopTab } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';

jest.setTimeout(300_000);

/** Records the orders that the page sends, how often the focus leaves an element, and what live regions announce. */
const observe = `{
  const send = fetch;
  window.seen = { orders: 0, blurs: 0, announcements: [] };
  window.fetch = (path, init) => ((seen.orders += init?.method === 'POST'), send(path, init));
  addEventListener('focusout', () => seen.blurs++);
  new MutationObserver((changes) => {
    const regions = changes.map(({ target }) => target.closest?.('[role=status], [role=log], [aria-live]'));
    for (const region of new Set(regions)) if (region) seen.announcements.push(region.textContent.trim());
  }).observe(document, { subtree: true, childList: true });
}`;

(hasBrowser ? describe : describe.skip)('live updates, for users of a keyboard or a screen reader', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let page: Page;
  let failures: string[];
  beforeAll(async () => {
    sut = await startStoreUnderTest({ faults: true });
    browser = await launchBrowser();
  });
  beforeEach(async () => {
    page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    await page.addInitScript(observe);
    failures = [];
    page.on('pageerror', (error) => failures.push(error.message));
  });
  afterEach(async () => {
    await page.close();
    await sut.store.mend();
    await sut.store.waitUntilReady({ limitMs: 60_000 });
    expect(failures).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  });

  const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
  const seen = () => page.evaluate<{ orders: number; blurs: number; announcements: string[] }>('seen');
  const forget = () => page.evaluate('seen = { orders: 0, blurs: 0, announcements: [] }');
  const expectFocusOn = async (element: Locator): Promise<void> =>
    expect(await element.and(page.locator(':focus')).count()).toBe(1);

  describe('in the shop', () => {
    let shelf: { name: string; price: number; quantity: number }[] | 'closed';
    let hasMore: boolean;
    const card = (name: string): Locator => page.locator(`[data-name="${name}"]`);
    // The store rejects an order if the page has shown a price below the real one.
    const toysNamed = (names: string[], quantity = 9) => names.map((name) => ({ name, price: 99, quantity }));
    /** Two requests are awaited, because the page sends the second only after it has shown the first response. */
    const refreshed = async (): Promise<void> => {
      for (let count = 0; count < 2; count++) await page.waitForRequest('**/products?page=*');
    };
    beforeEach(async () => {
      shelf = toysNamed(['tux', 'fox', 'lego']);
      hasMore = false;
      await page.route('**/products?page=*', (route) =>
        shelf === 'closed'
          ? route.fulfill({ status: 503 })
          : route.fulfill({ json: { data: shelf }, headers: hasMore ? { link: '</products>; rel="next"' } : {} }),
      );
      await page.goto(sut.store.url);
      await button('Buy tux').waitFor();
    });

    it('announces the closing and the reopening once each, and no other refresh', async () => {
      await forget();

      for (const next of [toysNamed(['tux', 'fox', 'lego'], 3), 'closed' as const, shelf]) {
        shelf = next;
        await refreshed();
      }

      expect((await seen()).announcements).toEqual([
        'Nothing can be bought at the moment; trying again',
        'Stock is live',
      ]);
    });

    it.each(['Closed', 'Sold out'])('keeps the focus on a button that says "%s", and places no order', async (text) => {
      await button('Buy tux').focus();

      shelf = text === 'Closed' ? 'closed' : toysNamed(['tux'], 0);
      await card('tux').getByText(text, { exact: true }).waitFor();

      await expectFocusOn(button('Buy tux'));
      expect(await button('Buy tux').isDisabled()).toBe(true);
      await page.keyboard.press('Enter');
      await page.getByLabel('Quantity of tux').fill('2');
      await page.keyboard.press('Enter');
      await refreshed();
      expect([(await seen()).orders, await page.getByRole('dialog').count()]).toEqual([0, 0]);
    });

    it('sells a toy through an outage of the catalog, with the keyboard alone', async () => {
      await page.unrouteAll();
      await page.reload();
      await button('Buy tux').waitFor();
      await until('Tab reaches the button', async () => {
        await page.keyboard.press('Tab');
        return (await page.evaluate('document.activeElement.ariaLabel')) === 'Buy tux';
      });

      await sut.store.kill('catalog');
      await card('tux').getByText('Closed').waitFor();
      await page.keyboard.press('Enter');
      expect(await page.getByRole('dialog').count()).toBe(0);
      await sut.store.start('catalog');
      await card('tux').getByText('Buy', { exact: true }).waitFor();
      await page.keyboard.press('Enter');
      await page.locator('#place-order:enabled').waitFor();
      for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);

      await new ShopTab(page).outcome('is placed: 1 × tux');
      for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
      await expectFocusOn(button('Buy tux'));
    });

    it('keeps the focus in a card that changes its place, and gives it to a neighbour when the toy is removed', async () => {
      await page.getByLabel('Quantity of lego').focus();

      for (const names of [
        ['lego', 'fox', 'tux'],
        ['tux', 'whale', 'lego', 'fox'],
      ]) {
        shelf = toysNamed(names);
        await refreshed();
        expect(await page.locator('.toy-name').allTextContents()).toEqual(names);
      }

      expect((await seen()).blurs).toBe(0);
      for (const [names, neighbour] of [
        [['tux', 'whale', 'fox'], card('fox')],
        [['tux'], card('tux')],
        [[], page.locator('#toys')],
      ] as const) {
        shelf = toysNamed([...names]);
        await refreshed();
        await expectFocusOn(neighbour);
      }
    });

    it('leaves the focus alone after a click on the background', async () => {
      await button('Buy lego').focus();
      await page.locator('.brand').click();

      shelf = toysNamed(['tux']);
      await card('lego').waitFor({ state: 'detached' });

      expect(await page.evaluate('document.activeElement.tagName')).toBe('BODY');
    });

    it('gives the focus to the shelf when "Show more toys" or "Clear the search" disappears', async () => {
      hasMore = true;
      await button('Show more toys').waitFor();
      await button('Show more toys').focus();
      hasMore = false;
      await button('Show more toys').waitFor({ state: 'hidden' });
      await expectFocusOn(page.locator('.shelf'));

      await page.getByRole('searchbox').fill('yeti');
      await button('Clear the search').waitFor();
      await button('Clear the search').focus();
      shelf = toysNamed(['yeti']);
      await card('yeti').waitFor();
      await expectFocusOn(page.locator('.shelf'));
    });

    it('keeps the focus in the dialog when "Place order" disappears, and announces the outcome', async () => {
      const shop = new ShopTab(page);

      await shop.order('tux');

      const outcome = await shop.outcome('is placed:');
      await expectFocusOn(page.locator('.confirmation-body'));
      expect((await seen()).announcements.slice(-2)).toEqual(['Placing your order…', outcome]);
    });

    it('gives the focus to the next toy if the toy of the dialog is removed before it closes', async () => {
      await button('Buy fox').press('Enter');
      shelf = toysNamed(['tux', 'lego']);
      await card('fox').waitFor({ state: 'detached' });

      await page.keyboard.press('Escape');

      await card('lego').and(page.locator(':focus')).waitFor();
    });

    it('keeps the focus on "Place it if it is missing" through refreshes, and then gives it to the receipt', async () => {
      const shop = new ShopTab(page);
      await shop.orderAndLose('tux', 'request');
      await shop.placeIfMissing.focus();
      await refreshed();
      await expectFocusOn(shop.placeIfMissing);

      await page.keyboard.press('Enter');
      await shop.confirm();
      await shop.outcome('is placed:');
      await shop.closeDialog();

      await page.locator('#orders li:has(.number):focus').waitFor();
    });

    it('keeps the focus on the list of orders while it changes, and gives it to the panel when it is emptied', async () => {
      await new ShopTab(page).purchase('tux');
      await page.locator('#orders').focus();
      await refreshed();
      await expectFocusOn(page.locator('#orders'));

      await page.route('**/storefront/tag', (route) => route.fulfill({ json: { tag: 'another store' } }));

      await page.locator('#orders').waitFor({ state: 'hidden' });
      await expectFocusOn(page.getByRole('region', { name: 'Your orders' }));
    });
  });

  describe('on the lab page', () => {
    const openLab = () => page.goto(sut.store.pageUrls[0] as string);

    it('keeps the focus on a cache entry in every order, and gives it to the list after an eviction', async () => {
      const { data } = (await (await fetch(`${sut.store.url}/lab/cluster`)).json()) as ClusterAnswer;
      let cached = '';
      await page.route('**/lab/cluster', (route) => {
        const entries = [...cached].map((name) => ({ name, epoch: 1, sequence: 1, ageMs: 0 }));
        return route.fulfill({ json: { data: { ...data, cache: { ...data.cache, entries } } } });
      });
      const cache = (names: string): Promise<void> => {
        cached = names;
        return until(`the slots are ${names}`, async () => {
          return (await page.locator('.slot-name').allTextContents()).join('') === names;
        });
      };
      await openLab();
      await cache('abc');
      await button('a, version 1.1').focus();

      for (const names of ['bca', 'cab', 'acb', 'cba', 'bac', 'dae']) await cache(names);

      await expectFocusOn(button('a, version 1.1'));
      expect((await seen()).blurs).toBe(0);
      await cache('de');
      await expectFocusOn(page.locator('#slots'));
    });

    it.each(['order-1', 'catalog', 'frontend'])('gives the focus to the card of %s when it dies', async (name) => {
      await openLab();
      await button(`Kill ${name}`).waitFor();
      await button(`Kill ${name}`).focus();

      await sut.store.kill(name);

      await button(`Start ${name}`).waitFor();
      await expectFocusOn(page.locator(`main [data-member="${name}"]`));
      await page.keyboard.press('Tab');
      await expectFocusOn(button(`Start ${name}`));
      expect(await page.locator('.member[tabindex]').count()).toBe(0);
    });

    it('keeps the focus on a partition while another begins, and gives it to the list when it ends', async () => {
      const reconnect = page.locator('#cuts-in-force button');
      await openLab();
      await sut.store.cut('order-1', 'order-2');
      await reconnect.focus();

      await sut.store.cut('order-1', 'order-3');
      await reconnect.nth(1).waitFor();

      await expectFocusOn(button('Reconnect order-1 and order-2'));
      await page.keyboard.press('Enter');
      await reconnect.nth(1).waitFor({ state: 'detached' });
      await expectFocusOn(page.locator('#cuts-in-force'));
    });

    it('does not take the focus back when a step of the tour ends', async () => {
      await openLab();
      await button('Buy a toy').waitFor();
      await sut.store.pause('catalog');
      await button('Buy a toy').press('Enter');
      await page.locator('#trace summary').focus();

      await sut.store.mend();

      await page.locator('[data-step="kept"]').waitFor();
      await expectFocusOn(page.locator('#trace summary'));
    });
  });
});
