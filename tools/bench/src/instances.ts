import { hasPostgres } from '@quorumkit/leader/internal/testing';
import { PriceFleet } from '@toystore/chaos/instances';
import { median, round, spread } from './figures.js';
import { withoutPostgres } from './follow/conditions.js';
import type { Measurement } from './measurement.js';
import { hitMicros, timePhase, warmUp, warmUpChanges, type Phase } from './price-phases.js';
import { reportStep, steps } from './progress.js';
import { startRedis, type RedisServer } from './redis-server.js';

const size = 5;
const loads = {
  busy: { depth: 20, writers: 2, writerPauseMs: 20 },
  quiet: { depth: 0, writers: 1, writerPauseMs: 5 },
} as const;
const program = new URL('instances-server.js', import.meta.url);
const engines = [
  { engine: 'folders', where: "in members' folders", overlap: true, changeRatioMax: 1.5 },
  { engine: 'postgres', where: 'on PostgreSQL', overlap: true, changeRatioMax: 2 },
  { engine: 'folders', where: "in members' folders, with overlap: false", overlap: false, changeRatioMax: undefined },
] as const;

type Load = keyof typeof loads;

/** One caching setup, with its results in each round. */
interface Contestant extends Record<Load, Phase[]> {
  readonly name: string;
  readonly path: string;
}

interface Rounds {
  readonly contestants: readonly [ours: Contestant, none: Contestant, ...others: Contestant[]];
  readonly hitRatios: number[];
}

interface Bench {
  readonly five: PriceFleet;
  /** The baseline: five processes with independent caches that do not invalidate each other. */
  readonly alone: PriceFleet;
  readonly redis: RedisServer | undefined;
  readonly rounds: number;
}

export async function benchInstances({ rounds = 25 } = {}): Promise<readonly Measurement[]> {
  if (!hasPostgres) return [withoutPostgres('Five instances')];
  const redis = await startRedis();
  const shared = { program, environment: { REDIS_URL: redis?.url ?? '' } };
  const measurements: Measurement[] = [];
  try {
    await PriceFleet.during({ ...shared, engine: 'none', size }, async (alone) => {
      // All processes get the same warm-up, because earlier load affects how V8 optimizes a hit.
      for (const path of steps('baseline warm-up', ['/toys', '/uncached', ...(redis ? ['/redis'] : [])]))
        await warmUp(alone.ports, path, loads.busy);
      for (const each of steps('configuration', engines)) {
        const environment = { ...shared.environment, OVERLAP: String(each.overlap) };
        const options = { program, environment, engine: each.engine, size };
        const bench = { alone, redis: each.overlap ? redis : undefined, rounds };
        measurements.push(report(await PriceFleet.during(options, (five) => measure({ ...bench, five })), each, redis));
      }
    });
  } finally {
    redis?.stop();
  }
  return measurements;
}

async function measure({ five, alone, redis, rounds }: Bench): Promise<Rounds> {
  const contestant = (name: string, path: string): Contestant => ({ name, path, busy: [], quiet: [] });
  const others = redis === undefined ? [] : [contestant(`cache-manager, ${redis.program}`, '/redis')];
  const contestants = [contestant('this cache', '/toys'), contestant('no cache', '/uncached'), ...others] as const;
  const measured: Rounds = { contestants, hitRatios: [] };
  for (const { path } of steps('warm-up', contestants)) await warmUp(five.ports, path, loads.busy);
  // V8 recompiles the hit path after a process has been idle, so each one is warmed up again.
  for (const fleet of [alone, five]) for (let at = 0; at < size; at += 1) await hitMicros(fleet, at);
  for (let count = 0; count < rounds; count += 1) {
    reportStep('round', count, rounds);
    // The caching setups are measured back to back, because the speed of a shared machine changes within seconds.
    for (const load of ['busy', 'quiet'] as const) {
      for (const each of contestants)
        each[load].push(await timePhase({ ports: five.ports, path: each.path, ...loads[load] }));
    }
    measured.hitRatios.push((await hitMicros(five, count % size)) / (await hitMicros(alone, count % size)));
  }
  return measured;
}

function report(
  { contestants, hitRatios }: Rounds,
  { where, changeRatioMax }: (typeof engines)[number],
  redis: RedisServer | undefined,
): Measurement {
  const [ours, none] = contestants;
  const ratios = (of: Contestant, load: Load) =>
    of[load].map(({ changeMs }, at) => changeMs / (none[load][at] as Phase).changeMs);
  const changeGoal = (load: Load) => {
    if (changeRatioMax === undefined) return [];
    const measured = ratios(ours, load);
    const goal = `a write on ${load} instances takes at most ${changeRatioMax} times as long as an uncached write`;
    return [{ goal, measured: spread(measured), met: median(measured) <= changeRatioMax }];
  };
  const changeCell = (of: Contestant, load: Load) =>
    `${round(median(of[load].map(({ changeMs }) => changeMs)), 2)} (${round(median(ratios(of, load)), 2)})`;
  const stale = total(ours, 'stale');
  return {
    title: `Five instances on one database, the group's log ${where}`,
    conditions:
      `20 prices; medians of ${hitRatios.length} interleaved rounds, after ${warmUpChanges} writes each. ` +
      'Busy: 20 pipelined reads in flight at each instance, and two writers that pause 20 ms. ' +
      'Quiet: one writer, and each write is read once on every instance. ' +
      (redis
        ? 'cache-manager: wrap for 1 s, del after each write.'
        : 'Neither valkey-server nor redis-server is installed.'),
    columns: ['', 'reads/s', 'write p50 ms (uncached = 1), busy', 'quiet', 'stale responses', 'failed'],
    rows: contestants.map((each) => [
      each.name,
      round(median(each.busy.map(({ readsPerSecond }) => readsPerSecond)), 0),
      changeCell(each, 'busy'),
      changeCell(each, 'quiet'),
      `${total(each, 'stale')} of ${total(each, 'reads')}`,
      total(each, 'failedReads') + total(each, 'failedChanges'),
    ]),
    goals: [
      { goal: 'no stale response', measured: String(stale), met: stale === 0 },
      {
        goal: 'a hit takes the same CPU time as in a single process, within 10 %',
        measured: spread(hitRatios),
        met: median(hitRatios) <= 1.1,
      },
      ...changeGoal('busy'),
      ...changeGoal('quiet'),
    ],
  };
}

function total({ busy, quiet }: Contestant, count: keyof Phase['counts']): number {
  return [...busy, ...quiet].reduce((sum, { counts }) => sum + counts[count], 0);
}
