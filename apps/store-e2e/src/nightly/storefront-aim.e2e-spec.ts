import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Browser, BrowserContext } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { centreOf, type Device, type Point, pointerAt, pointerOn } from '../pointer.js';
import { removeToy, ShopTab, stockOf, stockToys } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, toys, until } from '../store-under-test.js';

jest.setTimeout(240_000);

const screens = { phone: { width: 360, height: 740 }, desktop: { width: 1280, height: 900 } };
type Screen = keyof typeof screens;
const shoppers: [Device, Screen][] = [
  ['touch', 'phone'],
  ['mouse', 'phone'],
  ['touch', 'desktop'],
  ['mouse', 'desktop'],
];

(hasBrowser ? describe : describe.skip)('the storefront’s Buy buttons while the page changes', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let context: BrowserContext;
  let tab: ShopTab;
  let names: string[];
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 100, env: { RESTOCK: 'off' } });
    browser = await launchBrowser();
  });
  afterEach(async () => {
    await context.close();
    await stockToys(sut, toys);
  });
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  });

  async function open(screen: Screen): Promise<void> {
    context = await browser.newContext({ hasTouch: true, viewport: screens[screen] });
    tab = await ShopTab.open(context, sut.store.url);
    names = await tab.page.locator('.toy-name').allTextContents();
  }
  const toy = (offset: number): string => names[offset] as string;
  const buyAt = ({ x, y }: Point): Promise<string | undefined> =>
    tab.page.evaluate(`document.elementFromPoint(${x}, ${y}).closest('.buy')?.closest('.toy').dataset.name`);
  /** Responds to the polls with these toys, in this order. */
  async function list(order: readonly string[]): Promise<void> {
    const data = order.map((name) => ({ name, price: 9.99, quantity: 100 }));
    await tab.page.route('**/products?page=1', (route) => route.fulfill({ json: { data } }));
  }

  it.each(shoppers)('keeps the rejection of a removed toy in its place, by %s on a %s', async (device, screen) => {
    await open(screen);
    const release = await tab.holdPolls();
    const press = await pointerAt(tab.buy(toy(0)), device);
    await removeToy(sut, toy(0));

    await press({ atMs: 0 });
    await tab.card(toy(0)).getByText('The store no longer has this toy').waitFor();
    release();
    await tab.polled();
    await press({ atMs: 5_000 });

    expect(await tab.card(toy(0)).innerText()).toMatch(/No longer sold[^]*Gone[^]*Nothing was ordered/);
    expect(await tab.page.locator('.toy-name').allTextContents()).toEqual(names);
    expect(tab.sent).toHaveLength(1);
    await tab.card(toy(0)).getByRole('button', { name: 'Dismiss' }).press('Enter');
    expect(await tab.card(toy(0)).count()).toBe(0);
    expect(await tab.page.evaluate('document.activeElement.dataset.name')).toBe(toy(1));
  });

  describe.each(shoppers)('by %s on a %s', (device, screen) => {
    it.each<[string, () => Promise<unknown>]>([
      ['a removal', () => removeToy(sut, toy(1))],
      ['an insertion', () => list(['yeti', ...names])],
      ['a new order of the toys', () => list([...names].reverse())],
    ])('buys nothing where %s has put another toy, however late, and then buys on request', async (_cause, change) => {
      await open(screen);
      const point = await centreOf(tab.buy(toy(1)));
      const press = await pointerOn(tab.page, point, device);
      if (device === 'mouse') await tab.page.mouse.move(point.x, point.y);
      else await press({ atMs: 0 }).then(() => tab.untilReceipts(1));
      const submits = await tab.submits();

      await change();
      await until('another toy is there', async () => ![toy(1), undefined].includes(await buyAt(point)));
      const other = (await buyAt(point)) as string;
      await press({ atMs: 120_000 });

      await tab.card(other).getByText('The page moved, so nothing was ordered').waitFor();
      expect(await tab.submits()).toBe(submits);
      await press({ atMs: 121_000 });
      expect(await tab.submits()).toBe(submits + 1);
    });

    it.each([
      ['aimed before a change buys nothing', 300, 0],
      ['aimed after a change buys', 120_000, 1],
    ])('a first press %s', async (_case, atMs, submits) => {
      await open(screen);
      const point = await centreOf(tab.buy(toy(1)));
      const press = await pointerOn(tab.page, point, device);
      // The page dates the change with this clock, so the machine's speed does not matter.
      await tab.page.evaluate('{ const nowMs = performance.now(); performance.now = () => nowMs; }');
      await removeToy(sut, toy(0));
      await tab.card(toy(0)).waitFor({ state: 'detached' });

      await press({ atMs });

      expect([await buyAt(point), await tab.submits()]).toEqual([toy(2), submits]);
    });

    it('buys one toy after another without a pause, also after scrolling and searching', async () => {
      await open(screen);
      const press = async (name: string): Promise<void> => {
        const count = (await tab.receipts()).length;
        // The times only keep two presses at one place from being a double click.
        await (
          await pointerAt(tab.buy(name), device)
        )({ atMs: count * 501 });
        await tab.untilReceipts(count + 1);
      };

      for (const offset of [0, 1, 2, 4, 0]) await press(toy(offset));
      await tab.page.getByRole('searchbox').fill(toy(3));
      await press(toy(3));

      expect(await tab.page.getByText('The page moved').count()).toBe(0);
    });
  });

  describe.each<Device>(['touch', 'mouse'])('by %s, when other content pushes the toys down', (device) => {
    it.each<[string, () => Promise<unknown>]>([
      [
        'a notice above the list',
        async () => {
          const other = await ShopTab.open(context, sut.store.url);
          await other.buyAndLose(toy(4), 'request');
          await tab.noticeButton('Check again').waitFor();
        },
      ],
      [
        'a longer "Your orders"',
        async () => {
          const other = await ShopTab.open(context, sut.store.url);
          for (const offset of [2, 3, 4]) await other.buy(toy(offset)).press('Enter');
          await tab.untilReceipts(3);
          await other.page.close();
          // A poll may have seen an order before its response, and offers it until the next poll.
          await until('no order is offered', async () => (await tab.noticeButton('Check again').count()) === 0);
        },
      ],
      [
        'a taller card',
        async () => {
          await tab.page.route('**/orders?*', (route) =>
            route.fulfill({ status: 403, json: { detail: 'no '.repeat(30) } }),
          );
          await tab.buy(toy(0)).press('Enter');
          await tab.card(toy(0)).getByText('was rejected').waitFor();
        },
      ],
    ])('buys nothing that %s has moved under the last aim', async (_cause, change) => {
      await open('phone');
      await tab.page.setViewportSize({ width: 360, height: 1_800 });
      await tab.page.locator('#orders-toggle').click();
      // A first run shows where the change puts the button.
      await change();
      await tab.buy(toy(1)).getByText('Buy').waitFor();
      const point = await centreOf(tab.buy(toy(1)));
      await context.close();
      await open('phone');
      await tab.page.setViewportSize({ width: 360, height: 1_800 });
      await tab.page.locator('#orders-toggle').click();
      await tab.buy(toy(9)).waitFor();
      expect(await buyAt(point)).not.toBe(toy(1));
      const press = await pointerOn(tab.page, point, device);
      if (device === 'mouse') await tab.page.mouse.move(point.x, point.y);
      else await tab.page.dispatchEvent('body', 'pointerdown', { clientX: point.x, clientY: point.y });

      await change();
      await tab.buy(toy(1)).getByText('Buy').waitFor();
      expect(await buyAt(point)).toBe(toy(1));
      const submits = await tab.submits();
      await press({ atMs: 120_000 });

      expect(await tab.submits()).toBe(submits);
      expect(await tab.card(toy(1)).innerText()).toContain('The page moved');
    });
  });

  it.each(['mouse', 'keyboard'])('buys the toy that has stayed under the %s while others change', async (device) => {
    await open('desktop');
    const stock = await stockOf(sut, toy(1));
    await (device === 'mouse' ? tab.buy(toy(1)).hover() : tab.buy(toy(1)).focus());
    const removed = toy(device === 'mouse' ? 2 : 0);

    await removeToy(sut, removed);
    await tab.card(removed).waitFor({ state: 'detached' });
    if (device === 'mouse') await tab.page.mouse.down().then(() => tab.page.mouse.up());
    else await tab.page.keyboard.press('Enter');

    await tab.untilReceipts(1);
    expect(await stockOf(sut, toy(1))).toBe(stock - 1);
  });

  it('buys the toy that the shopper scrolls under a resting mouse', async () => {
    await open('phone');
    const [first, second] = [await centreOf(tab.buy(toy(0))), await centreOf(tab.buy(toy(1)))];
    await tab.page.mouse.move(first.x, first.y);

    await tab.page.mouse.wheel(0, second.y - first.y);
    await until(
      'the page has scrolled',
      async () => (await tab.page.evaluate<number>('scrollY')) >= second.y - first.y - 1,
    );
    await tab.page.mouse.down();
    await tab.page.mouse.up();

    await tab.card(toy(1)).getByText('is placed').waitFor();
  });
});
