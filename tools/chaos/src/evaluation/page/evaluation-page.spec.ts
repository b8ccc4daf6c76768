import { describe, expect, it } from '@jest/globals';
import { CourseRecorder, type RunReport } from '@toystore/report';
import { summary } from '../cli/summary.js';
import type { Evaluation } from '../evaluation.js';
import { cacheRows } from './cache-lanes.js';
import { evaluationPage } from './evaluation-page.js';

const startMs = 1_000_000;
const toy = '<b onclick="x">=SUM(1)</b>';

function run(prob: number, p50Ms: number, from = startMs): RunReport {
  const course = new CourseRecorder(from);
  for (const atMs of [100, 200, 650, 700]) course.placed(from + atMs, 20);
  course.queried(from + 1_999, 1);
  const latency = { count: 100, p50Ms, p95Ms: 2 * p50Ms, p99Ms: 3 * p50Ms, maxMs: 100 };
  const none = { soldOut: 0, unseen: 0, refused: 0, failed: 0, unresolved: 0, resumed: 0, unverified: 0 };
  return {
    prob,
    clients: 5,
    requests: 100,
    queries: 100,
    notFound: 0,
    failedQueries: 0,
    orders: { ...none, wanted: 4, placed: 4 },
    retries: 0,
    mismatches: [],
    wrongAnswers: [],
    latency: { query: latency, order: latency, lookup: latency },
    course: course.course(),
    elapsedMs: 2_000,
  };
}

const verify = {
  ok: true,
  orders: 8,
  replicas: ['order-1', 'order-2'].map((name) => ({ name, appliedIndex: 17, hash: 'abcdef0123456789' })),
  products: [],
  violations: [],
};

const evaluation: Evaluation = {
  format: 1,
  ok: true,
  verdict: 'All 16 orders match their records.',
  exitCode: 0,
  interrupted: false,
  startedAtMs: startMs,
  tookMs: 60_000,
  seed: 7,
  again: 'npm run evaluate -- --seed 7',
  clients: 5,
  machine: {
    processor: 'P',
    cores: 2,
    memoryBytes: 2 ** 33,
    system: 'S',
    node: 'v20',
    store: '0.1.0',
    loadBefore: 0.1,
    cpuShareBefore: 0.05,
  },
  calm: [
    { prob: 0, withCache: run(0, 1), withoutCache: run(0, 4), hitShare: 0.6, lookUps: 100 },
    { prob: 1, withCache: run(1, 2), withoutCache: run(1, 5), hitShare: 0.1, lookUps: 100 },
  ],
  disturbed: {
    runsByKill: [run(1, 3), run(0, 3, startMs + 2_000)],
    runs: [run(1, 3), run(0, 3)],
    kills: [
      {
        name: 'order-2',
        wasLeader: true,
        killedAtMs: startMs + 210,
        startedAtMs: startMs + 900,
        backAtMs: startMs + 1_900,
        withoutOrdersMs: 450,
        slowestOrderMs: 20,
        missedEntries: 12,
      },
    ],
    sightings: [0, 250, 1_950, 2_500].map((atMs) => ({
      atMs: startMs + atMs,
      leader: atMs < 210 ? 'order-2' : 'order-1',
      held: ['tux', toy],
      hits: atMs,
      lookUps: 2 * atMs,
      appliedIndexes: { 'order-1': 5, 'order-2': 5 },
    })),
  },
  stores: [{ name: 'with a cache', verify }],
};

describe('the report of a performance evaluation that ran on a busy machine', () => {
  const latency = { count: 5, p50Ms: 777, p95Ms: 777, p99Ms: 777, maxMs: 777 };
  const sparse = { ...run(0, 1), latency: { query: latency, order: latency, lookup: latency } };
  const sightings = (...lookUps: number[]): Evaluation['disturbed']['sightings'] =>
    lookUps.map((count, at) => ({
      atMs: startMs + 1_000 * at,
      leader: null,
      held: [],
      appliedIndexes: {},
      hits: count / 2,
      lookUps: count,
    }));

  it('shows no percentile or ratio from too few samples, on the page and in the terminal', () => {
    const few = {
      ...evaluation,
      calm: [{ prob: 0, withCache: sparse, withoutCache: sparse, hitShare: 0.333, lookUps: 3 }],
      disturbed: { runs: [sparse], runsByKill: [sparse], kills: [], sightings: sightings(0, 2, 4) },
    };

    const [html, text] = [evaluationPage(few), summary(few)];

    expect(html + text).not.toMatch(/777|33.3 %|<circle/);
    expect(html).toContain('no orders</dt><dd>too few samples<');
    expect(html).toContain('Queries, with the cache</figcaption><small class="soft">Not drawn: too few samples.');
    expect(html).toContain('cache hit ratio, %: too few samples');
    expect(text).toMatch(/too few \/ too few\n.*too few samples/);
  });

  it('widens each bar of the hit ratio chart until the bar covers enough samples', () => {
    expect(cacheRows(sightings(0, 4, 10, 20, 60, 62), startMs)[0]).toMatchObject({
      bars: [
        { from: 0, to: 3, value: 50 },
        { from: 3, to: 5, value: 50 },
      ],
    });
  });

  it.each([{ loadBefore: 7.5 }, { loadBefore: 0, cpuShareBefore: 0.98 }])(
    'begins with a warning if the load average or the CPU usage was high before the run: %j',
    (load) => {
      const busy = { ...evaluation, machine: { ...evaluation.machine, ...load } };

      expect(evaluationPage(busy)).toMatch(/<\/h1><p[^>]*>Warning: the machine was busy/);
      expect(summary(busy)).toMatch(/^Warning: the machine was busy/);
      expect(evaluationPage(evaluation) + summary(evaluation)).not.toMatch(/Warning|too few/);
    },
  );
});

