import { quantile, round } from './figures.js';
import type { Measurement } from './measurement.js';

/** The results of the restart benchmark. Durations are in seconds, with one value for each round. */
export interface RestartFigures {
  readonly opening: readonly number[];
  readonly loading: Readonly<Record<string, readonly number[]>>;
  readonly outages: readonly number[];
  readonly outagesWithManyOrders: readonly number[];
  /** The memory that each process uses while it is idle, in MB. */
  readonly idleMegabytes: readonly number[];
  readonly idleSeconds: number;
  readonly manyOrders: number;
  readonly shoppers: number;
  readonly violations: readonly string[];
}

/** Builds the report. Goals for durations use the median, and the goal for memory uses the largest process. */
export function restartReport(figures: RestartFigures): Measurement {
  const time = (what: string, samples: readonly number[], goal: number) => ({
    what,
    samples,
    goal,
    unit: 's',
    digits: 2,
    judgedAt: 0.5,
  });
  const killed = 'from a kill and restart of all order replicas until the next order';
  const lines = [
    time('npm start of a built store, until it is ready', figures.opening, 4),
    ...Object.entries(figures.loading).map(([service, samples]) =>
      time(`CPU until the configuration is read: ${service}`, samples, 0.5),
    ),
    time(killed, figures.outages, 2),
    time(`the same with ${figures.manyOrders.toLocaleString('en')} orders`, figures.outagesWithManyOrders, 2),
    { what: 'memory of an idle process', samples: figures.idleMegabytes, goal: 90, unit: 'MB', digits: 0, judgedAt: 1 },
  ];
  const { violations } = figures;
  return {
    title: 'Starting',
    conditions: `Node.js ${process.versions.node}; rounds: ${figures.opening.length}; kill -9 under the load of ${figures.shoppers} shoppers; resident memory of the five services ${figures.idleSeconds} s after the store opened`,
    columns: ['', 'min', 'median', 'max', 'goal'],
    rows: lines.map(({ what, samples, goal, unit, digits }) => [
      `${what}, ${unit}`,
      ...[0, 0.5, 1].map((share) => round(quantile(samples, share), digits)),
      goal,
    ]),
    goals: [
      ...lines.map(({ what, samples, goal, unit, digits, judgedAt }) => {
        const measured = round(quantile(samples, judgedAt), digits);
        return { goal: `${what}, at most ${goal} ${unit}`, measured: `${measured} ${unit}`, met: measured <= goal };
      }),
      {
        goal: 'every invariant holds afterwards',
        measured: violations.join('; ') || 'ok',
        met: violations.length === 0,
      },
    ],
  };
}
