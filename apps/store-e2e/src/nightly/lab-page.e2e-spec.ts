import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { type LocalStore, startStore } from '@toystore/lab';
import { coloursOf } from '../colours.js';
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

  const stepOf = (title: string) =>
    page.locator('#tour-steps > li').filter({ has: page.getByRole('button', { name: title, exact: true }) });
  /** Clicks a step of the guided tour, and resolves to its state and its result text. */
  const clickStep = async (title: string): Promise<string> => {
    const step = stepOf(title);
    await step.getByRole('button').click();
    await step.and(page.locator(':not([data-step="begun"])')).waitFor({ timeout: 3 * timeoutMs });
    return `${await step.getAttribute('data-step')}: ${await step.locator('.tour-found').innerText()}`;
  };
  const verdict = async (): Promise<string> => {
    await page.getByText('The shoppers have stopped.').waitFor();
    const line = page.locator('#traffic-check');
    return `${await line.getAttribute('data-verdict')}: ${await line.innerText()}`;
  };
  const untilMoreOrders = async (count: number): Promise<void> => {
    const orders = () => sut.store.traffic.view().totals.orders;
    const goal = orders() + count;
    await until('the shoppers have placed more orders', () => Promise.resolve(orders() >= goal));
  };
  const startShoppers = async (): Promise<void> => {
    await page.getByRole('button', { name: 'Start shoppers' }).click();
    await page.getByRole('button', { name: 'Stop shoppers' }).waitFor();
    await untilMoreOrders(10);
  };
  const stopShoppers = () => page.getByRole('button', { name: 'Stop shoppers' }).click();
  const replicaNames = ['order-1', 'order-2', 'order-3'];
  const follower = async (): Promise<string> => {
    const { leader } = await sut.store.status();
    return replicaNames.find((name) => name !== leader) as string;
  };
  const isRed = async (selector: string): Promise<boolean> => {
    await page.evaluate(`document.body.insertAdjacentHTML('beforeend', '<i class="red" data-tone="bad" hidden></i>')`);
    const [[colour], [red]] = await Promise.all([coloursOf(page, selector, 'color'), coloursOf(page, '.red', 'color')]);
    return String(colour) === String(red);
  };

  it.each([
    ['the leader is partitioned', () => sut.store.cut('leader', 'replicas').then(() => untilMoreOrders(10))],
    [
      'only a replica that lacks the newest orders is running',
      async () => {
        const survivor = await follower();
        await sut.store.cut(survivor, 'replicas');
        await untilMoreOrders(14);
        for (const name of replicaNames) if (name !== survivor) await sut.store.kill(name);
      },
    ],
  ])(
    'shows no violation if the shoppers stop while %s, and verifies their orders after a repair',
    async (_case, injectFault) => {
      await startShoppers();
      await injectFault();

      await stopShoppers();

      expect(await verdict()).toMatch(/^unfinished: The final check could not finish\./);
      expect(await isRed('#traffic-check')).toBe(false);

      const { orders } = sut.store.traffic.view().totals;
      expect(await clickStep('Verify everything')).toMatch(/^kept: \d+ orders are the same on 3 replicas/);
      await page
        .getByText(`0 lost, 0 duplicated, checked ${orders.toLocaleString('en')}, on every running replica`)
        .waitFor();
    },
    300_000,
  );

  it.each([
    'Buy a toy',
    'Kill the leader while shoppers buy',
    'Restart the killed replica',
    'Partition the leader instead',
    'Cause a cache miss',
    'Verify everything',
  ])(
    'repairs a dead follower, a partition and an armed fault before the step “%s”',
    async (title) => {
      await sut.store.mend();
      await sut.store.waitUntilReady({ limitMs: timeoutMs });
      await sut.store.fault('catalog', { kind: 'disk-full', bytes: 0 });
      const victim = await follower();
      await sut.store.cut('leader', 'replicas');
      await sut.store.kill(victim);

      expect(await clickStep(title)).toMatch(/^kept: /);
    },
    300_000,
  );

  it('shows the settings of the running shoppers after a reload, and reports that a restarted replica has caught up', async () => {
    const settings = () => Promise.all(['#per-second', '#order-share'].map((id) => page.inputValue(id)));
    await page.selectOption('#per-second', '100');
    await page.selectOption('#order-share', '0.2');
    await startShoppers();

    await page.reload();

    await page.getByRole('button', { name: 'Stop shoppers' }).waitFor();
    expect(await settings()).toEqual(['100', '0.2']);

    const victim = await follower();
    await page.getByRole('button', { name: `Kill ${victim}` }).click();
    await happened(`${victim} is down`);
    await untilMoreOrders(20);
    await page.getByRole('button', { name: `Start ${victim}` }).click();
    await happened(new RegExp(`^${victim} has caught up to entry \\d+\\.$`));
    await stopShoppers();
    expect(await verdict()).toMatch(/^good: 0 lost/);
  }, 300_000);

  it('shows a violation in red, in the tour and below the chart', async () => {
    // The store loses no order, so the check receives one that the store has never acknowledged.
    const invented = { number: 1_000_000, name: 'tux', quantity: 1, source: 'the test' };
    const verify = sut.store.verify.bind(sut.store);
    const spy = jest
      .spyOn(sut.store, 'verify')
      .mockImplementation((options) => verify({ ...options, acknowledged: [invented] }));

    const found = await clickStep('Verify everything').finally(() => spy.mockRestore());

    expect(found).toMatch(/^broken: Order 1000000 was acknowledged as 1 tux \(the test\), but it does not exist\./);
    await page.getByText(/^1 lost, 0 duplicated/).waitFor();
    expect(await isRed('#traffic-check')).toBe(true);
    expect(await isRed('[data-step="broken"] .tour-found')).toBe(true);
  }, 300_000);

  it('names the replica that a step cannot restart, and does not show that in red', async () => {
    const { name, spec } = sut.store.services.find(({ name }) => name === 'order-1') as LocalStore['services'][number];
    await sut.store.kill(name);
    const squatter = createServer((socket) => socket.destroy()).listen(Number(new URL(spec.url).port), '127.0.0.1');
    await once(squatter, 'listening');

    const found = await clickStep('Buy a toy').finally(() => squatter.close());

    expect(found).toMatch(/^unfinished: This step could not finish\. order-1 ended while it was starting/);
    expect(await isRed('[data-step="unfinished"] .tour-found')).toBe(false);
  }, 300_000);

  // This test is the last one, because it stops the lab of the others.
  it('asks for the new address after the lab was restarted, shows nothing from the old lab, and works again there', async () => {
    const notice = page.getByRole('alert').filter({ hasText: 'open the new address' });
    const controls = page.getByRole('button', { name: /^(Kill|Pause|Resume|Start|Stop)|shoppers|Repair/ });
    const expectReadOnly = async (): Promise<void> => {
      await page.getByText(/^Live, as/).waitFor();
      await notice.waitFor();
      expect(await controls.count()).toBe(0);
      expect(await page.locator(':is(#traffic, #frontends, #cuts, #tour, .entries):visible').count()).toBe(0);
    };
    expect(await notice.count()).toBe(0);
    await sut.store.stop();
    await page.getByText('This frontend does not respond; retrying').waitFor();
    const store = await startStore({ dataDir: sut.dataDir, port: Number(new URL(sut.store.url).port), faults: true });

    try {
      await expectReadOnly();
      await page.reload();
      await expectReadOnly();

      await page.goto(store.pageUrls[0] as string);
      await page.getByRole('button', { name: 'Pause order-1' }).click();
      await happened(/^You: order-1 .* was paused/);
      expect(await notice.count()).toBe(0);
      expect(failures).toEqual([]);
    } finally {
      await store.stopNow();
    }
  }, 300_000);
});

