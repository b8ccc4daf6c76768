import { tooFewSamples } from '../chart/figure.js';
import { type ChartLine, lineChart } from '../chart/line-chart.js';
import { markup, type Markup, type Part } from '../page/markup.js';
import { table } from '../page/page.js';
import type { LatencySummary, RunReport } from './fleet-report.js';
import { hitRate } from './hit-rate.js';
import { shownPercentile } from './sample-size.js';

/** Load test runs that differ only in the probability that a product read is followed by an order. */
export interface RunSeries {
  /** Describes the conditions in chart titles, such as `with the cache`. Empty if there is only one series. */
  readonly circumstance: string;
  readonly runs: readonly RunReport[];
}

const kinds = [
  { kind: 'query', title: 'Queries' },
  { kind: 'order', title: 'Orders' },
  { kind: 'lookup', title: 'Order lookups' },
] as const;
const noSamples: LatencySummary = { count: 0, p50Ms: null, p95Ms: null, p99Ms: null, maxMs: null };
const percentiles = [
  { percentile: 50, tone: 'low' },
  { percentile: 95, tone: 'middle' },
  { percentile: 99, tone: 'high' },
] as const;

/**
 * Renders latency against the order probability, as one chart per kind of request and series. Charts
 * of the same kind share their scale.
 */
export function latencyCharts(series: readonly RunSeries[]): readonly Markup[] {
  return kinds.flatMap(({ kind, title }) => {
    const figures = series
      .flatMap(({ runs }) => runs)
      .flatMap(({ latency }) =>
        percentiles.map(({ percentile }) => shownPercentile(latency[kind] ?? noSamples, percentile)),
      );
    const yMax = Math.max(...figures.filter((ms) => typeof ms === 'number'));
    const measured = series.filter(({ runs }) => kind !== 'lookup' || runs.some(({ latency }) => kind in latency));
    return measured.map(({ circumstance, runs }) =>
      lineChart({
        title: [title, circumstance].filter((part) => part !== '').join(', '),
        xLabel: 'share of queries that are followed by an order',
        xTicks: runs.map(({ prob }) => prob),
        unit: 'ms',
        yMax,
        lines: percentiles.map(({ percentile, tone }): ChartLine => ({
          name: `p${percentile}`,
          tone,
          points: byProbability(runs).map(({ prob, latency }) => [
            prob,
            shownPercentile(latency[kind] ?? noSamples, percentile),
          ]),
        })),
      }),
    );
  });
}

/** Renders the data of the latency charts as a table with one row per run. */
export function latencyTable(series: readonly RunSeries[]): Markup {
  const isNamed = series.length > 1;
  const hasHitRates = series.some(({ runs }) => runs.some(({ cache }) => cache !== undefined));
  const rows = series.flatMap(({ circumstance, runs }) =>
    byProbability(runs).map((run) => [
      isNamed ? `${run.prob}, ${circumstance}` : run.prob,
      ...(hasHitRates ? [hitRate(run)] : []),
      ...cells(run.queries, run.latency.query),
      ...cells(run.orders.placed, run.latency.order),
      ...cells(run.latency.lookup?.count ?? 0, run.latency.lookup ?? noSamples),
      run.retries,
    ]),
  );
  return table(
    [
      'share of orders',
      ...(hasHitRates ? ['hit rate'] : []),
      ...['queries', 'orders', 'lookups'].flatMap((name) => [name, 'p50', 'p95', 'p99, ms']),
      'retries',
    ],
    rows,
  );
}

function byProbability(runs: readonly RunReport[]): readonly RunReport[] {
  return runs.toSorted((one, other) => one.prob - other.prob);
}

function cells(count: number, latency: LatencySummary): readonly Part[] {
  const figures = percentiles.map(({ percentile }) => shownPercentile(latency, percentile));
  return [
    count.toLocaleString('en'),
    ...figures.map((ms) => (ms === tooFewSamples ? markup`<small class="soft">${ms}</small>` : milliseconds(ms))),
  ];
}

export function milliseconds(value: number | null): string {
  return value === null ? '–' : value.toFixed(1);
}
