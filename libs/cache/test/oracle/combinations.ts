import type { Mode } from './modes.js';
import { isIntercepted, isNested, routeOf, usesBridge, type Path, type Reader } from './readers.js';
import { spellings } from './row.js';
import { timings, type Timing } from './timings.js';
import { writes, type Target, type Write } from './writes.js';

export interface Combination {
  readonly mode: Mode;
  readonly reader: Reader;
  readonly write: Write;
  readonly target: Target;
  readonly timing: Timing;
  readonly spelling: keyof typeof spellings;
}

export const namesOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];
export const isSlow = ({ timing }: Combination): boolean => timing.includes('slow');
const joinsCallers = (path: Path): boolean => path.includes("cache-manager's wrap");

/** The combinations that do not run, by reason. */
const exclusions: Readonly<Record<string, (combination: Combination) => boolean>> = {
  // These cannot be written.
  'Only a subscriber has an owner, and only the owner writes its data.': ({ mode, write }) =>
    (mode === 'subscriber') !== (write === "the owner's DELETE"),
  'Only a cache that follows the database sees SQL.': ({ mode, write }) => write === 'SQL' && mode !== 'followPostgres',
  'SQL names no key.': ({ write, target, spelling }) =>
    write === 'SQL' && (target !== 'key' || spelling !== 'the same ID'),
  'A collection has no value to get or set, and no ID.': ({ write, target, spelling }) =>
    target === 'collection' && (/get|set/.test(write) || spelling !== 'the same ID'),
  'A URL is not in a collection, and only the bridge can name it.': ({ reader, write, target }) =>
    reader.paths[0]?.[0] === "Nest's interceptor by URL" && (target === 'collection' || !/del|set/.test(write)),
  "Nest's interceptor would send the version that an owner's value needs to the client.": ({ mode, reader }) =>
    mode === 'subscriber' && reader.paths.some(isIntercepted),
  'Only a nested read has an outer load.': ({ reader, timing }) =>
    timing.includes('outer') && !reader.paths.every(isNested),
  'A route or wrap fails if its load outlasts fillTimeoutMs.': (each) =>
    isSlow(each) && each.reader.paths.some((path) => routeOf(path) !== undefined || path.includes('wrap')),

  // These cannot fail unless another combination does.
  'The SQL of the write already invalidates every entry that is not from the bridge.': ({ mode, reader, write }) =>
    mode === 'followPostgres' && !reader.paths.some(usesBridge) && !/SQL|set/.test(write),

  // The cache cannot see these.
  'SQL does not invalidate a value that was given to set.': ({ reader, write }) =>
    write === 'SQL' && reader.paths.some(usesBridge),
  'get finds nothing on another instance, under another spelling or still loading, so del is never called.': (each) =>
    each.write === 'del if get' &&
    (each.mode === 'acrossInstances' || each.spelling !== 'the same ID' || /during a/.test(each.timing)),
  "cache-manager's wrap gives a late reader the running load's result without calling the bridge.": ({
    reader,
    timing,
  }) => reader.paths.some(joinsCallers) && /during a.*late reader/.test(timing),
  "A load that joins cache-manager's wrap never calls the bridge, so the cache does not learn what it read.": (each) =>
    each.timing === 'after concurrent loads' &&
    !each.reader.reusesKey &&
    each.reader.paths.some((path) => isNested(path) && joinsCallers(path)),
};

/** Crosses the reader with every write, target, timing and spelling. */
export function combinationsOf(mode: Mode, reader: Reader): Combination[] {
  const all: Combination[] = [];
  for (const write of namesOf(writes))
    for (const target of ['key', 'collection'] as const)
      for (const timing of namesOf(timings))
        for (const spelling of namesOf(spellings)) all.push({ mode, reader, write, target, timing, spelling });
  return all.filter((each) => !Object.values(exclusions).some((applies) => applies(each)));
}

/** Whether every read must load, because the cache cannot know that a hit would be correct. */
export function mustLoad(mode: Mode, path: Path): boolean {
  if (routeOf(path)?.check === 'changes arguments') return true;
  return mode === 'followPostgres' && isNested(path) && usesBridge(path);
}
