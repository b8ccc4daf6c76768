import { hasPostgres } from '@toystore/harness';
import { machineConditions, withoutPostgres } from '../harness/conditions.js';
import { interleavedRounds } from '../harness/interleaved-rounds.js';
import type { Measurement } from '../harness/measurement.js';
import { PrivateDatabase } from '../harness/private-database.js';
import { Contestant } from './contestant.js';
import { costReport } from './cost-report.js';

const title = 'One call of schedule';
const calls = 500;
const warmUpRounds = 2;

/** Measures `LeaderJobs.schedule` as a request handler calls it, on the leader and on a follower, and pg-boss's `send`. */
export async function benchSchedule({ rounds = 5 } = {}): Promise<Measurement> {
  if (!hasPostgres) return withoutPostgres(title);
  return PrivateDatabase.during((first) =>
    PrivateDatabase.during((second) =>
      PrivateDatabase.during(async (third) => {
        const contestants = [
          await Contestant.leader(first),
          await Contestant.follower(second),
          await Contestant.peer(third, 'pg-boss'),
        ];
        await interleavedRounds(contestants, warmUpRounds, (each) => each.perform('schedule', calls), 'warm-up round');
        const series = await interleavedRounds(contestants, rounds, (each) => each.perform('schedule', calls));
        const names = contestants.map(({ name }) => name);
        return {
          title,
          conditions:
            `${rounds} interleaved rounds of ${calls} calls, one at a time; a follower's CPU time includes its leader's. ` +
            (await machineConditions(await first.connect())),
          ...costReport(names, series),
        };
      }),
    ),
  );
}
