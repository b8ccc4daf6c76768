import { machineConditions } from '../harness/conditions.js';
import { interleavedRounds } from '../harness/interleaved-rounds.js';
import { type GetLoadOptions, type GetRound, lightGetLoad } from '../harness/light-get-load.js';
import type { Measurement } from '../harness/measurement.js';
import type { PrivateDatabase } from '../harness/private-database.js';
import { reportStep } from '../harness/progress.js';
import type { ServerProcess } from '../harness/server-process.js';
import { apiKey, articlesSql, startWriter } from './articles.js';
import { type CrudComparison, crudReport } from './crud-report.js';
import { typeormVersion } from './typeorm.js';

/** Long enough for several writes in each round of the mixed load. */
const roundSeconds = 1;
/** V8 optimizes a function after a number of calls, and the cache needs at least 5 s to pause a route. */
const warmUpMin = { requests: 2_500, rounds: 8 };
const readsPerWrite = 250;
const popularCount = 100;
const headers = { 'x-api-key': apiKey };

type Load = Pick<GetLoadOptions, 'url' | 'pid' | 'beforeRequest' | 'nextPath'>;

/** Measures the application's CPU time for a route on which the cache saves little: guards and a serializer still run. */
export async function measureCrud(
  database: PrivateDatabase,
  {
    platform,
    typeormFolder,
    rounds,
  }: { readonly platform: string; readonly typeormFolder: string; readonly rounds: number },
): Promise<Measurement> {
  const client = await database.connect();
  await client.query(articlesSql);
  const start = (cache: string): Promise<ServerProcess> =>
    database.startApplication('cache/crud-server.js', {
      PLATFORM: platform,
      TYPEORM_FOLDER: typeormFolder,
      CACHE: cache,
    });
  const [plain, following] = await Promise.all([start('none'), start('following')]);
  const beforeRequest = await startWriter(database);

  const comparison = (offset: number, subject: Load, reference: Load): Promise<CrudComparison> => {
    reportStep('CRUD workload', offset, 3);
    return compare(subject, reference, rounds);
  };
  const comparisons = {
    hit: await comparison(0, at(following, '/articles/1'), at(plain, '/articles/1')),
    mixed: await comparison(1, mixedLoad(following), mixedLoad(plain)),
    paused: await comparison(
      2,
      { ...atRandom(following, '/paused'), beforeRequest },
      { ...atRandom(following, '/unmarked'), beforeRequest },
    ),
  };
  const conditions =
    `TypeORM ${typeormVersion}, one row with two joins, two guards with a query each, ClassSerializerInterceptor; ` +
    `${rounds} interleaved rounds of ${roundSeconds} s at 16 connections. The mixed load reads ${popularCount} articles ` +
    `at random, and its CPU time includes the writes. ${await machineConditions(client)}`;
  return crudReport(comparisons, { platform, conditions });
}

function at({ url, pid }: ServerProcess, path: string): Load {
  return { url: url + path, pid };
}

function atRandom({ url, pid }: ServerProcess, route: string): Load {
  return { url, pid, nextPath: () => `${route}/${1 + Math.floor(Math.random() * popularCount)}` };
}

function mixedLoad(server: ServerProcess): Load {
  let count = 0;
  const beforeRequest = async (): Promise<void> => {
    if (++count % readsPerWrite !== 0) return;
    const response = await fetch(`${server.url}/revision/${count}`, { method: 'PUT', headers });
    if (!response.ok) throw new Error(`A write failed with status ${response.status}: ${await response.text()}`);
  };
  return { ...atRandom(server, '/articles'), beforeRequest };
}

async function compare(subject: Load, reference: Load, rounds: number): Promise<CrudComparison> {
  const loads = [subject, reference];
  await Promise.all(loads.map(warmUp));
  const [measured = [], baseline = []] = await interleavedRounds(loads, rounds, runRound);
  return { measured, baseline };
}

async function warmUp(load: Load): Promise<void> {
  for (let round = 0, count = 0; round < warmUpMin.rounds || count < warmUpMin.requests; round++)
    count += (await runRound(load)).responses;
}

function runRound(load: Load): Promise<GetRound> {
  return lightGetLoad({ ...load, seconds: roundSeconds, headers, connections: 16 });
}
