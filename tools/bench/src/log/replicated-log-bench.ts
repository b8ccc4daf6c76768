import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { median, ratiosByRound, round, spread } from '../harness/figures.js';
import type { Measurement } from '../harness/measurement.js';
import { reportStep } from '../harness/progress.js';
import { newFolder } from '../harness/scratch-folder.js';
import { type LogEngine, startLogEngines } from './log-engines.js';
import { LogGroup, payloadBytes, type Proposed } from './log-group.js';

const proposerCounts = [1, 64, 256] as const;

/** One replica group's benchmark results, by number of concurrent proposers. The groups are measured in turns. */
interface Contestant {
  readonly engine: LogEngine;
  readonly group: LogGroup;
  readonly rounds: ReadonlyMap<number, Proposed[]>;
}

/**
 * Measures durable commits in groups of three processes, with the proposers in the leader's process. The groups use
 * embedded Raft, PostgreSQL and etcd, on the same disk and in interleaved rounds. The baseline is one write and one
 * fdatasync at a time.
 */
export async function benchReplicatedLog({ roundMs = 1000, rounds = 5 } = {}): Promise<Measurement> {
  // The folder must be on the disk to be measured, not on a memory file system.
  const folder = await newFolder('bench-replicated-');
  const engines = await startLogEngines();
  const contestants: Contestant[] = [];
  const syncs: number[] = [];
  try {
    for (const [position, engine] of engines.entries()) {
      reportStep('starting group', position, engines.length);
      const group = await LogGroup.start(join(folder, String(position)), engine.server);
      contestants.push({ engine, group, rounds: new Map(proposerCounts.map((count) => [count, []])) });
      await group.propose(64, 1000);
    }
    for (let number = 0; number < rounds; number++) {
      reportStep('round', number, rounds);
      syncs.push(await syncMs(join(folder, `raw-${number}`)));
      for (const count of proposerCounts)
        for (const { group, rounds: done } of contestants) done.get(count)?.push(await group.propose(count, roundMs));
    }
  } finally {
    await Promise.all(contestants.map(({ group }) => group.stop()));
    await Promise.all(engines.map((engine) => engine.dispose()));
    await rm(folder, { recursive: true });
  }
  return toMeasurement(contestants, { syncP50Ms: median(syncs), roundMs });
}

/** Returns the median time in ms to write as many bytes as one log entry has to a file and fdatasync it. */
async function syncMs(path: string): Promise<number> {
  await using file = await open(path, 'wx');
  const bytes = Buffer.alloc(payloadBytes, 1);
  const times: number[] = [];
  for (let count = 0; count < 300; count++) {
    const startedAt = performance.now();
    await file.write(bytes, 0, bytes.length, count * bytes.length);
    await file.datasync();
    times.push(performance.now() - startedAt);
  }
  return median(times);
}

const perSecond = ({ commits, elapsedMs }: Proposed): number => (commits / elapsedMs) * 1000;

function toMeasurement(
  contestants: readonly Contestant[],
  { syncP50Ms, roundMs }: { readonly syncP50Ms: number; readonly roundMs: number },
): Measurement {
  const roundsOf = (contestant: Contestant | undefined, count: number): readonly Proposed[] =>
    contestant?.rounds.get(count) ?? [];
  const [own] = contestants;
  const rows = proposerCounts.flatMap((count) => {
    const baseline = roundsOf(own, count).map(perSecond);
    return contestants.map((contestant) => {
      const done = roundsOf(contestant, count);
      const rates = done.map(perSecond);
      return [
        count,
        contestant.engine.name,
        Math.round(median(rates)),
        spread(ratiosByRound(rates, { to: baseline })),
        median(done.map(({ p50Ms }) => p50Ms)).toFixed(2),
        median(done.map(({ p99Ms }) => p99Ms)).toFixed(2),
        Math.round(median(done.map(({ cpuMs, commits }) => (cpuMs * 1000) / commits))),
      ];
    });
  });
  const ratio = median(roundsOf(own, 1).map(({ p50Ms }) => p50Ms)) / syncP50Ms;
  const at64 = Math.round(median(roundsOf(own, 64).map(perSecond)));
  return {
    title: 'Replicated log: durable commits of a group of three members',
    conditions: `${payloadBytes}-byte commands, all processes and logs on this machine; medians of ${roundsOf(own, 1).length} interleaved rounds of ${roundMs} ms, ratios within a round with their quartiles; write + fdatasync alone: p50 ${syncP50Ms.toFixed(2)} ms`,
    columns: ['proposers', 'log engine', 'commits/s', 'Raft = 1', 'p50 ms', 'p99 ms', 'leader CPU µs/commit'],
    rows,
    goals: [
      { goal: 'one proposer: p50 at most 4 × fdatasync', measured: `${round(ratio)} ×`, met: ratio <= 4 },
      { goal: '64 proposers: at least 12 000 commits/s', measured: `${at64} commits/s`, met: at64 >= 12_000 },
    ],
  };
}
