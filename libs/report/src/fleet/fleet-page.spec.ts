import { describe, expect, it } from '@jest/globals';
import { fleetPage } from './fleet-page.js';
import type { FleetReport, RunReport } from './fleet-report.js';
import { CourseRecorder } from './run-course.js';

function run(prob: number, over: Partial<RunReport> = {}): RunReport {
  const course = new CourseRecorder(0);
  course.placed(50, 12);
  const latency = { count: 100, p50Ms: 1.25, p95Ms: 20, p99Ms: 40, maxMs: 50 };
  const none = { soldOut: 0, unseen: 0, refused: 0, failed: 0, unresolved: 0, resumed: 0, unverified: 0 };
  return {
    prob,
    clients: 5,
    requests: 20,
    queries: 100,
    notFound: 0,
    failedQueries: 0,
    orders: { ...none, wanted: 20, placed: 20 },
    retries: 0,
    mismatches: [],
    wrongAnswers: [],
    latency: { query: latency, order: latency },
    course: course.course(),
    elapsedMs: 1_000,
    ...over,
  };
}

function report(runs: readonly RunReport[], ok = true): FleetReport {
  return { ok, url: 'http://127.0.0.1:8080', seed: 42, out: null, interrupted: false, visitsPlanned: 100, runs };
}

describe('the HTML report of a load test', () => {
  it('plots each latency percentile against the share of requests that are orders, and shows the verdict', () => {
    const html = fleetPage(report([run(0.2), run(0.4)]));

    expect(html).toContain('All 40 orders match their records.');
    for (const point of ['p50 at 0.2: 1.3 ms', 'p95 at 0.4: 20 ms', 'p99 at 0.4: 40 ms']) expect(html).toContain(point);
  });

  it.each([
    [19, []],
    [20, ['p50', 'p95']],
    [99, ['p50', 'p95']],
    [100, ['p50', 'p95', 'p99']],
  ])('shows only the percentiles that %i samples are enough for, and names the omitted ones', (count, shown) => {
    const order = { count, p50Ms: 7_050, p95Ms: 7_095, p99Ms: 7_099, maxMs: 7_100 };

    const html = fleetPage(report([run(0.2), run(0.4, { latency: { ...run(0.4).latency, order } })]));

    const matches = (pattern: RegExp): unknown[] => [...html.matchAll(pattern)].map(([, rank]) => `p${rank}`);
    expect(matches(/<title>p(\d\d) at 0.4: 7,/g)).toEqual(shown);
    expect(matches(/<td>70(\d\d)\.0</g)).toEqual(shown);
    expect(html.split('>too few samples<').length - 1).toBe(3 - shown.length);
    expect(/Not drawn, too few samples: .*p99 at 0.4\./.test(html)).toBe(shown.length < 3);
  });

  it('contains no script and no external resource', () => {
    const html = fleetPage(report([run(0.2)]));

    expect(html).not.toMatch(/<script|<link rel="stylesheet"|src=|@import|url\(/);
    expect(html.match(/https?:\/\/[^\s"<]+/g)).toEqual(['http://127.0.0.1:8080']);
  });

  it('escapes HTML in the text of an invalid response', () => {
    const detail = 'order 3 was acknowledged as 1 <script>alert(1)</script>';

    const html = fleetPage(report([run(0.2, { mismatches: [{ client: 'client-1', number: 3, detail }] })], false));

    expect(html).toContain('client-1: order 3 was acknowledged as 1 &lt;script&gt;alert(1)&lt;/script&gt;');
  });

  it('renders a report without any runs', () => {
    expect(fleetPage(report([]))).toContain('No shopper tried to order');
  });
});
