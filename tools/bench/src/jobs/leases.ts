import { setTimeout as sleep } from 'node:timers/promises';
import { startPostgres } from '@quorumkit/leader/internal/testing';
import { Client } from 'pg';
import { median, medianAndRange } from '../figures.js';
import type { Measurement } from '../measurement.js';
import { reportStep, steps } from '../progress.js';
import { JobGroup, type JobMember } from './job-group.js';

/** The number of idle load measurements. Their median excludes PostgreSQL's background work, such as autovacuum. */
const windows = 5;
const windowMs = 5000;
/** The measurement window for a group that only runs jobs and has the default leader lease. It spans three renewals. */
const defaultWindowMs = 20_000;
const leasesMs = [1000, 5000, 15_000];

/** Measures how much a longer leader lease reduces the idle load on PostgreSQL, and how much it delays failover. */
export async function benchLeases({ rounds = 3 }: { readonly rounds?: number }): Promise<Measurement> {
  const server = await startPostgres({ settings: ['shared_preload_libraries=pg_stat_statements'] });
  const database = new Client(server.url);
  const rows: (string | number)[][] = [];
  let byDefault: string;
  try {
    await database.connect();
    reportStep('default lease, idle window', 0, 1);
    byDefault = await defaultCost(server.url, database);
    for (const leaseMs of steps('lease duration', leasesMs)) {
      const setup = { server: server.url, jobCount: 0, leaseMs };
      const idle = await JobGroup.during({ ...setup, workload: 'schedules' }, (group) => idleCost(group, database));
      const cached = await JobGroup.during({ ...setup, workload: 'cache' }, async (group) => [
        ...(await idleCost(group, database)),
        await firstWrite(group, rounds, (leader) => leader.kill()),
        await firstWrite(group, rounds, (leader) => leader.freeze()),
      ]);
      rows.push([leaseMs, ...idle, ...cached]);
    }
  } finally {
    await database.end();
    await server.dispose();
  }
  return {
    title: 'The lease on PostgreSQL',
    conditions: `Three instances. Idle cost as the median of ${windows} windows of ${windowMs / 1000} s, without and with acrossInstances(). Then the duration of a follower's first write through the cache after the leader has failed, in ${rounds} rounds. With the default lease, two idle instances that only run jobs cost ${byDefault}.`,
    columns: [
      'leaseMs',
      'commits/s',
      'WAL, MB/day',
      'with cache: commits/s',
      'WAL, MB/day',
      'after kill -9, s',
      'after SIGSTOP, s',
    ],
    rows,
    goals: [],
  };
}

async function defaultCost(server: string, database: Client): Promise<string> {
  const statementsSql = "SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'";
  await database.query('CREATE EXTENSION pg_stat_statements');
  const group = await JobGroup.start({ server, jobCount: 0, workload: 'schedules' }, 2);
  try {
    await group.leader();
    await sleep(3000);
    const [statements, megabytes] = await ratesOver(defaultWindowMs, database, statementsSql);
    return `${statements.toFixed(1)} statements/s and ${megabytes.toFixed(0)} MB of WAL a day`;
  } finally {
    await group.kill();
  }
}

async function idleCost(group: JobGroup, database: Client): Promise<string[]> {
  const slotsSql =
    'SELECT sum(last) FROM (SELECT max(slot) AS last FROM quorumkit.quorumkit_log GROUP BY name) AS logs';
  await group.leader();
  await sleep(3000);
  const rates: Rates[] = [];
  for (let window = 0; window < windows; window++) {
    reportStep('idle window', window, windows);
    rates.push(await ratesOver(windowMs, database, slotsSql));
  }
  return [
    median(rates.map(([commits]) => commits)).toFixed(1),
    median(rates.map(([, megabytes]) => megabytes)).toFixed(0),
  ];
}

type Rates = readonly [countPerSecond: number, walMegabytesPerDay: number];

/** Measures how fast the number that `counterSql` selects and PostgreSQL's write-ahead log grow. */
async function ratesOver(durationMs: number, database: Client, counterSql: string): Promise<Rates> {
  const position = async (): Promise<readonly [number, number]> => {
    const { rows } = await database.query<{ count: string; bytes: string }>(
      `SELECT (${counterSql}) AS count, pg_current_wal_lsn() - '0/0' AS bytes`,
    );
    return [Number(rows[0]?.count), Number(rows[0]?.bytes)];
  };
  const before = await position();
  await sleep(durationMs);
  const after = await position();
  return [((after[0] - before[0]) * 1000) / durationMs, ((after[1] - before[1]) * 86.4) / durationMs];
}

async function firstWrite(group: JobGroup, rounds: number, fail: (leader: JobMember) => unknown): Promise<string> {
  const seconds: number[] = [];
  for (let turn = 0; turn < rounds; turn++) {
    reportStep('failover', turn, rounds);
    // Followers need a moment to connect to a new leader.
    await sleep(3000);
    const leader = await group.leader();
    await fail(leader);
    const follower = group.members.find((member) => member !== leader) as JobMember;
    seconds.push((await follower.request('mutateMs')) / 1000);
    await leader.kill();
    await leader.start();
  }
  return medianAndRange(seconds, 1);
}
