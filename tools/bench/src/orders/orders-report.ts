import { median, medianAndRange, ratiosByRound, round, sum } from '../harness/figures.js';
import type { Goal, Measurement } from '../harness/measurement.js';
import type { OrderRound, OrderSeries } from './order-rounds.js';
import { orderServiceNames } from './order-service-names.js';

/** The store's minimum throughput by connection count, as a multiple of a plain Fastify and PostgreSQL service's. */
const plainRatiosMin: Readonly<Record<number, number>> = { 1: 0.6, 16: 1.4, 64: 2.5 };

/** Reports all rounds: a table of throughput and latency with the goals, and a table of CPU time. */
export function ordersReport(series: readonly OrderSeries[], conditions: string): readonly Measurement[] {
  return [throughputReport(series, conditions), cpuReport(series, conditions)];
}

function throughputReport(series: readonly OrderSeries[], conditions: string): Measurement {
  const storeAt = (connections: number): readonly OrderRound[] =>
    roundsOf(series, orderServiceNames.store, connections);
  const storeRatios = ({ connections, rounds }: OrderSeries): readonly number[] =>
    ratiosByRound(ratesOf(storeAt(connections)), { to: ratesOf(rounds) });
  const rateGoal = (connections: number, rateMin: number): Goal => {
    const rates = ratesOf(storeAt(connections));
    return {
      goal: `at least ${rateMin.toLocaleString('en')} orders/s at ${connections} connections`,
      measured: medianAndRange(rates, 0),
      met: median(rates) >= rateMin,
    };
  };
  const plainGoal = (plain: OrderSeries): readonly Goal[] => {
    const ratioMin = plainRatiosMin[plain.connections];
    if (ratioMin === undefined) return [];
    const ratios = storeRatios(plain);
    const goal = `at least ${ratioMin} times the orders/s of ${plain.service} at ${connectionsText(plain.connections)}`;
    return [{ goal, measured: medianAndRange(ratios, 2), met: median(ratios) >= ratioMin }];
  };
  const latencyMs = median(storeAt(1).map(({ p50Ms }) => p50Ms));
  const plain = series.filter(({ service }) => service === orderServiceNames.plain);
  return {
    title: 'Orders end to end: durable on a majority, stock debited, caches invalidated',
    conditions:
      `Median (minimum–maximum) of all rounds, with ratios computed round by round; ${conditions}` +
      (plain.length === 0 ? '. PostgreSQL is not installed, so the plain service was not measured' : ''),
    chart: {
      name: 'orders',
      title: 'Orders/s of the store ÷ orders/s of each baseline, by number of connections (higher is better)',
      column: 'store ÷ service',
      labelColumns: 2,
    },
    columns: ['connections', 'service', 'orders/s', 'p50 ms', 'p99 ms', 'CPU ms per order', 'store ÷ service'],
    rows: series.map((each) => [
      each.connections,
      each.service,
      medianAndRange(ratesOf(each.rounds), 0),
      round(median(each.rounds.map(({ p50Ms }) => p50Ms)), 2),
      round(median(each.rounds.map(({ p99Ms }) => p99Ms))),
      round(median(each.rounds.map((one) => sum(Object.values(one.cpuMicros)) + one.loadCpuMicros)) / 1000, 2),
      each.service === orderServiceNames.store ? '' : medianAndRange(storeRatios(each), 2),
    ]),
    goals: [
      rateGoal(16, 2000),
      rateGoal(64, 4000),
      { goal: 'p50 latency of at most 5 ms at 1 connection', measured: `${round(latencyMs)} ms`, met: latencyMs <= 5 },
      ...plain.flatMap(plainGoal),
    ],
  };
}

function cpuReport(series: readonly OrderSeries[], conditions: string): Measurement {
  const counts = [...new Set(series.map(({ connections }) => connections))];
  const row = (service: string, role: string, microsOf: (one: OrderRound) => number): readonly (string | number)[] => [
    service,
    role,
    ...counts.map((count) => Math.round(median(roundsOf(series, service, count).map(microsOf)))),
  ];
  return {
    title: 'CPU time per order',
    conditions: `Median of all rounds in µs; ${conditions}`,
    columns: ['service', 'role', ...counts.map(connectionsText)],
    rows: series
      .filter(({ connections }) => connections === counts[0])
      .flatMap(({ service, rounds }) => [
        ...rolesIn(rounds).map((role) => row(service, role, ({ cpuMicros }) => cpuMicros[role] ?? 0)),
        row(service, 'load generator', ({ loadCpuMicros }) => loadCpuMicros),
      ]),
    goals: [],
  };
}

export function roundsOf(series: readonly OrderSeries[], service: string, connections: number): readonly OrderRound[] {
  return series.find((each) => each.service === service && each.connections === connections)?.rounds ?? [];
}

export function ratesOf(rounds: readonly OrderRound[]): readonly number[] {
  return rounds.map(({ perSecond }) => perSecond);
}

/** Returns the process roles sorted by name, so that the report's rows do not depend on which replica was elected. */
export function rolesIn(rounds: readonly OrderRound[]): readonly string[] {
  return [...new Set(rounds.flatMap(({ cpuMicros }) => Object.keys(cpuMicros)))].sort();
}

export function connectionsText(count: number): string {
  return `${count} connection${count === 1 ? '' : 's'}`;
}
