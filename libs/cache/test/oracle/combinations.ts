import type { Mode } from './modes.js';
import { isNested, usesBridge, type Path, type Reader } from './readers.js';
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
const joinsCallers = (path: Path): boolean => path.includes("cache-manager's wrap");

/** The combinations that do not run, by reason. */
const exclusions: Readonly<Record<string, (combination: Combination) => boolean>> = {
  // These cannot be written.
  'Only a subscriber has an owner, and only the owner writes its data.': ({ mode, write }) =>
    (mode === 'subscriber') !== (write === "the owner's DELETE"),
  'Only a cache that follows the database sees SQL.': ({ mode, write }) => write === 'SQL' && mode !== 'followPostgres',
  'SQL names no key.': ({ write, target, spelling }) =>
    write === 'SQL' && (target !== 'key' || spelling !== 'the same ID'),
  'A collection has no ID.': ({ target, spelling }) => target === 'collection' && spelling !== 'the same ID',
  'Only a subscriber has the bridge.': ({ mode, reader }) => mode !== 'subscriber' && reader.paths.some(usesBridge),
  'Only a nested read has an outer load.': ({ reader, timing }) =>
    timing.includes('outer') && !reader.paths.every(isNested),

  // These cannot fail unless another combination does.
  'The SQL of the write already invalidates every entry.': ({ mode, write }) =>
    mode === 'followPostgres' && write !== 'SQL',

  // The cache cannot see these.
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
export function mustLoad(mode: Mode, [entrance]: Path): boolean {
  return mode === 'followPostgres' && entrance === 'a job';
}
