import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { Balancer } from './balancer.js';
import { hasBrowser, launchBrowser } from './browser.js';
import { pointerAt } from './pointer.js';
import { ShopTab } from './shop-tab.js';
import { startStoreUnderTest, type StoreUnderTest, until } from './store-under-test.js';

/** The timeout is long enough that only a broken store triggers it, not a slow machine. */
const timeoutMs = 60_000;

(hasBrowser ? describe : describe.skip)('the web pages in a browser', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ faults: true, env: { CURRENCY: 'EUR' } });
    browser = await launchBrowser();
  }, 240_000);
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  }, 60_000);

  const openPage = async (): Promise<Page> => {
    const page = await browser.newPage();
    page.setDefaultTimeout(timeoutMs);
    return page;
  };

  it('the shop sells a toy, shows the order number and the new stock, and finds the order again', async () => {
    const page = await openPage();
    const failures: string[] = [];
    page.on('pageerror', (error) => failures.push(error.message));
    await page.goto(sut.store.url);
    const toy = page.getByRole('listitem').filter({ hasText: 'tux' });
    await toy.getByText('100').first().waitFor();

    await toy.getByRole('spinbutton').fill('2');
    await toy.getByText('€25.99').waitFor();
    const note = toy.getByLabel('Note (optional)');
    const addNote = toy.getByRole('button', { name: 'Add a note' });
    const shownParts = (): Promise<boolean[]> => Promise.all([addNote, note].map((part) => part.isVisible()));
    expect(await shownParts()).toEqual([true, false]);
    await addNote.press('Enter');
    // The button that reveals the order's note field disappears, so the shopper cannot hide a note before sending it.
    expect(await shownParts()).toEqual([false, true]);
    await page.keyboard.type('<b>for Ada</b>');
    await note.press('Enter');
    await note.pressSequentially('Bo');
    expect(await toy.innerText()).not.toContain('Anyone can read');
    await toy.getByRole('button', { name: /buy/i }).click();
    const shop = new ShopTab(page);
    expect(await shop.confirmation()).toEqual({
      Toy: 'tux',
      Quantity: '2',
      Note: '<b>for Ada</b>\nBo',
      Total: '€51.98',
    });
    expect(shop.sent).toEqual([]);

    await shop.confirm();

    await shop.outcome('Order 0 is placed: 2 × tux for €51.98.');
    await shop.closeDialog();
    await toy.getByText('98').first().waitFor();
    expect([await shownParts(), await note.inputValue()]).toEqual([[true, false], '']);
    await page.locator('#orders').getByText('2 × tux for €51.98').waitFor();
    await page.getByLabel('Order number').fill('0');
    await page.getByRole('button', { name: 'Look up' }).click();
    await page.getByText('Order 0: 2 × tux for €51.98.').waitFor();
    // Unlike `textContent`, `innerText` has only the line breaks that are rendered.
    expect(await page.locator('#orders').innerText()).toContain('“<b>for Ada</b>\nBo”');
    expect(failures).toEqual([]);
    await page.close();
  }, 300_000);

  it('the shop places one order for a double click, and marks it as lost when its number is issued again', async () => {
    const page = await openPage();
    let sentCount = 0;
    await page.route('**/orders', (route) => (sentCount++, route.fulfill({ json: { data: { order_number: 7 } } })));
    await page.route('**/orders/7', (route) => route.fulfill({ json: { data: { name: 'fox', quantity: 1 } } }));
    await page.goto(sut.store.url);
    const shop = new ShopTab(page);
    const orders = page.locator('#orders li');
    await shop.buy('fox').press('Enter');
    await shop.placeOrder.and(page.locator(':enabled')).waitFor();
    const click = await pointerAt(shop.placeOrder);

    await click({ atMs: 0 });
    await click({ atMs: 120, clickCount: 2 });
    await shop.outcome('is placed:');
    expect(sentCount).toBe(1);
    await shop.closeDialog();
    await shop.purchase('fox');
    await page.reload();

    await orders.nth(1).waitFor();
    expect((await orders.allInnerTexts()).map((text) => text.includes('Lost'))).toEqual([false, true]);
    await page.setViewportSize({ width: 360, height: 640 });
    expect(await page.locator('#orders-toggle').innerText()).toMatch(/^Orders\s+1 lost$/);
    expect(await page.locator('#orders').isVisible()).toBe(false);
    await page.close();
  }, 120_000);

  it('the shop lines up the Buy buttons of a row when a name wraps, also after a resize and a search', async () => {
    const page = await openPage();
    const names = [
      'ox',
      'Hand-painted stacking rainbow of solid beech wood for toddlers',
      'box',
      'Wooden fox on four red wheels',
    ];
    const data = names.map((name) => ({ name, price: 5, quantity: 9 }));
    await page.route('**/products?page=*', (route) => route.fulfill({ json: { data } }));
    const aligned = (count: number): Promise<void> =>
      until('the buttons line up', () =>
        page.evaluate<boolean>(`(() => {
          const top = (element) => element.getBoundingClientRect().top;
          const buttons = [...document.querySelectorAll('.buy')];
          return buttons.length === ${count} && buttons.every((a) => buttons.every((b) =>
            top(a.closest('.toy')) !== top(b.closest('.toy')) || Math.abs(top(a) - top(b)) < 1));
        })()`),
      );

    await page.goto(sut.store.url);
    await aligned(4);
    await page.setViewportSize({ width: 600, height: 900 });
    await aligned(4);
    await page.locator('#search').fill('ox');
    await aligned(3);
    await page.close();
  }, 120_000);

  it('a long name has the width of its card, and does not widen the /lab dashboard on a phone', async () => {
    const name = 'Hand-painted stacking rainbow of solid beech wood for toddlers';
    const page = await openPage();
    await page.route('**/products*', (route) =>
      route.fulfill({ json: { data: [{ name, price: 1234.5, quantity: 9 }] } }),
    );
    const widthOf = async (selector: string) => (await page.locator(selector).boundingBox())?.width;

    await page.goto(sut.store.url);
    expect(await widthOf('.toy-name')).toBe(await widthOf('.toy-facts'));
    await page.setViewportSize({ width: 390, height: 844 });
    await page.goto(sut.store.pageUrls[0] as string);
    await page.locator('#toy option', { hasText: name }).waitFor({ state: 'attached' });

    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
    await page.close();
  }, 120_000);

  it('the shop says that a search has found nothing, and offers to clear it', async () => {
    const page = await openPage();
    await page.goto(sut.store.url);
    const message = page.locator('#no-matches');

    await page.locator('#search').fill('<b>yeti');
    await message.waitFor();
    expect(await message.innerText()).toContain('“<b>yeti”');
    await page.getByRole('button', { name: 'Clear the search' }).click();

    await page.locator('[data-name="fox"]').waitFor();
    expect([await message.isVisible(), await page.locator('#search').inputValue()]).toEqual([false, '']);
    await page.close();
  }, 120_000);

  it('the shop confirms and sends a checked box without a value as true, and other added inputs as text', async () => {
    const page = await openPage();
    await page.route('**/orders', (route) => route.fulfill({ json: { data: { order_number: 7 } } }));
    await page.goto(sut.store.url);
    const buy = page.locator('[data-name="fox"] .buy');
    await buy.waitFor();
    const inputs = `<input type="checkbox" name="gift" checked><input type="checkbox" name="unchecked">
      <input type="checkbox" name="colour" value="on" checked><input type="radio" name="size" checked>
      <input type="checkbox" name="disabled" checked disabled><input type="number" name="age" value="3"><input name="empty">`;
    await page.evaluate(
      `document.querySelector('[data-name="fox"] form').insertAdjacentHTML('afterbegin', ${JSON.stringify(inputs)})`,
    );

    const shop = new ShopTab(page);
    await buy.click();
    expect(await shop.confirmation()).toMatchObject({ Gift: 'Yes', Colour: 'on', Size: 'on', Age: '3' });
    const [request] = await Promise.all([page.waitForRequest('**/orders'), shop.confirm()]);

    expect(request.postDataJSON()).toEqual({
      name: 'fox',
      quantity: 1,
      gift: true,
      colour: 'on',
      size: 'on',
      age: '3',
    });
    await page.close();
  }, 120_000);

  it('the /lab dashboard gives no term the red of an error', async () => {
    const page = await openPage();
    await page.goto(sut.store.pageUrls[0] as string);

    const colours = await page.evaluate<number[][]>(`[0, 1, 2, 3, 4].map((tone) => {
      const row = document.body.appendChild(document.createElement('div'));
      row.className = 'entries';
      const entry = row.appendChild(document.createElement('i'));
      entry.dataset.tone = tone;
      return getComputedStyle(entry).backgroundColor.match(/\\d+/g).map(Number);
    })`);

    expect(new Set(colours.map(String)).size).toBe(5);
    expect(colours.filter(([red = 0, green = 0, blue = 0]) => red > 2 * Math.max(green, blue))).toEqual([]);
    await page.close();
  }, 120_000);

  it('the shop shows a toy name in its original letter case', async () => {
    const page = await openPage();
    await page.route('**/products?page=*', (route) =>
      route.fulfill({ json: { data: [{ name: 'iRobot', price: 5, quantity: 9 }] } }),
    );

    await page.goto(sut.store.url);

    expect(await page.locator('.block-letter').textContent()).toBe('i');
    expect(await page.locator('.toy-name').innerText()).toBe('iRobot');
    // Check the computed style too, because `innerText` would not show a `text-transform` on `::first-letter`.
    const transform = `getComputedStyle(document.querySelector('.toy-name'), '::first-letter').textTransform`;
    expect(await page.evaluate(transform)).toBe('none');
    await page.close();
  }, 120_000);

  it('the /lab dashboard shows its guided tour until the visitor closes it, and starts no tour step by itself', async () => {
    const page = await openPage();
    const firstStep = page.getByRole('button', { name: 'Buy a toy' });
    await page.goto(sut.store.pageUrls[0] as string);
    await firstStep.waitFor();
    await page.keyboard.press('Enter');
    expect(await page.locator('#tour-steps [data-step]:not([data-step="next"])').count()).toBe(0);

    await page.locator('#tour summary').click();
    await until('the choice is stored', () => page.evaluate<boolean>('localStorage.length > 0'));
    await page.reload();

    await page.locator('#tour-steps li').first().waitFor({ state: 'attached' });
    expect(await firstStep.isVisible()).toBe(false);
    await page.close();
  }, 120_000);

  it('the /lab dashboard shows the tour, the replicas and the fault buttons on a phone that blocks localStorage', async () => {
    const page = await openPage();
    const failures: string[] = [];
    page.on('pageerror', (error) => failures.push(error.message));
    await page.setViewportSize({ width: 360, height: 740 });
    await page.addInitScript(
      `Object.defineProperty(window, 'localStorage', { get() { throw new Error('blocked'); } })`,
    );

    await page.goto(sut.store.pageUrls[0] as string);

    await page.getByRole('button', { name: 'Buy a toy' }).waitFor();
    for (const label of ['Log length', 'Last entries'])
      await page.locator('#replicas [data-member="order-1"]').getByText(label).waitFor();
    await page.getByText('A version is the catalog’s term and a position in its log.').waitFor();
    await page.locator('#cache-figures').getByText('loads not cached').waitFor();
    const headingsFromTop = await page.evaluate<string[]>(`[...document.querySelectorAll('h1, h2, summary')]
      .sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top)
      .map((heading) => heading.textContent)`);
    expect(headingsFromTop.slice(0, 3)).toEqual(['T Guided tour, in six steps', 'Order replicas', 'Break something']);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    await page.locator('#tour summary').click();
    await page.getByRole('button', { name: 'Buy a toy' }).waitFor({ state: 'hidden' });
    expect(failures).toEqual([]);
    await page.close();
  }, 120_000);

  it('the shop, the /lab dashboard and the API documentation work under a path prefix behind a proxy', async () => {
    const proxy = await Balancer.start([sut.store.url], { path: '/toys' });
    const page = await openPage();
    const elsewhere: string[] = [];
    page.on('request', (request) => {
      if (!request.url().startsWith(`${proxy.url}/`)) elsewhere.push(request.url());
    });
    try {
      await until('the proxy has found the frontend', () => Promise.resolve(proxy.up().length === 1));

      await page.goto(`${proxy.url}/`);
      await page.getByRole('listitem').filter({ hasText: 'tux' }).getByRole('spinbutton').waitFor();
      await page.getByRole('link', { name: 'Lab' }).click();
      await page.locator('#replicas [data-member="order-3"]').waitFor();
      await page.getByRole('link', { name: 'API' }).click();
      await page.getByText('/products/{name}').waitFor();

      expect(await page.locator('#servers').inputValue()).toBe('/toys/');
      expect(elsewhere).toEqual([]);
    } finally {
      await page.close();
      await proxy.stop();
    }
  }, 300_000);

  it('the shop shows thousands of toys, and renders forms only for those near the viewport', async () => {
    const page = await openPage();
    await page.route('**/products?page=*', async (route) => {
      const number = Number(new URL(route.request().url()).searchParams.get('page'));
      const data = Array.from({ length: 1_000 }, (_, at) => ({
        name: `toy ${(number - 1) * 1_000 + at}`,
        price: 5,
        quantity: 9,
      }));
      await route.fulfill({ json: { data }, headers: number < 3 ? { link: '</products?page=2>; rel="next"' } : {} });
    });
    await page.goto(sut.store.url);
    for (let shown = 1_000; shown < 3_000; shown += 1_000) {
      await page.locator('#toy-count', { hasText: `the first ${shown} toys` }).waitFor();
      await page.locator('#more-toys').click();
    }
    await page.locator('#toy-count', { hasText: /^3000 toys$/ }).waitFor();

    await page.locator('.toy:last-child').scrollIntoViewIfNeeded();
    await page.getByRole('button', { name: 'Buy toy 2999' }).waitFor();

    expect(await page.locator('form.toy-form').count()).toBeLessThan(200);
    await page.close();
  }, 120_000);

  it('the shop shows no loading placeholders when the catalog is empty', async () => {
    const page = await openPage();
    await page.route('**/products?page=*', (route) => route.fulfill({ json: { data: [] } }));

    await page.goto(sut.store.url);

    await page.locator('#toy-count', { hasText: /^0 toys$/ }).waitFor();
    expect(await page.locator('.ghost').count()).toBe(0);
    await page.close();
  }, 120_000);

  it('the shop and the /lab dashboard have no animations when the user prefers reduced motion', async () => {
    const page = await openPage();
    // Never respond, so that the animated loading placeholders stay visible.
    await page.route('**/products?page=*', () => undefined);
    const moving = `[...document.querySelectorAll('*')].filter((element) => {
      const { animationName, transitionDuration } = getComputedStyle(element);
      return animationName !== 'none' || !/^0s(, 0s)*$/.test(transitionDuration);
    }).length`;

    for (const [path, something] of [
      ['', '.ghost'],
      ['/lab', '.log-written'],
    ] as const) {
      await page.emulateMedia({ reducedMotion: 'no-preference' });
      await page.goto(`${sut.store.url}${path}`);
      await page.locator(something).first().waitFor({ state: 'attached' });
      expect(await page.evaluate(moving)).toBeGreaterThan(0);

      await page.emulateMedia({ reducedMotion: 'reduce' });

      expect(await page.evaluate(moving)).toBe(0);
    }
    await page.close();
  }, 120_000);
});
