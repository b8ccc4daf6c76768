import { invariant } from '@quorumkit/raft/internal';
import type { Entry, HardState, LogIndex, PersistBatch, StoredState, Term } from '@quorumkit/raft';

/**
 * The metadata that a store needs to validate the next batch, which is everything in the log except the data. The file
 * store and the memory store both maintain an outline, so they reject a batch that would corrupt the log before writing
 * any of it.
 */
export interface LogOutline {
  hardState: HardState;
  /** The index and term of the newest snapshot. Both are 0 if there is no snapshot. */
  snapshot: { readonly index: LogIndex; readonly term: Term };
  lastIndex: LogIndex;
  /**
   * The terms of the entries after the snapshot, run-length encoded in ascending order. Each run starts at its index
   * `from`.
   */
  readonly terms: TermRun[];
}

interface TermRun {
  readonly from: LogIndex;
  readonly term: Term;
}

/** A validated batch. Its changes are applied in this order: hard state, truncation, snapshot, entries. */
export interface BatchPlan {
  readonly batch: PersistBatch;
  /** The index of the first entry to remove, or undefined if no entries are removed. */
  readonly truncateFrom: LogIndex | undefined;
}

export function emptyOutline(): LogOutline {
  return {
    hardState: { term: 0 as Term, votedFor: undefined },
    snapshot: { index: 0 as LogIndex, term: 0 as Term },
    lastIndex: 0 as LogIndex,
    terms: [],
  };
}

/** Whether nothing was ever appended to the log, not even a vote. */
export function isEmptyOutline({ hardState, snapshot, lastIndex }: LogOutline): boolean {
  return hardState.term === 0 && hardState.votedFor === undefined && snapshot.index === 0 && lastIndex === 0;
}

export function outlineOf({ hardState, snapshot, entries }: StoredState): LogOutline {
  const outline = emptyOutline();
  outline.hardState = hardState;
  if (snapshot !== undefined) replaceThrough(outline, snapshot.index, snapshot.term);
  extend(outline, entries);
  return outline;
}

/**
 * Returns the term of the entry at `index`, or the snapshot's term if the snapshot ends there. Returns undefined if
 * `index` is outside the log.
 */
export function termAt(outline: LogOutline, index: LogIndex): Term | undefined {
  if (index === outline.snapshot.index) return outline.snapshot.term;
  if (index < outline.snapshot.index || index > outline.lastIndex) return undefined;
  return outline.terms.findLast((run) => run.from <= index)?.term;
}

/**
 * Validates a batch against the log and applies it to the outline.
 *
 * A snapshot replaces the log up to and including its index. Later entries are retained only if the log has an entry
 * with the snapshot's index and term. Otherwise, the whole log conflicts with the snapshot and is discarded (Raft
 * figure 13, rules 6 and 7).
 *
 * Throws an `InvariantViolation` if the batch is inconsistent with the stored state, so that applying it would lose
 * acknowledged entries or cast two votes in one term.
 */
export function advance(outline: LogOutline, batch: PersistBatch): BatchPlan {
  checkHardState(outline.hardState, batch.hardState);
  if (batch.hardState !== undefined) outline.hardState = batch.hardState;
  let truncateFrom = truncate(outline, batch.truncateFrom);
  if (batch.snapshot !== undefined) {
    const { index, term } = batch.snapshot;
    invariant(
      index > outline.snapshot.index,
      `a snapshot must move the start of the log forward: it is at ${outline.snapshot.index}, and the new snapshot is at ${index}`,
    );
    if (termAt(outline, index) !== term) {
      const cut = truncate(outline, (outline.snapshot.index + 1) as LogIndex);
      truncateFrom = cut ?? truncateFrom;
    }
    replaceThrough(outline, index, term);
  }
  extend(outline, batch.entries);
  return { batch, truncateFrom };
}

function checkHardState(current: HardState, next: HardState | undefined): void {
  if (next === undefined) return;
  invariant(next.term >= current.term, `a term must not decrease: stored ${current.term}, now ${next.term}`);
  invariant(
    next.term > current.term || current.votedFor === undefined || next.votedFor === current.votedFor,
    `a replica must vote only once per term: voted for ${current.votedFor} in term ${current.term}, now for ${next.votedFor}`,
  );
}

function truncate(outline: LogOutline, from: LogIndex | undefined): LogIndex | undefined {
  if (from === undefined || from > outline.lastIndex) return undefined;
  invariant(
    from > outline.snapshot.index,
    `entries of a snapshot are committed: cannot truncate from ${from}, the snapshot is at ${outline.snapshot.index}`,
  );
  outline.lastIndex = (from - 1) as LogIndex;
  while (outline.terms.length > 0 && outline.terms[outline.terms.length - 1]!.from >= from) outline.terms.pop();
  return from;
}

function replaceThrough(outline: LogOutline, index: LogIndex, term: Term): void {
  const following = outline.terms.findLastIndex((run) => run.from <= index + 1);
  const first = outline.terms[following];
  outline.terms.splice(0, following + 1);
  if (outline.lastIndex > index && first !== undefined) {
    outline.terms.unshift({ from: (index + 1) as LogIndex, term: first.term });
  }
  outline.snapshot = { index, term };
  if (outline.lastIndex < index) outline.lastIndex = index;
}

function extend(outline: LogOutline, entries: readonly Entry[]): void {
  let lastTerm = outline.terms.at(-1)?.term ?? outline.snapshot.term;
  for (const { index, term } of entries) {
    // The conditions are tested outside `invariant` so that the messages are built only on failure, because this loop
    // runs for every entry.
    if (index !== outline.lastIndex + 1)
      invariant(false, `entries must be contiguous: the log ends at ${outline.lastIndex}, got ${index}`);
    if (term < lastTerm)
      invariant(false, `terms must not decrease along the log: entry ${index} has ${term} after ${lastTerm}`);
    if (term > lastTerm || outline.terms.length === 0) outline.terms.push({ from: index, term });
    outline.lastIndex = index;
    lastTerm = term;
  }
}
