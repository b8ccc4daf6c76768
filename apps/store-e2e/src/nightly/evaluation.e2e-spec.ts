import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';

const program = fileURLToPath(new URL('../../../../tools/simulate/dist/main.js', import.meta.url));
const toys = ['<b onclick="alert(1)">bear</b>', "=SUM(1,2)&'x'", '"tux"'];

/** The fields of report.json that are compared with the HTML page. */
interface Figures {
  readonly ok: boolean;
  readonly verdict: string;
  readonly calm: readonly {
    readonly prob: number;
    readonly withCache: { readonly latency: { readonly query: { readonly count: number; readonly p50Ms: number } } };
  }[];
  readonly disturbed: {
    readonly kills: readonly { readonly name: string; readonly wasLeader: boolean; readonly withoutOrdersMs: number }[];
    readonly sightings: readonly { readonly held: readonly string[] }[];
  };
  readonly stores: readonly { readonly verify: { readonly replicas: readonly { readonly hash: string }[] } }[];
}

(hasBrowser ? describe : describe.skip)('the HTML report of the simulate evaluate command', () => {
  let folder: string;
  let figures: Figures;
  let output = '';
  let browser: Browser;
  let page: Page;
  /** Every console message, and every network request that the page makes. */
  const failures: string[] = [];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-evaluation-'));
    const list = join(folder, 'toys.csv');
    const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
    await writeFile(list, ['name,quantity,price', ...toys.map((name) => `${quoted(name)},100,9.99`)].join('\n'));
    const html = join(folder, 'report.html');
    const child = spawn(
      process.execPath,
      [program, 'evaluate', '--quick', '--seed', '5', '--toys', list, '--html', html],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    child.stdout.on('data', (text) => (output += String(text)));
    const [code] = (await once(child, 'close')) as [number];
    expect([code, output]).toEqual([0, expect.stringContaining(html)]);
    figures = JSON.parse(await readFile(join(folder, 'report.json'), 'utf8')) as Figures;

    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 360, height: 800 } });
    page.on('console', (message) => failures.push(message.text()));
    page.on('request', (request) => {
      if (!/^(file|data):/.test(request.url())) failures.push(request.url());
    });
    await page.goto(pathToFileURL(html).href);
  }, 600_000);
  afterAll(async () => {
    await browser?.close();
    await rm(folder, { recursive: true, force: true });
  });

  it('shows the same figures as the JSON report', async () => {
    const text = await page.locator('body').innerText();
    const points = await page.locator('circle title').allTextContents();

    expect(figures.ok).toBe(true);
    expect(text).toContain(figures.verdict);
    expect(figures.calm.map(({ prob }) => prob)).toEqual([0, 0.2, 0.4, 0.6, 0.8, 1]);
    for (const { prob, withCache } of figures.calm) {
      const { count, p50Ms: p50 } = withCache.latency.query;
      if (count < 20) {
        expect(await page.locator('tr', { hasText: new RegExp(`^${prob}, with the cache`) }).innerText()).toContain(
          'too few samples',
        );
        continue;
      }
      const shown = p50.toLocaleString('en', { maximumFractionDigits: p50 < 10 ? 1 : 0 });
      expect(points).toContain(`p50 at ${prob}: ${shown} ms`);
    }
    for (const { verify } of figures.stores) {
      expect(new Set(verify.replicas.map(({ hash }) => hash)).size).toBe(1);
      expect(text).toContain(verify.replicas[0]?.hash.slice(0, 12));
    }
  });

  it('lists every process that was killed during the run, including the leader', async () => {
    const rows = await page.locator('tr', { hasText: /the leader|a follower/ }).allInnerTexts();

    const { kills } = figures.disturbed;
    expect(kills.some(({ wasLeader, withoutOrdersMs }) => wasLeader && withoutOrdersMs > 0)).toBe(true);
    expect(rows.map((row) => row.split('\t')[0])).toEqual(kills.map(({ name }) => name));
  });

  it('answers both questions, and charts the order lookups', async () => {
    const text = await page.locator('body').innerText();

    expect(text).toMatch(/How much does the cache help\? With the cache, the median query latency is /);
    expect(text).toMatch(/Did shoppers notice the kills\? Shoppers .* the 6 kills/);
    expect(text).toContain('Order lookups, with the cache');
  });

  it('escapes HTML markup in toy names', async () => {
    expect(figures.disturbed.sightings.flatMap(({ held }) => held)).toEqual(expect.arrayContaining(toys));
    const names = await page.locator('svg.narrow text title').allTextContents();

    expect(names).toEqual(expect.arrayContaining(toys));
    expect(await page.locator('b').count()).toBe(0);
  });

  it('needs no network and no script, and fits a phone screen', async () => {
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    expect(await page.locator('script').count()).toBe(0);
    expect(failures).toEqual([]);
  });
});