describe('the HTML report of a performance evaluation', () => {
  const html = evaluationPage(evaluation);

  it('shows the latencies with and without the cache, and the hit ratio', () => {
    for (const result of ['p50 at 0: 1 ms', 'p50 at 0: 4 ms', 'p99 at 1: 15 ms', 'hits at 0: 60 %']) {
      expect(html).toContain(result);
    }
  });

  it('shows the latency of order lookups', () => {
    expect(html).toContain('Order lookups, with the cache');
    expect(summary(evaluation)).toContain('lookup, cached');
  });

  it.each([
    [1, '75 % lower'],
    [4.1, 'about the same'],
    [6, '50 % higher'],
  ])('compares a cached median of %d ms with 4 ms', (ms, change) => {
    const changed = {
      ...evaluation,
      calm: evaluation.calm.map((pair) => ({ ...pair, withCache: run(pair.prob, ms) })),
    };

    for (const text of [evaluationPage(changed), summary(changed)])
      expect(text).toContain(`the median query latency is ${change} without orders`);
  });

  const { query } = run(1, 3).latency;
  it.each<[string, Partial<RunReport>]>([
    ['did not notice the kill', {}],
    ['noticed the kill only as a delay', { latency: { query, order: { ...query, maxMs: 450 } } }],
    ['noticed the kill: they needed 2 retries', { retries: 2 }],
    ['noticed the kill: 3 of their requests failed', { failedQueries: 3 }],
  ])('concludes that shoppers %s', (conclusion, observed) => {
    const changed = { ...evaluation, disturbed: { ...evaluation.disturbed, runs: [{ ...run(1, 3), ...observed }] } };

    for (const text of [evaluationPage(changed), summary(changed)]) expect(text).toContain(`Shoppers ${conclusion}`);
  });

  it('draws the same timeline however long the shoppers paused between runs', () => {
    const withSecondRunAt = (afterMs: number): string =>
      evaluationPage({
        ...evaluation,
        disturbed: { ...evaluation.disturbed, runsByKill: [run(1, 3), run(0.5, 3, startMs + afterMs)] },
      });

    expect(withSecondRunAt(60_000)).toBe(withSecondRunAt(3_000));
  });

  it('shows a killed leader and the effect of the kill', () => {
    expect(html).toMatch(
      /order-2<\/th><td>0.2<\/td><td>the leader<\/td><td>450<\/td><td>20<\/td><td>0.7<\/td><td>1.0<\/td><td>12</,
    );
    for (const result of ['order-2 leads', 'order-2 is dead', 'order-2 restarts', 'order-1 leads']) {
      expect(html).toContain(result);
    }
  });

  it('explains that warm-up orders make the stored order count exceed the count in the headline', () => {
    const withOrders = (...counts: number[]): string =>
      evaluationPage({
        ...evaluation,
        stores: counts.map((orders) => ({ name: 'store', verify: { ...verify, orders } })),
      });

    expect(withOrders(20, 14)).toContain(
      'contain 34 orders in total. The headline counts the 24 orders of the measured runs. The other 10 are from the warm-up',
    );
    expect(withOrders(16, 8)).not.toContain('warm-up');
  });

  it('escapes HTML in the name of a toy', () => {
    expect(html).toContain('&lt;b onclick=&quot;x&quot;&gt;=SUM(1)&lt;/b&gt; is in the cache');
    expect(html).not.toContain('<b ');
  });

  it('is rendered even if the run was interrupted before any shopper started', () => {
    const early = { ...evaluation, calm: [], disturbed: { runs: [], runsByKill: [], kills: [], sightings: [] } };

    expect(evaluationPage(early)).toContain('All 16 orders match their records.');
  });
});
