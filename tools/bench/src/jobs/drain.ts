import { hasPostgres } from '@toystore/harness';
import { machineConditions, withoutPostgres } from '../harness/conditions.js';
import { interleavedRounds } from '../harness/interleaved-rounds.js';
import type { Measurement } from '../harness/measurement.js';
import { PrivateDatabase } from '../harness/private-database.js';
import { Contestant, type Cost } from './contestant.js';
import { costReport } from './cost-report.js';
import { concurrency } from './queue.js';

const title = 'One run of a backlog';
const runs = 10_000;
const warmUpRuns = 1_000;

/** Measures how `LeaderJobs` and graphile-worker drain a backlog of due runs whose handler does nothing. */
export async function benchDrain({ rounds = 3 } = {}): Promise<Measurement> {
  if (!hasPostgres) return withoutPostgres(title);
  return PrivateDatabase.during((first) =>
    PrivateDatabase.during(async (second) => {
      const contestants = [await Contestant.leader(first), await Contestant.peer(second, 'graphile-worker')];
      await interleavedRounds(contestants, 1, (each) => drain(each, warmUpRuns), 'warm-up round');
      const series = await interleavedRounds(contestants, rounds, (each) => drain(each, runs));
      const names = contestants.map(({ name }) => name);
      return {
        title,
        conditions:
          `${rounds} interleaved rounds of ${runs} due runs, at a concurrency of ${concurrency}. ` +
          (await machineConditions(await first.connect())),
        ...costReport(names, series),
      };
    }),
  );
}

async function drain(contestant: Contestant, count: number): Promise<Cost> {
  await contestant.perform('fill', count);
  return contestant.perform('drain', count);
}
