import type { LogEntry, RunState } from './run-state.js';

/** One replica's log at one index. */
export interface LogCell {
  readonly entry: LogEntry | undefined;
  /** The log continues beyond this index, but the recording has no entry here, as after a snapshot. */
  readonly isCompacted?: boolean;
  /** This replica's commit index covers the entry. */
  readonly isCommitted: boolean;
  /** A leader has committed this entry, whether or not any replica still knows that. */
  readonly wasCommitted: boolean;
  /** The committed entry that this replica wrongly lacks at this index. Set only after a safety violation. */
  readonly lacks: LogEntry | undefined;
}

export const columnsMax = 6;

export function cellOf(state: RunState, name: string, index: number): LogCell {
  const { entries, commitIndex, role, term = 0 } = state.of(name);
  const entry = entries.findLast((each) => each.index === index);
  const committed = state.onceCommitted.get(index);
  const isCommitted = entry !== undefined && index <= commitIndex;
  const wasCommitted = entry !== undefined && entry.term === committed?.term;
  // A follower may lag or hold a stale entry. The committed entry is required only on a leader of a later term, and on
  // a replica whose commit index covers it.
  const isCompacted = entry === undefined && index < (entries.at(-1)?.index ?? 0);
  const mustHave = isCommitted || (role === 'leader' && term > (committed?.inTerm ?? Infinity) && !isCompacted);
  const lacks = state.isBroken && mustHave && !wasCommitted ? committed : undefined;
  return { entry, isCompacted, isCommitted, wasCommitted, lacks };
}

/** Returns the log table's columns: the last `columnsMax` indexes that a replica has or that were ever committed. */
export function latestIndexes(state: RunState, names: readonly string[]): readonly number[] {
  const held = names.flatMap((name) =>
    state
      .of(name)
      .entries.slice(-columnsMax)
      .map(({ index }) => index),
  );
  const indexes = new Set([...held, ...[...state.onceCommitted.keys()].slice(-columnsMax)]);
  return [...indexes].sort((one, other) => one - other).slice(-columnsMax);
}
