import { setTimeout as sleep } from 'node:timers/promises';
import { hasPostgres } from '@quorumkit/leader/testing';
import { PriceFleet, PriceTraffic } from '@toystore/simulate/instances';
import { cpuMicrosOf } from './cpu-time.js';
import { median, round, spread } from './figures.js';
import type { Measurement } from './measurement.js';
import { startRedis, type RedisServer } from './redis-server.js';

const phaseMs = 2_000;
/** Before that, a change measures the compiler. */
const warmUpChanges = 8_000;
const warmUpMsMax = 120_000;
/** Not timed: what the load before has left (the async context of `mutate`, its estimate of a write) has to wear off. */
const leadInMs = 1_000;
const busyLoad = { depth: 20, writers: 2, writerPauseMs: 20 };
const program = new URL('instances-server.js', import.meta.url);
const engines = [
  { engine: 'folders', where: "in members' folders", overlap: true, changeRatioMax: 1.5 },
  { engine: 'postgres', where: 'on PostgreSQL', overlap: true, changeRatioMax: 2 },
  { engine: 'folders', where: "in members' folders, with overlap: false", overlap: false, changeRatioMax: undefined },
] as const;

/** What one way of caching did in one round. */
type Sample = Record<'reads' | 'readsPerSecond' | 'stale' | 'failed' | 'busyChangeMs' | 'quietChangeMs', number>;

interface Phase {
  readonly counts: PriceTraffic['counts'];
  readonly readsPerSecond: number;
  readonly changeMs: number;
}

interface Bench {
  readonly five: PriceFleet;
  /** One process with a cache that knows of no others. */
  readonly alone: PriceFleet;
  readonly redis: RedisServer | undefined;
  readonly rounds: number;
}

export async function benchInstances({ rounds = 7 } = {}): Promise<readonly Measurement[]> {
  if (!hasPostgres) {
    const conditions = 'Not measured: PostgreSQL is not installed (postgres, initdb).';
    return [{ title: 'Five instances', conditions, columns: [], rows: [], goals: [] }];
  }
  const redis = await startRedis();
  const shared = { program, environment: { REDIS_URL: redis?.url ?? '' } };
  const measurements: Measurement[] = [];
  try {
    await PriceFleet.during({ ...shared, engine: 'none', size: 1 }, async (alone) => {
      for (const each of engines) {
        const environment = { ...shared.environment, OVERLAP: String(each.overlap) };
        const options = { program, environment, engine: each.engine, size: 5 };
        measurements.push(await PriceFleet.during(options, (five) => measure({ five, alone, redis, rounds }, each)));
      }
    });
  } finally {
    redis?.stop();
  }
  return measurements;
}

