import type pg from 'pg';
import { hasPostgres } from '@toystore/harness';
import { machineConditions, withoutPostgres } from '../harness/conditions.js';
import { interleavedRounds } from '../harness/interleaved-rounds.js';
import { type GetRound, lightGetLoad } from '../harness/light-get-load.js';
import type { Measurement } from '../harness/measurement.js';
import { PrivateDatabase } from '../harness/private-database.js';
import { steps } from '../harness/progress.js';
import type { ServerProcess } from '../harness/server-process.js';
import { apiKey, articlesSql, newestArticleId, startWriter } from './articles.js';
import { measureCrud } from './crud.js';
import { readsReport, type RouteName, type RouteSeries, type StaleCounts } from './reads-report.js';
import { type RedisServer, startRedis } from './redis-server.js';
import { countStaleReads } from './stale-reads.js';
import { installTypeorm, typeormVersion } from './typeorm.js';

const platforms = ['Express', 'Fastify'] as const;
const roundSeconds = 0.2;
const writeCount = 100;
const headers = { 'x-api-key': apiKey };
/**
 * The warm-up is a number of requests instead of a duration, because V8 optimizes a function after a number of calls.
 */
const warmUpRequests = { hits: 15_000, queries: 2_500 };
/** The minimum warm-up time. The cache needs at least 5 s to detect a route whose requests are always cache misses. */
const warmUpSecondsMin = { hits: 0, queries: 8 };

interface Route {
  readonly name: RouteName;
  readonly server: ServerProcess;
  readonly path: string;
  readonly serves: 'hits' | 'queries';
  readonly beforeRequest?: () => Promise<unknown>;
}

interface Setup {
  readonly platform: string;
  readonly typeormFolder: string;
  readonly redis: RedisServer | undefined;
  readonly rounds: number;
}

/**
 * Measures the CPU time of a TypeORM list endpoint when cached with `followPostgres`, with Redis, or not at all, and
 * that of a typical CRUD endpoint.
 */
export async function benchFollowReads({ rounds = 15 } = {}): Promise<readonly Measurement[]> {
  if (!hasPostgres) return [withoutPostgres('A list endpoint')];
  const typeormFolder = await installTypeorm();
  const measurements: Measurement[] = [];
  for (const platform of steps('platform', platforms)) {
    const redis = await startRedis();
    try {
      const setup = { platform, typeormFolder, redis, rounds };
      measurements.push(await PrivateDatabase.during((database) => measure(database, setup)));
      measurements.push(await PrivateDatabase.during((database) => measureCrud(database, setup)));
    } finally {
      await redis?.stop();
    }
  }
  return measurements;
}

async function measure(database: PrivateDatabase, setup: Setup): Promise<Measurement> {
  const { platform, redis, rounds } = setup;
  const client = await database.connect();
  await client.query(articlesSql);
  const routes = await startRoutes(database, setup);
  // Warm up the database-querying routes first, because their writes would invalidate the other routes' cache entries.
  for (const kind of steps('warm-up', ['queries', 'hits']))
    await Promise.all(routes.filter(({ serves }) => serves === kind).map(warmUp));
  const concurrent = await interleavedRounds(routes, rounds, (route) => load(route, 16));
  const lists = routes.filter(({ path }) => path === '/list');
  const sequential = await interleavedRounds(
    lists,
    Math.ceil(rounds / 3),
    (route) => load(route, 1),
    'sequential round',
  );
  const machine = await machineConditions(client);
  const series: Partial<Record<RouteName, RouteSeries>> = {};
  for (const [offset, route] of routes.entries()) {
    const stale = route.name === 'hit' || route.name === 'redis' ? await staleCountsOf(route, client) : undefined;
    series[route.name] = { concurrent: concurrent[offset] ?? [], sequential: sequential[lists.indexOf(route)], stale };
  }
  const conditions =
    `TypeORM ${typeormVersion}, two joins, 20 rows, a guard; ${rounds} interleaved rounds of ${roundSeconds} s at 16 connections. ` +
    `Stale responses are counted after ${writeCount} writes of each kind. ` +
    (redis ? `cache-manager uses ${redis.program}. ` : 'Neither valkey-server nor redis-server is installed. ') +
    machine;
  return readsReport(series, { platform, conditions });
}

async function startRoutes(database: PrivateDatabase, { platform, typeormFolder, redis }: Setup): Promise<Route[]> {
  const shared = { PLATFORM: platform, TYPEORM_FOLDER: typeormFolder };
  const start = (env: Record<string, string>): Promise<ServerProcess> =>
    database.startApplication('cache/article-server.js', { ...shared, ...env });
  const [plain, following, hitting, floor, stock] = await Promise.all([
    start({ CACHE: 'none' }),
    start({ CACHE: 'following' }),
    // Cache hits get their own server process, as the baseline (`floor`) does, so that garbage from the routes that
    // query the database does not slow them down.
    start({ CACHE: 'following' }),
    start({ CACHE: 'floor' }),
    redis && start({ CACHE: 'redis', REDIS_URL: redis.url }),
  ]);
  const write = await startWriter(database);
  const hits = { path: '/list', serves: 'hits' } as const;
  const written = { path: '/written', serves: 'queries', beforeRequest: write } as const;
  // List compared routes next to each other where possible, so that drift in machine speed affects them alike.
  return [
    { name: 'written', server: following, ...written },
    { name: 'plainWritten', server: plain, ...written },
    { name: 'unmarked', server: following, path: '/unmarked', serves: 'queries' },
    { name: 'plain', server: plain, path: '/list', serves: 'queries' },
    { name: 'floor', server: floor, ...hits },
    { name: 'hit', server: hitting, ...hits },
    ...(stock ? [{ name: 'redis', server: stock, ...hits } as const] : []),
  ];
}

async function warmUp(route: Route): Promise<void> {
  const endsAtMs = performance.now() + warmUpSecondsMin[route.serves] * 1000;
  let count = 0;
  while (count < warmUpRequests[route.serves] || performance.now() < endsAtMs)
    count += (await load(route, 16)).responses;
}

async function load({ server: { url, pid }, path, beforeRequest }: Route, connections: number): Promise<GetRound> {
  // Refill the cache before measuring, because the writes of an earlier round may have invalidated the entry.
  await request('GET', url + path);
  return lightGetLoad({ url: url + path, pid, connections, seconds: roundSeconds, headers, beforeRequest });
}

async function staleCountsOf({ server: { url }, path }: Route, client: pg.Client): Promise<StaleCounts> {
  const read = async (): Promise<number> => {
    const [newest] = JSON.parse(await request('GET', url + path)) as [{ revision: number }];
    return newest.revision;
  };
  const count = async (write: (revision: number) => Promise<unknown>): Promise<number> => {
    const { rows } = await client.query<{ max: number }>('select max(revision) from articles');
    const revisions = Array.from({ length: writeCount }, (_, offset) => (rows[0]?.max ?? 0) + 1 + offset);
    return countStaleReads({ read, write, revisions });
  };
  const update = 'update articles set revision = $1 where id = $2';
  return {
    afterOwnWrites: await count((revision) => request('PUT', `${url}/revision/${revision}`)),
    afterOutsideWrites: await count((revision) => client.query(update, [revision, newestArticleId])),
  };
}

async function request(method: 'GET' | 'PUT', url: string): Promise<string> {
  const response = await fetch(url, { method, headers });
  const body = await response.text();
  if (!response.ok) throw new Error(`${method} ${url} failed with status ${response.status}: ${body}`);
  return body;
}
