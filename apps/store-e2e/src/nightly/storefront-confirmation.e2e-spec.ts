import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Browser, BrowserContext, Locator } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { centreOf, type Device, pointerAt, pointerOn } from '../pointer.js';
import { removeToy, setPrice, ShopTab, stockOf } from '../shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest } from '../store-under-test.js';

jest.setTimeout(240_000);

const screens = { phone: { width: 360, height: 640 }, desktop: { width: 1280, height: 900 } };
type Screen = keyof typeof screens;

(hasBrowser ? describe : describe.skip)('the storefront’s confirmation', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let context: BrowserContext;
  let tab: ShopTab;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 100, env: { RESTOCK: 'off' } });
    browser = await launchBrowser();
  });
  afterEach(() => context.close());
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  });

  /** With `paused`, the page's timers run only on request, so the machine's speed does not matter. */
  async function open(screen: Screen, timers: 'running' | 'paused' = 'running'): Promise<void> {
    context = await browser.newContext({ hasTouch: true, viewport: screens[screen] });
    if (timers === 'paused') await context.clock.pauseAt(Date.now() + 60_000);
    tab = await ShopTab.open(context, sut.store.url);
  }
  const isOnScreen = async (element: Locator): Promise<boolean> => {
    const box = await element.boundingBox();
    const { width, height } = screens.phone;
    return box !== null && box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height;
  };

  it.each<[Device, Screen]>([
    ['touch', 'phone'],
    ['mouse', 'desktop'],
  ])('is disabled for half a second, so a second press by %s on a %s places nothing', async (device, screen) => {
    await open(screen, 'paused');
    const pressBuy = await pointerAt(tab.buy('tux'), device);
    await pressBuy({ atMs: 0 });
    const pressPlace = await pointerOn(tab.page, await centreOf(tab.placeOrder), device);

    await pressBuy({ atMs: 150, clickCount: 2 });
    await context.clock.runFor(499);
    await pressPlace({ atMs: 1_000 });

    expect([await tab.placeOrder.isDisabled(), await tab.dialog.getByRole('status').textContent()]).toEqual([true, '']);
    await context.clock.runFor(1);
    await pressPlace({ atMs: 2_000 });
    await tab.outcome('is placed: 1 × tux');
    expect(tab.sent).toHaveLength(1);
  });

  it('is disabled for a full half second again when it is closed and opened quickly', async () => {
    await open('desktop', 'paused');
    await tab.buy('tux').press('Enter');
    await context.clock.runFor(400);
    await tab.closeDialog();

    await tab.buy('fox').press('Enter');
    await context.clock.runFor(499);

    expect([(await tab.confirmation()).Toy, await tab.placeOrder.isDisabled()]).toEqual(['fox', true]);
  });

  it.each(['Buy tux', 'Quantity of tux'])(
    'places nothing while Enter is held on "%s", or pressed again',
    async (label) => {
      await open('desktop');
      await tab.page.getByLabel(label).focus();
      await tab.page.keyboard.down('Enter');
      await tab.placeOrder.and(tab.page.locator(':enabled')).waitFor();

      await tab.page.keyboard.down('Enter');
      await tab.page.keyboard.up('Enter');
      for (const key of ['Enter', 'Space']) await tab.page.keyboard.press(key);

      expect([await tab.placeOrder.isVisible(), tab.sent]).toEqual([true, []]);
    },
  );

  it.each(['Cancel', 'Escape'])('orders nothing after %s, and leaves the form as it was', async (way) => {
    await open('desktop');
    await tab.page.getByLabel('Quantity of tux').fill('4');
    await tab.buy('tux').press('Enter');

    await (way === 'Cancel' ? tab.button('Cancel').press('Enter') : tab.page.keyboard.press('Escape'));

    await tab.buy('tux').and(tab.page.locator(':focus')).waitFor();
    expect([tab.sent, await tab.otherRows(), await tab.page.getByLabel('Quantity of tux').inputValue()]).toEqual([
      [],
      [],
      '4',
    ]);
  });

  it('shows and sends the same values while the price falls and other toys move', async () => {
    await open('desktop');
    await tab.page.getByLabel('Quantity of fox').fill('2');
    await tab.addNote('fox', ' <b>for</b>\nAda ');
    await tab.buy('fox').press('Enter');
    const shown = await tab.dialog.innerText();

    await setPrice(sut, 'fox', 5_00);
    await removeToy(sut, 'whale');
    await tab.card('whale').waitFor({ state: 'detached' });

    expect(await tab.dialog.innerText()).toBe(shown);
    expect(await tab.confirmation()).toEqual({ Toy: 'fox', Quantity: '2', Note: '<b>for</b>\nAda', Total: '$19.98' });
    await tab.confirm();
    await tab.outcome('is placed: 2 × fox for $10.00');
    expect(tab.sent).toMatchObject([{ maxCost: '19.98', body: { name: 'fox', quantity: 2, note: '<b>for</b>\nAda' } }]);
  });

  it.each<Screen>(['phone', 'desktop'])(
    'accepts no higher price from presses that go on at one place of a %s',
    async (screen) => {
      await open(screen);
      await tab.buy('lego').press('Enter');
      await tab.placeOrder.and(tab.page.locator(':enabled')).waitFor();
      const box = (await tab.placeOrder.boundingBox())!;
      await setPrice(sut, 'lego', screen === 'phone' ? 50_00 : 90_00);
      await tab.confirm();
      await tab.button('Review the new total').waitFor();

      const review = (await tab.button('Review the new total').boundingBox())!;

      expect(review.y).toBeGreaterThan(box.y + box.height);
    },
  );

  it.each(['', 'line\n'.repeat(39)])(
    'shows the outcome of an unconfirmed order on a phone’s screen (note %#)',
    async (note) => {
      await open('phone');
      await tab.card('bicycle').scrollIntoViewIfNeeded();
      const stock = await stockOf(sut, 'bicycle');
      await tab.addNote('bicycle', note);
      await tab.orderAndLose('bicycle', 'request');
      await tab.page.getByRole('button', { name: 'Orders 1 unconfirmed' }).tap();
      await tab.placeIfMissing.press('Enter');
      await tab.dialog.waitFor();
      expect(await isOnScreen(tab.dialog.getByText('bicycle', { exact: true }))).toBe(true);

      await tab.confirm();

      await tab.outcome('is placed: 1 × bicycle');
      expect(await isOnScreen(tab.dialog.getByRole('status'))).toBe(true);
      expect([await stockOf(sut, 'bicycle'), await tab.page.evaluate('document.documentElement.scrollWidth')]).toEqual([
        stock - 1,
        360,
      ]);
    },
  );

  it.each<[string, (shop: ShopTab) => Promise<void>]>([
    ['typing', (shop) => shop.page.getByLabel('Quantity of tux').fill('2')],
    ['the stepper', (shop) => shop.page.getByLabel('One tux more').click()],
  ])('does not open for an invalid quantity, whose error ends with a correction by %s', async (_way, correct) => {
    await open('desktop');
    const quantity = tab.page.getByLabel('Quantity of tux');
    const error = async (): Promise<unknown[]> => [
      await tab.card('tux').getByText('Choose a whole number').count(),
      await quantity.getAttribute('aria-invalid'),
    ];
    await quantity.fill('0');
    await quantity.press('Enter');
    await quantity.fill('1.5');
    expect([await error(), await tab.dialog.count()]).toEqual([[1, 'true'], 0]);

    await correct(tab);

    expect(await error()).toEqual([0, null]);
  });
});
