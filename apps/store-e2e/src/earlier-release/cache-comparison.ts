import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual, promisify } from 'node:util';
import { hasPostgres, startPostgres } from '@quorumkit/leader/internal/testing';
import { EarlierRelease } from './earlier-release.js';

/** The N in `fixtures/release-N.tar.gz` of each compared release. */
const releases: Readonly<Record<string, number>> = {
  '0.3.0': 5,
  '0.4.0': 6,
  '0.5.0': 7,
  '0.6.0': 8,
  '0.7.0': 9,
  '0.8.0': 10,
  '0.9.0': 11,
  '0.10.0': 12,
};
const compiler = fileURLToPath(new URL('compile-cache-tests.mjs', import.meta.url));
/** Programs in this folder resolve the packages of this checkout. */
const scratch = fileURLToPath(new URL('../../../../node_modules/.cache', import.meta.url));

type Properties = Readonly<Record<string, unknown>>;

/** Selects among the applications of the differential test. */
interface Selection {
  readonly seed: number;
  /** The values of the `fastPath` option. */
  readonly fastPaths: readonly boolean[];
}

/** An element of the output of `libs/cache/test/releases/record.ts`. */
interface Observation {
  readonly where: Properties;
  readonly result: Properties;
}

/** One property of a result that differs between a release and the current code. */
export interface Difference {
  readonly release: string;
  /** The example or the variations of the generated route, and the request. */
  readonly where: Properties;
  /** For a response: `status`, `body`, `isRevalidated`, `hasHits` or the name of a header. */
  readonly property: string;
  readonly before: Properties;
  readonly now: Properties;
  /** The result without a cache. Only generated applications have one. */
  readonly uncached: Properties | undefined;
}

/** Runs the manuals' examples and the selected applications on each release and on the current build. */
export async function compareCacheWithReleases(selection: Selection): Promise<Difference[]> {
  await mkdir(scratch, { recursive: true });
  const current = await mkdtemp(join(scratch, 'cache-tests-'));
  const installations = await Promise.all(Object.values(releases).map((number) => EarlierRelease.install(number, [])));
  try {
    const folders = [current, ...installations.map((each) => each.fileOf('cache-tests', ''))];
    await node(compiler, ...folders);
    const runs = [
      record(current, selection, 'uncached'),
      ...folders.map((folder) => record(folder, selection, 'cached')),
    ];
    await Promise.allSettled(runs);
    const [uncached = [], now = [], ...earlier] = await Promise.all(runs);
    return Object.keys(releases).flatMap((release, offset) =>
      differences(release, { before: earlier[offset] ?? [], now, uncached }),
    );
  } finally {
    await Promise.all([rm(current, { recursive: true }), ...installations.map((each) => each.remove())]);
  }
}

async function node(...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { maxBuffer: 1e8, timeout: 500_000 })).stdout;
}

async function record(folder: string, selection: Selection, caching: 'cached' | 'uncached'): Promise<Observation[]> {
  // Each run has its own server, because one run's open transactions could delay another's change log.
  const server = hasPostgres ? await startPostgres() : undefined;
  try {
    return JSON.parse(
      await node(join(folder, 'releases/record.js'), JSON.stringify(selection), caching, server?.url ?? ''),
    );
  } finally {
    await server?.dispose();
  }
}

function differences(release: string, runs: Record<'before' | 'now' | 'uncached', Observation[]>): Difference[] {
  if (runs.before.length !== runs.now.length)
    throw new Error(
      `${release} made ${runs.before.length} observations, and the current code made ${runs.now.length}.`,
    );
  const uncachedResults = new Map(runs.uncached.map(({ where, result }) => [JSON.stringify(where), result]));
  return runs.now.flatMap(({ where, result }, offset) => {
    const uncached = uncachedResults.get(JSON.stringify(where));
    const [before, now] = [comparable(runs.before[offset]?.result ?? {}, uncached), comparable(result, uncached)];
    return Object.keys({ ...before, ...now })
      .filter((property) => !isDeepStrictEqual(before[property], now[property]))
      .map((property) => ({ release, where, property, before, now, uncached }));
  });
}

/** Hides the value of an ETag that the cache generates, which is opaque. `isRevalidated` shows whether it works. */
function comparable(result: Properties, uncached: Properties | undefined): Properties {
  return result['etag'] === undefined || result['etag'] === uncached?.['etag'] ? result : { ...result, etag: 'opaque' };
}