async function measure(
  { five, alone, redis, rounds }: Bench,
  { where, overlap, changeRatioMax }: (typeof engines)[number],
): Promise<Measurement> {
  const contestant = (name: string, path: string) => ({ name, path, samples: [] as Sample[] });
  const [ours, none] = [contestant('this cache', '/toys'), contestant('no cache', '/uncached')];
  const all = [ours, none, ...(redis && overlap ? [contestant(`cache-manager, ${redis.program}`, '/redis')] : [])];
  const hitRatios: number[] = [];
  for (const { path } of all) await warmUp(five.ports, path);
  // Round 0 warms up the rest.
  for (let count = 0; count <= rounds; count += 1) {
    for (const { path, samples } of all) {
      const taken = await sample(five.ports, path);
      if (count > 0) samples.push(taken);
    }
    const hitRatio = (await hitMicros(five)) / (await hitMicros(alone));
    if (count > 0) hitRatios.push(hitRatio);
  }
  const ratios = (samples: readonly Sample[], figure: keyof Sample) =>
    samples.map((each, at) => each[figure] / (none.samples[at] as Sample)[figure]);
  const changeGoal = (when: string, figure: keyof Sample) => {
    if (changeRatioMax === undefined) return [];
    const measured = ratios(ours.samples, figure);
    const goal = `a change ${when} takes at most ${changeRatioMax} times an uncached one`;
    return [{ goal, measured: spread(measured), met: median(measured) <= changeRatioMax }];
  };
  const changeCell = (samples: readonly Sample[], figure: keyof Sample) =>
    `${round(median(samples.map((each) => each[figure])), 2)} (${round(median(ratios(samples, figure)), 2)})`;
  const stale = sum(ours.samples, 'stale');
  return {
    title: `Five instances on one database, the group's log ${where}`,
    conditions:
      `20 prices; medians of ${rounds} rounds in turns, after ${warmUpChanges} changes of each. Busy: 20 pipelined reads under way at each instance, and two writers ` +
      'that pause 20 ms. Quiet: one writer, and each change read once everywhere. ' +
      (redis
        ? 'cache-manager: wrap for 1 s, del after each change.'
        : 'Neither valkey-server nor redis-server is installed.'),
    columns: ['', 'reads/s', 'change p50 ms (uncached = 1), busy', 'quiet', 'stale answers', 'failed'],
    rows: all.map(({ name, samples }) => [
      name,
      round(median(samples.map((each) => each.readsPerSecond)), 0),
      changeCell(samples, 'busyChangeMs'),
      changeCell(samples, 'quietChangeMs'),
      `${sum(samples, 'stale')} of ${sum(samples, 'reads')}`,
      sum(samples, 'failed'),
    ]),
    goals: [
      { goal: 'no stale answer', measured: String(stale), met: stale === 0 },
      {
        goal: 'a hit takes the CPU time that it takes in one process, within a tenth',
        measured: spread(hitRatios),
        met: median(hitRatios) <= 1.1,
      },
      ...changeGoal('on busy instances', 'busyChangeMs'),
      ...changeGoal('on quiet instances', 'quietChangeMs'),
    ],
  };
}

async function warmUp(ports: readonly number[], path: string): Promise<void> {
  for (let count = 0; count < 2; count += 1) await phase(new PriceTraffic({ ports, path, ...busyLoad }));
  const deadline = performance.now() + warmUpMsMax;
  const traffic = new PriceTraffic({ ports, path, depth: 0, writers: 3, writerPauseMs: 0 });
  while (traffic.counts.changes < warmUpChanges && performance.now() < deadline) await sleep(100);
  await traffic.stop();
}

async function sample(ports: readonly number[], path: string): Promise<Sample> {
  const busy = await steadily(new PriceTraffic({ ports, path, ...busyLoad }));
  const quiet = await steadily(new PriceTraffic({ ports, path, depth: 0, writers: 1, writerPauseMs: 5 }));
  return {
    reads: busy.counts.reads + quiet.counts.reads,
    readsPerSecond: busy.readsPerSecond,
    stale: busy.counts.stale + quiet.counts.stale,
    failed: busy.counts.failedReads + busy.counts.failedChanges + quiet.counts.failedChanges,
    busyChangeMs: busy.changeMs,
    quietChangeMs: quiet.changeMs,
  };
}

/** The counts, of stale answers too, include the lead-in. */
async function steadily(traffic: PriceTraffic): Promise<Phase> {
  await sleep(leadInMs);
  const before = { ...traffic.counts, at: performance.now() };
  const { counts, changeMs } = await phase(traffic);
  const readsPerSecond = ((counts.reads - before.reads) * 1_000) / (performance.now() - before.at);
  return { counts, readsPerSecond, changeMs: median(changeMs.slice(before.changes)) };
}

/** Of the first instance, with all else that its process does meanwhile. */
async function hitMicros({ instances, ports }: PriceFleet): Promise<number> {
  const pid = instances[0]?.process?.pid as number;
  const before = cpuMicrosOf(pid);
  const load = { ports: ports.slice(0, 1), path: '/toys', depth: 100, writers: 0, writerPauseMs: 0 };
  const { counts } = await phase(new PriceTraffic(load));
  return (cpuMicrosOf(pid) - before) / counts.reads;
}

async function phase(traffic: PriceTraffic): Promise<PriceTraffic> {
  await sleep(phaseMs);
  await traffic.stop();
  return traffic;
}

function sum(samples: readonly Sample[], figure: keyof Sample): number {
  return samples.reduce((total, each) => total + each[figure], 0);
}
