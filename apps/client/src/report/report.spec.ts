import { describe, expect, it } from '@jest/globals';
import { CourseRecorder, type FleetReport, isRunOk, type RunReport } from '@toystore/report';
import type { SessionReport } from '../session/run-session.js';
import { LatencyRecorder } from './latency.js';
import { reportText } from './report-text.js';
import { summarizeRun } from './summarize-run.js';

function session(over: Partial<SessionReport> = {}): SessionReport {
  return {
    client: 'client-1',
    queries: 20,
    notFound: 0,
    failedQueries: 0,
    wanted: 5,
    soldOut: 0,
    unseen: 0,
    placed: 4,
    refused: 1,
    failed: 0,
    unresolved: 0,
    resumed: 0,
    unverified: 0,
    retries: 2,
    mismatches: [],
    wrongAnswers: [],
    ...over,
  };
}

function run(...sessions: SessionReport[]): RunReport {
  const none = new LatencyRecorder().summary();
  return summarizeRun(
    {
      prob: 0.2,
      clients: sessions.length,
      requests: 20,
      latency: { query: none, order: none },
      course: new CourseRecorder(0).course(),
      elapsedMs: 1000,
    },
    sessions,
  );
}

const lost = {
  client: 'client-1',
  number: 3,
  detail: 'order 3 (1 tux) was acknowledged, but the store does not have it',
};

describe('LatencyRecorder', () => {
  it('returns percentiles in milliseconds with three significant digits', () => {
    const recorder = new LatencyRecorder();
    for (let ms = 1; ms <= 100; ms += 1) recorder.record(ms);

    const { count, p50Ms, p95Ms, p99Ms, maxMs } = recorder.summary();

    expect(count).toBe(100);
    for (const [percentile, expected] of [
      [p50Ms, 50],
      [p95Ms, 95],
      [p99Ms, 99],
      [maxMs, 100],
    ] as const) {
      expect(Math.abs((percentile ?? 0) - expected)).toBeLessThan(0.5);
    }
  });

  it('returns null percentiles when no sample was recorded', () => {
    expect(new LatencyRecorder().summary()).toEqual({ count: 0, p50Ms: null, p95Ms: null, p99Ms: null, maxMs: null });
  });

  it('merges the samples of another recorder', () => {
    const [one, other] = [new LatencyRecorder(), new LatencyRecorder()];
    one.record(1);
    other.record(9);

    one.add(other);

    expect(one.summary()).toMatchObject({ count: 2 });
    expect(one.summary().maxMs).toBeCloseTo(9, 1);
  });
});

describe('summarizeRun', () => {
  it('sums the results of all clients of a load test', () => {
    expect(run(session(), session({ placed: 5, retries: 0 }))).toMatchObject({
      queries: 40,
      orders: { placed: 9, refused: 2 },
      retries: 2,
    });
  });
});

describe('isRunOk', () => {
  it.each<[string, Partial<SessionReport>, boolean]>([
    ['every order matches', {}, true],
    ['orders were rejected for lack of stock', { refused: 9 }, true],
    ['orders failed because there was no leader', { failed: 9 }, true],
    ['an order was lost', { mismatches: [lost] }, false],
    ['an order has no outcome', { unresolved: 1 }, false],
    ['a response was invalid', { wrongAnswers: ['status 418'] }, false],
    ['every toy was sold out', { placed: 0, refused: 0, soldOut: 5 }, true],
    ['no order was planned', { placed: 0, refused: 0, wanted: 0 }, true],
    ['every order failed', { placed: 0, refused: 0, failed: 5 }, false],
    ['every product query failed', { placed: 0, refused: 0, unseen: 5, failedQueries: 20 }, false],
    ['an order was left unverified', { unverified: 1 }, false],
  ])(
    'passes a load test only if all orders are accounted for, all responses are valid and some client was served (%s, case %#)',
    (_, over, ok) => {
      expect(isRunOk(run(session(over)))).toBe(ok);
    },
  );
});

const report = (run: RunReport, over: Partial<FleetReport> = {}): FleetReport => ({
  ok: isRunOk(run),
  url: 'http://127.0.0.1:8080',
  seed: 42,
  out: null,
  interrupted: false,
  visitsPlanned: 20,
  runs: [run],
  ...over,
});

describe('reportText', () => {
  it('reports that all orders match the client’s records, and prints the seed that reproduces the run', () => {
    expect(reportText(report(run(session())))).toMatch(/All 4 orders match their records\. Seed 42\./);
  });

  it('omits percentiles when there are too few requests', () => {
    const queried = run(session());
    const query = { ...queried.latency.query, count: 5, p50Ms: 1, p95Ms: 2, p99Ms: 2, maxMs: 2 };

    expect(reportText(report({ ...queried, latency: { ...queried.latency, query } }))).toMatch(
      / \* +\* +\* .*\n\* Too few samples\./,
    );
  });

  it('names each order that does not match the client’s records', () => {
    const text = reportText(report(run(session({ mismatches: [lost] })), { out: '/tmp/o' }));

    expect(text).toMatch(/client-1: order 3 \(1 tux\)[^]*NOT all orders match[^]*Records: \/tmp\/o/);
  });

  const none = { placed: 0, refused: 0 };
  it.each<[string, Partial<SessionReport>, RegExp]>([
    [
      'why nothing was ordered',
      { ...none, soldOut: 4, refused: 1 },
      /No order was placed, so there was none to verify: 5 wanted to order, 4 found the toy sold out, 1 had the order rejected\./,
    ],
    ['that no order was planned', { ...none, wanted: 0 }, /No shopper tried to order/],
    ['further problems', { unresolved: 1 }, /All 4 orders match their records\. But 1 order has no outcome yet\./],
    [
      'that the store served no request',
      { ...none, unseen: 5, failedQueries: 20 },
      /5 could not read the toy\. But the store served no client\./,
    ],
  ])('explains a load test that placed no order or was not fully successful: it reports %s', (_, over, text) => {
    expect(reportText(report(run(session(over))))).toMatch(text);
  });

  it('reports the progress of an interrupted run and its unverified orders', () => {
    const text = reportText(report(run(session({ queries: 9, unverified: 1 })), { interrupted: true }));

    expect(text).toMatch(
      /Interrupted after 9 of 20 visits\. 3 of 4 orders match their records; the others could not be verified in time\./,
    );
  });
});