(hasBrowser ? describe : describe.skip)('the /lab dashboard of a store with two frontends', () => {
  let sut: StoreUnderTest;
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ faults: true, frontends: 2, stock: 1_000_000 });
    browser = await launchBrowser();
    page = await browser.newPage();
    page.setDefaultTimeout(timeoutMs);
    await page.goto(sut.store.pageUrls[0] as string);
  }, 240_000);
  afterEach(async () => {
    jest.restoreAllMocks();
    await sut.store.mend();
    await sut.store.waitUntilReady({ limitMs: timeoutMs });
    await sut.store.traffic.stop();
  }, 240_000);
  afterAll(async () => {
    await browser?.close();
    await sut?.stop();
  }, 60_000);

  const press = (name: string) => page.getByRole('button', { name }).click();
  const figure = async (name: string): Promise<number> =>
    Number.parseFloat(await page.locator('#traffic-figures > *', { hasText: name }).locator('dd').innerText());
  const untilServed = async (count: number): Promise<void> => {
    const { orders, reads } = sut.store.traffic.view().totals;
    await until('orders and reads are served', () => {
      const { totals } = sut.store.traffic.view();
      return Promise.resolve(totals.orders >= orders + count && totals.reads >= reads + count);
    });
  };
  const startShoppers = async (): Promise<void> => {
    await press('Start shoppers');
    await page.getByRole('button', { name: 'Stop shoppers' }).waitFor();
    await untilServed(10);
  };

  it('passes the cache step if another reader loads the toy right after the sale', async () => {
    const explain = sut.store.explain.bind(sut.store);
    jest.spyOn(sut.store, 'explain').mockImplementation(async (toy) => {
      for (const url of sut.store.urls) await (await fetch(`${url}/products/${toy}`)).text();
      return explain(toy);
    });

    await press('Cause a cache miss');

    const step = page.locator(
      '#tour-steps > li:is([data-step="kept"], [data-step="broken"], [data-step="unfinished"])',
    );
    expect(await step.locator('.tour-found').innerText()).toMatch(/^tux was a hit\. Order \d+ sold one/);
    expect(await step.getAttribute('data-step')).toBe('kept');
  }, 300_000);

  it.each([
    ['kill', 'frontend'],
    ['pause', 'frontend-2'],
  ] as const)(
    'keeps serving the reads and orders of the shoppers after a %s of %s',
    async (fault, name) => {
      await startShoppers();

      await sut.store[fault](name);

      await untilServed(60);
      await until('the page shows reads', async () => (await figure('product reads/s')) > 0);
      await sut.store.mend();
      const { totals, check } = await sut.store.traffic.stop();
      expect(check).toMatchObject({ ok: true, checked: totals.orders });
    },
    300_000,
  );

  it('disarms “Kill it before it responds” with “Repair everything”', async () => {
    const isArmed = async () => (await sut.store.condition()).services.some(({ armed }) => armed !== undefined);
    await press('Kill it before it responds');
    await until('the fault is armed', isArmed);

    await press('Repair everything');

    await page.getByRole('log').getByText('You: Repair everything.').waitFor();
    expect(await isArmed()).toBe(false);
    const order = { name: 'tux', quantity: 1, key: 'after-repair', deadlineMs: timeoutMs };
    expect(await sut.shop.placeOrder(order)).toMatchObject({ kind: 'placed' });
    expect(sut.exits).toEqual([]);
  }, 300_000);

  it('keeps an open outage as the longest order gap when the shoppers stop, and adds nothing afterwards', async () => {
    await startShoppers();
    const goal = (await figure('longest order gap')) + 3;
    await sut.store.pause('catalog');
    await until('the outage is the longest gap', async () => (await figure('longest order gap')) >= goal);

    await press('Stop shoppers');

    await page.getByText('The shoppers are stopping').waitFor();
    const gap = await figure('longest order gap');
    expect(gap).toBeGreaterThanOrEqual(goal);
    await sut.store.mend();
    await page.getByText('The shoppers have stopped.').waitFor();
    expect(await figure('longest order gap')).toBe(gap);
  }, 300_000);

  it('keeps the trace of an election on the chart after its messages are 30 seconds old', async () => {
    const votes = page.getByText(/RequestVote: requests a vote/).and(page.locator('#trace-votes'));
    await page.locator('#trace summary').click();
    await page.getByText('Messages are recorded only while this trace is open.').waitFor();
    await page.locator('.trace-chart [data-said="heartbeat"]').first().waitFor({ state: 'attached' });
    await sut.store.kill('leader');
    await until('the election is on the chart', async () => {
      for (const speed of ['1', 'election']) await page.getByLabel('Speed').selectOption(speed);
      await page.waitForResponse(/commands$/);
      return (await votes.count()) > 0;
    });

    const messageTraces = sut.store.messageTraces.bind(sut.store);
    const later = jest
      .spyOn(sut.store, 'messageTraces')
      .mockImplementation(async () => (await messageTraces()).map((each) => ({ ...each, nowMs: each.nowMs + 60_000 })));
    await until('the page has polled a minute later', () => Promise.resolve(later.mock.calls.length >= 5));

    expect(await votes.count()).toBe(1);
  }, 300_000);
});
