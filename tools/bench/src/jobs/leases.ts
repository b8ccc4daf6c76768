import { setTimeout as sleep } from 'node:timers/promises';
import { startPostgres } from '@quorumkit/leader/internal/testing';
import { Client } from 'pg';
import { median, medianAndRange } from '../figures.js';
import type { Measurement } from '../measurement.js';
import { JobGroup, type JobMember } from './job-group.js';

/** The median of the windows leaves out the server's own work, such as an autovacuum. */
const windows = 3;
/** Every lease is renewed a whole number of times in a window. */
const windowMs = 20_000;
/** Undefined stands for the default, which depends on what the instances use the group for. */
const leasesMs = [undefined, 1000, 5000, 15_000];

/** What a longer lease saves while a group is idle, and what it costs when the leader fails. */
export async function benchLeases({ rounds = 3 }: { readonly rounds?: number }): Promise<Measurement> {
  const server = await startPostgres({ settings: ['shared_preload_libraries=pg_stat_statements'] });
  const database = new Client(server.url);
  const rows: (string | number)[][] = [];
  const within = async <T>(
    leaseMs: number | undefined,
    workload: 'schedules' | 'cache',
    measure: (group: JobGroup) => Promise<T>,
  ): Promise<T> => {
    const setup = { server: server.url, jobCount: 0, workload, ...(leaseMs !== undefined && { leaseMs }) };
    const group = await JobGroup.start(setup, workload === 'schedules' ? 2 : 3);
    return measure(group).finally(() => group.kill());
  };
  try {
    await database.connect();
    await database.query('CREATE EXTENSION pg_stat_statements');
    for (const leaseMs of leasesMs) {
      const idle = await within(leaseMs, 'schedules', (group) => idleCost(group, database));
      const cached = await within(leaseMs, 'cache', async (group) => [
        ...(await idleCost(group, database)),
        await firstWrite(group, rounds, (leader) => leader.kill()),
        await firstWrite(group, rounds, (leader) => leader.freeze()),
      ]);
      rows.push([leaseMs ?? 'default', ...idle, ...cached]);
    }
  } finally {
    await database.end();
    await server.dispose();
  }
  return {
    title: 'The lease on PostgreSQL',
    conditions: `Idle cost as the median of ${windows} windows of ${windowMs / 1000} s, of two instances that only run jobs and of three with acrossInstances(). Then the duration of a follower's first write through the cache after the leader has failed, in ${rounds} rounds.`,
    columns: [
      'leaseMs',
      'statements/s',
      'WAL, MB/day',
      'with cache: statements/s',
      'WAL, MB/day',
      'after kill -9, s',
      'after SIGSTOP, s',
    ],
    rows,
    goals: [],
  };
}

async function idleCost(group: JobGroup, database: Client): Promise<string[]> {
  const position = async (): Promise<readonly [number, number]> => {
    const { rows } = await database.query<{ statements: string; bytes: string }>(
      `SELECT (SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%') AS statements,
        pg_current_wal_lsn() - '0/0' AS bytes`,
    );
    return [Number(rows[0]?.statements), Number(rows[0]?.bytes)];
  };
  await group.leader();
  await sleep(3000);
  const statements: number[] = [];
  const megabytes: number[] = [];
  for (let window = 0; window < windows; window++) {
    const before = await position();
    await sleep(windowMs);
    const after = await position();
    statements.push(((after[0] - before[0]) * 1000) / windowMs);
    megabytes.push(((after[1] - before[1]) * 86.4) / windowMs);
  }
  return [median(statements).toFixed(1), median(megabytes).toFixed(0)];
}

async function firstWrite(group: JobGroup, rounds: number, fail: (leader: JobMember) => unknown): Promise<string> {
  const seconds: number[] = [];
  for (let turn = 0; turn < rounds; turn++) {
    // Followers need a moment to connect to a new leader.
    await sleep(3000);
    const leader = await group.leader();
    await fail(leader);
    const follower = group.members.find((member) => member !== leader) as JobMember;
    seconds.push((await follower.ask('mutateMs')) / 1000);
    await leader.kill();
    await leader.start();
  }
  return medianAndRange(seconds, 1);
}
