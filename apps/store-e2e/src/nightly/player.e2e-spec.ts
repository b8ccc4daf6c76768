import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { writeRecording } from '@toystore/demo/recording';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { coloursOf } from '../colours.js';
import { startStoreUnderTest } from '../store-under-test.js';

jest.setTimeout(300_000);
const simulator = fileURLToPath(new URL('../../../../tools/simulate/dist/main.js', import.meta.url));

const markup = '<img src=x>';
/** A recording that a student's program might write, with nodes, roles and messages that the store does not have. */
const foreign = writeRecording({
  title: markup,
  world: 'live',
  nodes: ['n1', markup, 'n'.repeat(100)].map((name) => ({ name, kind: 'replica' })),
  events: [
    { atMs: 1, kind: 'role', node: 'n1', role: 'proposer', term: 7 },
    { atMs: 2, kind: 'message', from: 'n1', to: markup, topic: 'other', isAnswer: false, text: markup, heardMs: 3 },
    { atMs: 4, kind: 'process', node: 'n1', state: 'dead' },
    { atMs: 5, kind: 'broken', promise: 'linearizability', text: 'A read returned 1.' },
  ],
});

(hasBrowser ? describe : describe.skip)('the browser player for simulator recordings', () => {
  let server: ChildProcess;
  let ended: Promise<unknown>;
  let url: string;
  let browser: Browser;
  let page: Page;
  const failures: string[] = [];

  beforeAll(async () => {
    server = spawn(process.execPath, [simulator, 'rules', '--watch'], { stdio: ['ignore', 'ignore', 'pipe'] });
    ended = once(server, 'exit');
    url = await new Promise((resolve, reject) => {
      let output = '';
      void ended.then(() => reject(new Error(output)));
      server.stderr?.on('data', (chunk) => {
        output += String(chunk);
        const address = /http:\S+(?=\s)/.exec(output);
        if (address) resolve(address[0]);
      });
    });
    browser = await launchBrowser();
  });
  beforeEach(async () => {
    page = await browser.newPage({ viewport: { width: 360, height: 740 } });
    page.setDefaultTimeout(120_000);
    page.on('pageerror', (error) => failures.push(error.message));
    page.on('console', (message) => message.text().includes('Content Security') && failures.push(message.text()));
  });
  afterEach(async () => {
    await page.close();
    expect(failures.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    server.kill();
    await ended;
  });

  const press = async (...keys: string[]): Promise<string[]> => {
    for (const key of keys) await page.keyboard.press(key);
    return page.locator('.now').allTextContents();
  };
  const pageWidth = () => page.evaluate('document.documentElement.scrollWidth');
  const open = async (text: string): Promise<void> => {
    await page.goto(new URL('play', url).href);
    await page.locator('#file').setInputFiles({ name: 'run.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text) });
    await page.locator('.now, #notices p').first().waitFor();
  };

  it.each([
    [360, 'dark'],
    [1280, 'light'],
  ] as const)(
    'lets a keyboard user compare runs with and without a Raft safety rule, at a width of %d px in %s mode',
    async (width, colorScheme) => {
      await page.setViewportSize({ width, height: 800 });
      await page.emulateMedia({ colorScheme });
      await page.goto(url);
      await page.locator('.rule-list a').first().waitFor();

      await press('Tab', 'Tab', 'Tab', 'Enter');
      await page.getByRole('heading', { name: 'With the rule' }).waitFor();

      expect(new Set(await press('d')).size).toBe(2);
      expect(new Set(await press('ArrowLeft')).size).toBe(1);
      const pictureBefore = await page.locator('#runs').textContent();
      expect(await press('b')).toEqual([expect.stringMatching(/^Broken: /), expect.not.stringMatching(/^Broken: /)]);
      expect(await pageWidth()).toBe(width);
      await press('d', 'ArrowLeft');
      expect(await page.locator('#runs').textContent()).toBe(pictureBefore);

      await page.goBack();
      await page.locator('.rule-list a:focus').waitFor();
    },
  );

  /**
   * Opens the page that demonstrates a Raft safety rule. The returned function reads the texts that match a selector in
   * each of the page's two simulation runs, with and without the rule.
   */
  const openLesson = async (rule: string): Promise<(selector: string) => Promise<string[][]>> => {
    await page.goto(`${url}#${new URLSearchParams({ rule })}`);
    await page.getByRole('heading', { name: 'With the rule' }).waitFor();
    return (selector) =>
      Promise.all([0, 1].map((side) => page.locator('.run').nth(side).locator(selector).allTextContents()));
  };

  it('shows in the replicas’ logs that a committed write is lost only if the commit rule of Raft’s Figure 8 is disabled', async () => {
    const halves = await openLesson('old-term-commit');

    await press('b');

    expect(await halves('.once-committed b')).toEqual([['x=1'], []]);
    expect(await halves('[data-log] [data-once-committed] b')).toEqual([['x=1', 'x=1'], []]);
    expect(await halves('[data-log="r2"] .lacks')).toEqual([['lacks x=1'], []]);
    for (const width of [360, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      // One evaluation finds and measures all cells, because the player replaces them whenever it draws.
      const lefts = await page
        .locator('.run')
        .first()
        .evaluate((run) => [...run.querySelectorAll('[data-log] td')].map((cell) => cell.getBoundingClientRect().x));
      expect([lefts.length, new Set(lefts).size, await pageWidth()]).toEqual([3, 1, width]);
    }
  });

  it('shows the client of a read request, and draws the leader’s quorum check as labelled arrows', async () => {
    const halves = await openLesson('read-without-quorum');

    await press('End');

    expect(await halves('[data-member="client"] .differs')).toEqual([
      [expect.stringContaining('read returns x=1')],
      [expect.stringContaining('read rejected')],
    ]);
    expect((await halves('.row-arrow .label'))[1]?.slice(-5)).toEqual([
      'read x',
      'Heartbeat t1: quorum check for the read',
      'Heartbeat t1: quorum check for the read',
      'my term is 2',
      'read rejected: not the leader',
    ]);
  });

  it('keeps entries, messages and differences distinct in forced colours', async () => {
    await openLesson('old-term-commit');
    await press('b');
    const marks = () =>
      Promise.all([
        coloursOf(page, '.logs .entry, .differs, .sequence li', 'background-color'),
        coloursOf(page, '.shaft', 'background-color', '::after'),
        coloursOf(page, '.shaft, .trace-legend span', 'color'),
      ]);
    const usual = await marks();

    await page.emulateMedia({ forcedColors: 'active' });

    expect(usual.map((colours) => new Set(colours).size > 2)).toEqual([true, true, true]);
    expect(await marks()).toEqual(usual);
  });

  it('ignores letters, but not the arrow keys, while the shortcuts are off', async () => {
    await openLesson('old-term-commit');

    await page.getByLabel('Single-letter shortcuts').uncheck();
    await press('b', 'D', 'ArrowRight');

    expect(await page.locator('#position').inputValue()).toBe('1');
  });

  it('gives the focus to the list of moves when the focused move is replaced', async () => {
    await openLesson('old-term-commit');
    await page.locator('#moves button').first().focus();

    await page.locator('#heartbeats').dispatchEvent('change');

    expect(await page.evaluate('document.activeElement.id')).toBe('moves');
  });

  it('lists the available safety rules when the URL names an unknown rule', async () => {
    await page.goto(`${url}#rule=nonsense`);

    await page.getByText('There is no rule “nonsense” here.').waitFor();
    expect(await page.locator('.rule-list a:visible').count()).toBeGreaterThanOrEqual(12);
  });

  it('plays a third-party recording until a guarantee is violated, can step backwards from there, and shows HTML in the recording as text', async () => {
    const badge = page.locator('[data-member="n1"] .badge');
    await open(foreign);

    await press('Space');
    await page.locator('.now[data-kind="broken"]').waitFor();

    expect(await page.locator('#play').textContent()).toBe('Play');
    expect(await page.locator('.outcome').textContent()).toBe('Broken at 5 ms: linearizability');
    expect(await badge.textContent()).toBe('dead');
    expect(await press('ArrowLeft', 'ArrowLeft')).toEqual([`n1 → ${markup}: ${markup}`]);
    expect(await badge.textContent()).toBe('proposer');
    expect([await page.locator('img').count(), await pageWidth()]).toEqual([0, 360]);
  });

  it.each([
    ['is truncated', foreign.slice(0, -30), true],
    ['version 2', foreign.replace('"recording":1', '"recording":2'), true],
    ['edited', foreign.replace('"term":7', '"term":8'), true],
    ['Line 2 is skipped', foreign.replace('"term":7', '"term":"seven"'), true],
    ['not a recording', 'name,price\ntux,3\n', false],
    ['empty', '', false],
  ])(
    'explains what is wrong with a damaged file, and plays whatever is readable (the notice contains “%s”)',
    async (problem, text, isPlayed) => {
      await open(text);

      expect(await page.locator('#notices').textContent()).toContain(problem);
      expect(await page.locator('#player').isVisible()).toBe(isPlayed);
    },
  );

  it('requires the /lab dashboard’s access token to start a simulation with a Raft safety rule disabled', async () => {
    const sut = await startStoreUnderTest();
    try {
      await page.goto(`${sut.store.url}/lab/rules`);
      await page.getByText('needs the lab to remove a rule, but cannot reach it').waitFor();

      await page.goto(sut.store.pageUrls[0] as string);
      await page.locator('[data-commands="here"]').waitFor();
      await page.getByRole('link', { name: 'Rules' }).click();
      await page.locator('.rule-list a').first().click();

      await page.getByText(/^Broken at /).waitFor();
    } finally {
      await sut.stop();
    }
  });
});
