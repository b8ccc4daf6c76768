import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { pointerAt } from '../pointer.js';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';

/** The timeout is long enough that only a broken store triggers it, not a slow machine. */
const timeoutMs = 60_000;

(hasBrowser ? describe : describe.skip)('the /lab dashboard in a browser', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let page: Page;
  const failures: string[] = [];
  beforeAll(async () => {
    sut = await startStoreUnderTest({ faults: true });
    browser = await launchBrowser();
    page = await openPage();
    page.on('pageerror', (error) => failures.push(error.message));
    page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) failures.push(message.text());
    });
    await page.goto(`${sut.store.url}/lab`);
    // Open the URL with the token in a tab that already shows the page, as the page instructs users to.
    await page.goto(sut.store.pageUrls[0] as string);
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
  const replica = (id: string) => page.locator(`#replicas [data-member="${id}"]`);
  const happened = (text: string | RegExp) => page.getByRole('log').getByText(text).first().waitFor();

  const buy = async (name: string, quantity: number): Promise<void> => {
    const key = `lab-page-${name}`;
    expect(await sut.shop.placeOrder({ name, quantity, key, deadlineMs: timeoutMs })).toMatchObject({
      kind: 'placed',
    });
  };

  const slot = (toy: string) => page.getByRole('button', { name: new RegExp(`^${toy}, version`) });
  /** Requests the toy until it is cached. A stall of the test machine can expire the lease, which suspends caching. */
  const hold = (toy: string): Promise<void> =>
    until(`${toy} is cached`, async () => {
      await fetch(`${sut.store.url}/products/${toy}`);
      return (await slot(toy).count()) > 0;
    });

  it('kills the leader on a click, then shows it as down, shows a new leader, and shows it rejoin after a restart', async () => {
    await page.getByText(/^order-\d leads in term \d+$/).waitFor();
    // Read the leader's name from its card, not from the status text: the leader may change between two reads.
    const card = page.locator('#replicas [data-member]').filter({ has: page.getByText('leader', { exact: true }) });
    const leader = (await card.getAttribute('data-member')) ?? '';

    await page.getByRole('button', { name: `Kill ${leader}` }).click();

    await replica(leader).getByText('down', { exact: true }).waitFor();
    await happened(`${leader} is down: it refuses connections.`);
    const another = new RegExp(`^(?!${leader} )order-\\d leads in term`);
    await page.locator('#leader').filter({ hasText: another }).waitFor();
    await buy('fox', 1);

    // The pressed button is gone, so its card has the keyboard focus.
    await page.getByRole('button', { name: `Start ${leader}` }).waitFor();
    await page.keyboard.press('Tab');
    expect(await page.evaluate('document.activeElement.ariaLabel')).toBe(`Start ${leader}`);
    await page.keyboard.press('Enter');

    await happened(new RegExp(`^${leader} is back`));
    await replica(leader)
      .locator('.badge', { hasText: /^(follower|leader)$/ })
      .waitFor();
  }, 300_000);

  it('removes the access token from the URL, and shows the kill and pause buttons only to a visitor with the token', async () => {
    expect(page.url()).toBe(`${sut.store.url}/lab`);
    await page.reload();
    await page.getByRole('button', { name: 'Pause order-1' }).waitFor();
    // The suggested command must name this data directory, or it would act on the store in the default one.
    await page.getByTitle(`npm run lab -- kill --data-dir ${sut.dataDir} leader`).waitFor();

    const visitor = await openPage();
    await visitor.goto(`${sut.store.url}/lab`);
    await visitor.locator('#replicas [data-member="order-1"]').waitFor();

    expect(await visitor.getByRole('button', { name: /(Kill|Pause|Start|Resume)/ }).count()).toBe(0);
    await visitor.close();
  }, 120_000);

  it('ignores the second click of a double click, although another button has replaced the first', async () => {
    await page.getByRole('button', { name: 'Pause order-2' }).click();
    const resume = page.getByRole('button', { name: 'Resume order-2' });
    const click = await pointerAt(resume);

    await click({ atMs: 0, clickCount: 2 });

    await replica('order-2').getByText('no response', { exact: true }).waitFor();
    expect(await resume.isEnabled()).toBe(true);
    await click({ atMs: 600 });
    await replica('order-2')
      .locator('.badge', { hasText: /^(follower|leader)$/ })
      .waitFor();
  }, 300_000);

  it('pauses a replica, shows it as unresponsive, and resumes it', async () => {
    await page.getByRole('button', { name: 'Pause order-1' }).click();
    await replica('order-1').getByText('no response', { exact: true }).waitFor();
    await happened(/^order-1 does not respond/);

    await page.getByRole('button', { name: 'Resume order-1' }).click();

    await happened(/^order-1 is back/);
  }, 300_000);

  it('explains a cache miss and then a cache hit for a toy, and shows that a sale invalidates the entry', async () => {
    await page.locator('#toy option', { hasText: 'whale' }).waitFor({ state: 'attached' });
    await page.getByLabel('Toy', { exact: true }).selectOption('whale');
    await page.getByText(/A request would be a miss\. Nothing is cached/).waitFor();

    await page.getByRole('button', { name: 'Request it' }).click();
    await page.getByText(/100 × whale\. Cache-Status: frontend; fwd=/).waitFor();
    await until('a request would be a hit', async () => {
      await hold('whale');
      return (await page.getByText(/A request would be a hit\./).count()) > 0;
    });
    await until('its slot is marked', async () => {
      await hold('whale');
      return (await page.getByRole('button', { name: /^whale, version/, pressed: true }).count()) > 0;
    });

    await buy('whale', 2);

    await page.getByText(/"products\/whale" was invalidated up to version/).waitFor();
    await page.getByRole('button', { name: 'Request it' }).click();
    await page.getByText(/98 × whale\./).waitFor();
  }, 300_000);

  it('keeps the keyboard focus on a cache entry while other entries are reordered', async () => {
    let focused: string | undefined;
    // If the test machine stalls, the cache may lose its lease and all its entries. In that case, try again.
    await until('tux is requested again and moves to the end', async () => {
      for (const toy of ['lego', 'tux', 'whale', 'dolphin']) await hold(toy);
      try {
        await slot('lego').focus({ timeout: 5_000 });
        await fetch(`${sut.store.url}/products/tux`);
        await page.locator('#slots button').last().filter({ hasText: 'tux' }).waitFor({ timeout: 5_000 });
        // `waitForFunction` cannot be used, because the page's Content Security Policy blocks every poll after the
        // first.
        focused = await page.evaluate('String(document.activeElement.ariaLabel)');
        return (await slot('lego').count()) > 0;
      } catch {
        return false;
      }
    });

    expect(focused).toMatch(/^lego, version/);
  }, 300_000);

  it('keeps its buttons and shortcuts working after a link with a different access token is opened', async () => {
    await page.goto(`${sut.store.url}/lab#lab=1,${'a'.repeat(32)}`);
    await page.getByRole('button', { name: 'Pause order-1' }).waitFor();

    await page.getByRole('button', { name: 'Pause the leader' }).waitFor();
    await page.keyboard.press('p');
    await happened(/^You: Pause the leader: order-\d\.$/);
    await page.keyboard.press('m');
    await happened('You: Repair everything.');
    await until('all services are running', () =>
      Promise.resolve(sut.store.services.every(({ state }) => state === 'running')),
    );
  }, 120_000);

  it('shows that the cache is bypassed while the catalog is down, and reports when the catalog is back', async () => {
    await sut.store.kill('catalog');
    await page.locator('#catalog').getByText('down', { exact: true }).waitFor();
    await happened(/^The cache has lost its lease/);
    await page.getByText('No lease: every request goes to the catalog').waitFor();

    await sut.store.start('catalog');

    await happened(/^The catalog restarted or failed over \(epoch \d+\)/);
    await happened('The cache has a lease again.');
  }, 300_000);

  it('runs the guided tour by keyboard alone, and shows the result of each step that the store performs', async () => {
    const focused = () => page.evaluate('document.activeElement.textContent') as Promise<string>;
    const tourStep = page.locator('#tour-steps > li');
    /** Runs the focused step of the guided tour, asserts that the step passed, and resolves to its result text. */
    const take = async (title: string): Promise<string> => {
      expect(await focused()).toBe(title);
      await page.keyboard.press('Enter');
      const step = tourStep.filter({ has: page.getByRole('button', { name: title, exact: true }) });
      await step.and(page.locator('[data-step="kept"], [data-step="broken"]')).waitFor();
      const found = await step.locator('.tour-found').innerText();
      expect([await step.getAttribute('data-step'), found]).toEqual(['kept', found]);
      return found;
    };
    const marked = (kind: string, text: RegExp) =>
      page.locator(`.marks span[data-mark="${kind}"]`, { hasText: text }).first().waitFor();
    await tourStep.first().waitFor({ state: 'attached' });
    await page.locator('#trace summary').press('Enter');
    await page.keyboard.press('s');
    await page.locator('#traffic-check', { hasText: /checked [1-9]/ }).waitFor();
    await page.keyboard.press('t');

    const [, number] = /^You placed order (\d+): one tux\.$/.exec(await take('Buy a toy')) ?? [];
    expect(await (await fetch(`${sut.store.url}/orders/${number}`)).json()).toMatchObject({
      data: { name: 'tux', quantity: 1 },
    });

    // Once orders resume, the kill's label on the timeline also shows for how long no order was acknowledged.
    const notch = marked('kill', /^order-\d killed( \d+\.\d\d s)?$/);
    const [killed = ''] = /^order-\d/.exec(await take('Kill the leader while shoppers buy')) ?? [];
    await Promise.all([notch, marked('election', /^order-\d leads$/)]);
    await replica(killed).getByText('down', { exact: true }).waitFor();
    await page.getByLabel('Speed').press('End');
    await page.getByText(/order-\d to order-\d: “RequestVote: requests a vote for term \d+”/).waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('t');

    await take('Restart the killed replica');
    await replica(killed)
      .locator('.badge', { hasText: /^(follower|leader)$/ })
      .waitFor();

    const gap = marked('cut', /^order-\d partitioned( \d+\.\d\d s)?$/);
    expect(await take('Partition the leader instead')).toMatch(
      /^order-\d was partitioned\. No order was acknowledged for \d+\.\d\d s/,
    );
    await gap;
    expect(sut.store.cuts).toEqual([]);

    expect(await take('Cause a cache miss')).toMatch(/^tux was a hit\. Order \d+ sold one/);
    const { headers } = await fetch(`${sut.store.url}/products/tux`);
    expect(headers.get('cache-status')).toContain('fwd=');

    expect(await take('Verify everything')).toMatch(/ orders are the same on 3 replicas, and the stock is right\./);
    await page.getByText(/^0 lost, 0 duplicated, checked [\d,]+, on every running replica$/).waitFor();
    const { totals, check } = sut.store.traffic.view();
    expect(check).toMatchObject({ ok: true, checked: totals.orders });
    expect(totals.orders).toBeGreaterThan(0);
    expect(failures).toEqual([]);
  }, 300_000);
});
