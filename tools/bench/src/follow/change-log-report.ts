import { median, medianAndRange, ratiosByRound, sum } from '../figures.js';
import type { Measurement } from '../measurement.js';
import type { BarrierRound } from './barrier-server.js';
import { ratioGoal } from './ratio-goal.js';

/** The size of the change log table at one moment. One sample is taken each second. */
export interface LogSample {
  /** The number of database writes since the benchmark started. Each adds one row to the change log. */
  readonly writes: number;
  readonly rows: number;
  /** The size of the change log table and its indexes, including dead rows. */
  readonly bytes: number;
}

const quarters = [1, 2, 3, 4] as const;
/**
 * The maximum expected age of a change log row. Cleanup runs every 10 s and deletes a row on its second pass, which
 * gives 20 s. The other 10 s allow for late timers.
 */
const retainedSecondsMax = 30;

export function logSizeReport(
  scenarios: readonly { readonly name: string; readonly samples: readonly LogSample[] }[],
  conditions: string,
): Measurement {
  return {
    title: 'The size of the change log',
    conditions: `${conditions} Each cell is the maximum within a quarter of that time: rows / MB with indexes.`,
    columns: ['', 'writes/s', ...quarters.map((quarter) => `quarter ${quarter}`)],
    rows: scenarios.map(({ name, samples }) => [
      name,
      ((samples.at(-1)?.writes ?? 0) / samples.length).toFixed(0),
      ...quarters
        .map((quarter) => peakOf(samples, quarter))
        .map(({ rows, bytes }) => `${rows} / ${(bytes / 1e6).toFixed(1)}`),
    ]),
    goals: scenarios.map(({ name, samples }) => {
      const seconds = retainedSeconds(samples);
      const goal = `${name}: the log holds the writes of at most ${retainedSecondsMax} s`;
      return { goal, measured: `${seconds} s`, met: seconds <= retainedSecondsMax };
    }),
  };
}

/** Reports the cost of the change log poll that precedes a cache hit. The first scenario is the baseline. */
export function barrierReport(
  scenarios: readonly { readonly name: string; readonly rounds: readonly BarrierRound[] }[],
  conditions: string,
): Measurement {
  const [baseline, ...others] = scenarios;
  const microsOf = (rounds: readonly BarrierRound[] = []): number[] => rounds.map(({ micros }) => micros);
  const ratiosOf = (rounds: readonly BarrierRound[]): number[] =>
    ratiosByRound(microsOf(rounds), { to: microsOf(baseline?.rounds) });
  return {
    title: 'The read barrier',
    conditions,
    columns: ['', 'µs per hit', 'ratio: median (minimum–maximum)', 'misses'],
    rows: scenarios.map(({ name, rounds }) => [
      name,
      median(microsOf(rounds)).toFixed(0),
      medianAndRange(ratiosOf(rounds), 2),
      `${sum(rounds.map(({ misses }) => misses))} of ${sum(rounds.map(({ calls }) => calls))}`,
    ]),
    goals: others.map(({ name, rounds }) =>
      ratioGoal(`${name} ÷ ${baseline?.name}`, ratiosOf(rounds), { kind: 'at most', ratio: 2 }),
    ),
  };
}

/** The age of the oldest row that any sample contained. Unlike the row count, it does not depend on the write rate. */
function retainedSeconds(samples: readonly LogSample[]): number {
  const ages = samples.map(({ writes, rows }, second) => {
    const oldestWrittenAt = samples.findIndex((earlier) => earlier.writes > writes - rows);
    return rows === 0 ? 0 : second + 1 - oldestWrittenAt;
  });
  return Math.max(...ages);
}

function peakOf(samples: readonly LogSample[], quarter: number): Omit<LogSample, 'writes'> {
  const part = samples.slice(
    Math.floor(((quarter - 1) * samples.length) / 4),
    Math.ceil((quarter * samples.length) / 4),
  );
  return { rows: Math.max(...part.map(({ rows }) => rows)), bytes: Math.max(...part.map(({ bytes }) => bytes)) };
}
