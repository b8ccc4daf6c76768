import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual, promisify } from 'node:util';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { isIntended, type Properties } from './cache-changes.js';
import { EarlierRelease, previousRelease } from './earlier-release.js';

const compiler = fileURLToPath(new URL('compile-cache-tests.mjs', import.meta.url));
/** Programs in this folder resolve the packages of this checkout. */
const scratch = fileURLToPath(new URL('../../../../node_modules/.cache', import.meta.url));

/** An element of the output of `libs/cache/test/releases/record.ts`. */
interface Observation {
  readonly where: Properties;
  readonly result: Properties;
}

/**
 * Runs the manual's examples and the seed's generated applications on the previous release and on the current build, and
 * describes each difference that `cache-changes.ts` does not list.
 */
export async function cacheDifferences(seed: number): Promise<string[]> {
  await mkdir(scratch, { recursive: true });
  const current = await mkdtemp(join(scratch, 'cache-tests-'));
  const release = await EarlierRelease.install(previousRelease, []);
  try {
    const previous = release.fileOf('cache-tests', '');
    await node(compiler, current, previous);
    const runs = [
      record(previous, seed, 'cached'),
      record(current, seed, 'cached'),
      record(current, seed, 'uncached'),
    ] as const;
    await Promise.allSettled(runs);
    const [before, now, uncached] = await Promise.all(runs);
    return differences({ before, now, uncached });
  } finally {
    await Promise.all([rm(current, { recursive: true }), release.remove()]);
  }
}

async function node(...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { maxBuffer: 1e8, timeout: 500_000 })).stdout;
}

async function record(folder: string, seed: number, caching: 'cached' | 'uncached'): Promise<Observation[]> {
  // Each run has its own server, because one run's open transactions could delay another's change log.
  const server = hasPostgres ? await startPostgres() : undefined;
  try {
    return JSON.parse(await node(join(folder, 'releases/record.js'), String(seed), caching, server?.url ?? ''));
  } finally {
    await server?.dispose();
  }
}

function differences(runs: Record<'before' | 'now' | 'uncached', Observation[]>): string[] {
  if (runs.before.length !== runs.now.length)
    throw new Error(
      `The previous release made ${runs.before.length} observations, and the current code made ${runs.now.length}.`,
    );
  const uncachedResults = new Map(runs.uncached.map(({ where, result }) => [JSON.stringify(where), result]));
  return runs.now.flatMap(({ where, result }, offset) => {
    const uncached = uncachedResults.get(JSON.stringify(where));
    const [before, now] = [comparable(runs.before[offset]?.result ?? {}, uncached), comparable(result, uncached)];
    return Object.keys({ ...before, ...now })
      .filter((property) => !isDeepStrictEqual(before[property], now[property]))
      .filter((property) => !isIntended({ where, property, before, now, uncached }))
      .map((property) => {
        const [was, is, at] = [before[property], now[property], where].map((value) => JSON.stringify(value));
        return `${property} was ${was} and is ${is} at ${at}`;
      });
  });
}

/** Hides the value of an ETag that the cache generates, which is opaque. `isRevalidated` shows whether it works. */
function comparable(result: Properties, uncached: Properties | undefined): Properties {
  return result['etag'] === undefined || result['etag'] === uncached?.['etag'] ? result : { ...result, etag: 'opaque' };
}
