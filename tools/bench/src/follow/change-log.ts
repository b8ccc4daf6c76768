import { setTimeout as sleep } from 'node:timers/promises';
import { hasPostgres } from '@quorumkit/leader/internal/testing';
import type pg from 'pg';
import { interleavedRounds } from '../interleaved-rounds.js';
import type { Measurement } from '../measurement.js';
import { reportStep } from '../progress.js';
import type { BarrierRound } from './barrier-server.js';
import { barrierReport, type LogSample, logSizeReport } from './change-log-report.js';
import { machineConditions, withoutPostgres } from './conditions.js';
import { createCounterTables, increment } from './counters.js';
import { PrivateDatabase } from './private-database.js';

const writesPerSecond = 500;
const catchUpMsMax = 500;
/** The cache verifies its PostgreSQL triggers once a second, and each benchmark round has to include that cost. */
const roundSeconds = 1;
const tables = { written: 1, openTransaction: 2 } as const;

interface Scenario {
  readonly name: string;
  readonly tableCount: number;
  readonly hasOpenTransaction: boolean;
}

/**
 * The first scenario is the baseline. Each scenario has its own PostgreSQL server, because an open transaction affects
 * all snapshots on a server.
 */
const scenarios: readonly Scenario[] = [
  { name: '10 tables', tableCount: 10, hasOpenTransaction: false },
  { name: '500 tables', tableCount: 500, hasOpenTransaction: false },
  { name: '10 tables, an open transaction', tableCount: 10, hasOpenTransaction: true },
];

interface Running {
  readonly name: string;
  readonly instanceUrl: string;
  readonly writer: pg.Client;
  readonly observer: pg.Client;
}

/** Measures, under steady writes, the size of the cache's change log table and the time to poll it before a hit. */
export async function benchFollowLog({ rounds = 6, seconds = 120 } = {}): Promise<readonly Measurement[]> {
  if (!hasPostgres) return [withoutPostgres('The change log')];
  return withScenarios(scenarios, [], async (running) => {
    const writing = new AbortController();
    const [measurements] = await Promise.all([
      measure(running, { rounds, seconds }).finally(() => writing.abort()),
      ...running.map(({ writer }) => writeSteadily(writer, writing.signal)),
    ]);
    return measurements;
  });
}

async function withScenarios<T>(
  [next, ...others]: readonly Scenario[],
  running: readonly Running[],
  use: (running: readonly Running[]) => Promise<T>,
): Promise<T> {
  if (next === undefined) return use(running);
  reportStep('starting database', running.length, scenarios.length);
  return PrivateDatabase.during(async (database) =>
    withScenarios(others, [...running, await start(database, next)], use),
  );
}

async function start(database: PrivateDatabase, { name, tableCount, hasOpenTransaction }: Scenario): Promise<Running> {
  const [writer, observer] = [await database.connect(), await database.connect()];
  await createCounterTables(writer, tableCount);
  // Commit asynchronously, so that the write rate does not depend on the speed of the disk.
  await writer.query('set synchronous_commit = off');
  const { url } = await database.startApplication('barrier-server.js');
  if (hasOpenTransaction) {
    const client = await database.connect();
    await client.query('begin');
    await increment(client, { table: tables.openTransaction, sequence: 0 });
  }
  return { name, instanceUrl: url, writer, observer };
}

async function writeSteadily(client: pg.Client, signal: AbortSignal): Promise<void> {
  let dueAtMs = performance.now();
  for (let sequence = 0; !signal.aborted; sequence++) {
    // A writer that has fallen far behind does not catch up, because that burst would not be a steady load.
    dueAtMs = Math.max(dueAtMs + 1000 / writesPerSecond, performance.now() - catchUpMsMax);
    const aheadMs = dueAtMs - performance.now();
    if (aheadMs > 0) await sleep(aheadMs);
    await increment(client, { table: tables.written, sequence });
  }
}

async function measure(
  running: readonly Running[],
  { rounds, seconds }: { readonly rounds: number; readonly seconds: number },
): Promise<readonly Measurement[]> {
  reportStep(`sampling the log size for ${seconds} s, phase`, 0, 2);
  const sizes = await Promise.all(
    running.map(async (each) => ({ name: each.name, samples: await sampleLog(each, seconds) })),
  );
  reportStep('timing cache hits, phase', 1, 2);
  await interleavedRounds(running, 1, timeBarriers, 'warm-up round');
  const series = await interleavedRounds(running, rounds, timeBarriers);
  const barriers = running.map(({ name }, offset) => ({ name, rounds: series[offset] ?? [] }));
  const machine = await machineConditions((running[0] as Running).observer);
  const writes = `up to ${writesPerSecond} single-row writes/s`;
  return [
    logSizeReport(
      sizes,
      `Sampled for ${seconds} s during ${writes}, with one running instance and default autovacuum settings.`,
    ),
    barrierReport(
      barriers,
      `Sequential hits of cache.wrap during ${writes} to another table, after ${seconds} s of those writes; ` +
        `${rounds} interleaved rounds of ${roundSeconds} s. ${machine}`,
    ),
  ];
}

/** Samples the change log's size once a second. The application serves a few cache hits each time, as a warm-up. */
async function sampleLog({ observer, instanceUrl }: Running, seconds: number): Promise<readonly LogSample[]> {
  const samples: LogSample[] = [];
  const startedAtMs = performance.now();
  for (let second = 1; second <= seconds; second++) {
    await fetchBarrierRound(instanceUrl, 0.03);
    await sleep(Math.max(0, startedAtMs + second * 1000 - performance.now()));
    const { rows } = await observer.query<LogSample>(`
      select count(*)::int as rows, pg_total_relation_size('quorumkit_cache.changes')::float8 as bytes,
        (select sum(value)::int from counters_${tables.written}) as writes
      from quorumkit_cache.changes`);
    samples.push(...rows);
  }
  return samples;
}

function timeBarriers({ instanceUrl }: Running): Promise<BarrierRound> {
  return fetchBarrierRound(instanceUrl, roundSeconds);
}

async function fetchBarrierRound(instanceUrl: string, seconds: number): Promise<BarrierRound> {
  return (await (await fetch(`${instanceUrl}/${seconds}`)).json()) as BarrierRound;
}
