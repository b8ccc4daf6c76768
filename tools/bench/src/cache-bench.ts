import { randomBytes } from 'node:crypto';
import type { LocalStore } from '@toystore/lab';
import { pidOf, withStore } from './bench-store.js';
import { bodyOf, cacheContestants, titleOf } from './cache-contestants.js';
import { type DeleteTarget, measureDeletes, warmUpCount } from './cache-deletes.js';
import { startNginxCache } from './cache-nginx.js';
import { type CacheGeneration, reportCache, titles } from './cache-report.js';
import { loadGet, type LoadFigures } from './http-load.js';
import type { Measurement } from './measurement.js';
import { reportStep, steps } from './progress.js';
import { startBenchServer, type ServerProcess } from './server-process.js';

const path = '/products/tux';
const connections = 16;
const deleteRounds = 5;
const warmUpRounds = 3;

interface Contestant {
  readonly name: string;
  readonly url: string;
  readonly pid: number;
  readonly body: string;
  readonly rounds: LoadFigures[];
}

interface Extent {
  readonly secret: string;
  readonly rounds: number;
  readonly seconds: number;
  readonly deletes: number;
}

/**
 * Measures a hit of one product and of 100, on Express and Fastify, beside Nest's own interceptor. A bare Fastify route,
 * the store's frontend and, if it is installed, nginx serve one product for comparison. Each server is a separate
 * process, and they are measured in interleaved rounds. The latency of a DELETE is measured afterwards.
 *
 * Everything is repeated with several generations of processes, because the result of JIT compilation varies between
 * processes and then persists.
 */
export async function benchCache({
  generations = 3,
  rounds = 7,
  seconds = 0.5,
  deletes = 800,
} = {}): Promise<Measurement> {
  const secret = randomBytes(32).toString('base64url');
  const measured: CacheGeneration[] = [];
  for (let number = 0; number < generations; number += 1) {
    reportStep('set of server processes', number, generations);
    measured.push(
      await withStore((store) => measureGeneration(store, { secret, rounds, seconds, deletes }), {
        // Request logging is not part of the comparison.
        env: { CLUSTER_SECRET: secret, LOG_LEVEL: 'warn' },
      }),
    );
  }
  return reportCache(measured, { rounds, seconds, connections });
}

async function measureGeneration(
  store: LocalStore,
  { secret, rounds, seconds, deletes }: Extent,
): Promise<CacheGeneration> {
  const body = await (await fetch(`${store.url}${path}`)).text();
  const started: ServerProcess[] = [];
  const contestants: Contestant[] = [];
  const enter = (name: string, { url, pid }: { readonly url: string; readonly pid: number }, rows = 1): void => {
    contestants.push({ name, url: `${url}${path}`, pid, body: bodyOf(body, rows), rounds: [] });
  };
  const start = async (script: string, env: Record<string, string>): Promise<ServerProcess> => {
    const server = await startBenchServer(script, env);
    started.push(server);
    return server;
  };
  try {
    const bare = await start('bare-fastify.js', { BODY: body });
    enter(titles.bare, bare);
    enter(titles.store, { url: store.url, pid: await pidOf(store, 'frontend') });
    for (const contestant of steps('starting server', cacheContestants)) {
      const env = { BODY: bodyOf(body, contestant.rows), CONTESTANT: titleOf(contestant) };
      enter(titleOf(contestant), await start('cache-server.js', env), contestant.rows);
    }
    const nginx = await startNginxCache(bare.url, path);
    if (nginx !== undefined) {
      started.push(nginx);
      enter(titles.nginx, nginx);
    }
    for (const contestant of contestants) await requireBody(contestant);
    await runRounds(contestants, { rounds, seconds });
    const receiver = 'cache';
    const env = { CLUSTER_SECRET: secret, RECEIVER: receiver, ENTRIES: String(warmUpCount + deleteRounds * deletes) };
    const cacheAlone = async (mode: 'framework' | 'raw'): Promise<string> =>
      (await start('invalidation-server.js', { ...env, WAY: mode })).url;
    const held = (number: number): string => `products/p${number}`;
    const deletesMs = await measureDeletes(
      [
        { name: titles.bareDelete, url: bare.url, receiver, key: () => 'products/tux' },
        { name: titles.frameworkDelete, url: await cacheAlone('framework'), receiver, key: held },
        { name: titles.rawDelete, url: await cacheAlone('raw'), receiver, key: held },
        frontendOf(store),
      ],
      { secret, rounds: deleteRounds, count: deletes },
    );
    return { contestants, deletes: deletesMs };
  } finally {
    for (const server of started) await server.stop();
  }
}

/**
 * Returns the store's frontend as a target for cache invalidations (DELETE). The invalidated product does not exist, so
 * no entry is evicted, but the rest of the work is the same.
 */
function frontendOf(store: LocalStore): DeleteTarget {
  const frontend = store.services.find(({ name }) => name === 'frontend')?.spec;
  if (frontend === undefined) throw new Error('The store has no frontend.');
  return {
    name: titles.storeDelete,
    url: `http://127.0.0.1:${frontend.env['INTERNAL_PORT']}`,
    receiver: frontend.nodeId,
    key: () => 'products/not-a-toy',
  };
}

async function requireBody({ name, url, body }: Contestant): Promise<void> {
  for (let time = 0; time < 2; time += 1) {
    const text = await (await fetch(url)).text();
    if (text !== body) throw new Error(`${name} returned ${text} instead of ${body}.`);
  }
}

/** Measures every server once per round, in rotating order, so that a slow period of the machine affects all. */
async function runRounds(
  contestants: readonly Contestant[],
  { rounds, seconds }: { rounds: number; seconds: number },
): Promise<void> {
  for (let number = 1 - warmUpRounds; number <= rounds; number += 1) {
    if (number > 0) reportStep('round', number - 1, rounds);
    else reportStep('warm-up round', warmUpRounds + number - 1, warmUpRounds);
    for (let turn = 0; turn < contestants.length; turn += 1) {
      const contestant = contestants[(warmUpRounds + number + turn) % contestants.length] as Contestant;
      const load = await loadGet({ url: contestant.url, pid: contestant.pid, seconds, connections });
      if (number > 0) contestant.rounds.push(load);
    }
  }
}
