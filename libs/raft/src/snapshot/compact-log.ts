import type { LogIndex } from '../ids.js';
import { invariant } from '../invariant.js';
import type { RaftState } from '../state.js';

/**
 * Compacts the log after the driver has taken a snapshot at `index`, because recovery no longer needs the entries that
 * it covers (Raft §7). Some of them stay in memory for followers that lag slightly, because sending entries is cheaper
 * than sending a snapshot.
 */
export function compactLog(raft: RaftState, taken: { readonly index: LogIndex; readonly data: Uint8Array }): void {
  invariant(
    taken.index <= raft.commitIndex,
    () => `only committed entries can be in a snapshot: ${taken.index} is after ${raft.commitIndex}`,
  );
  if (taken.index <= (raft.log.snapshot?.index ?? 0)) return;
  const term = raft.log.termAt(taken.index);
  invariant(term !== undefined, () => `entry ${taken.index} is in the log until it is compacted`);
  // Store the configuration in the snapshot, because its entry may be discarded here and on any follower that installs
  // the snapshot.
  const configuration = raft.membership.recordedAt(taken.index);
  const snapshot = { index: taken.index, term, data: taken.data, configuration };
  raft.log.holdSnapshot(snapshot);
  raft.membership.compactedThrough(taken.index);
  raft.log.compactThrough(lastIndexToDiscard(raft, taken.index));
  raft.out.snapshot = snapshot;
  raft.trace({ kind: 'logCompacted', index: taken.index });
}

/**
 * Returns the index of the last entry to discard, so that the remaining entries fit within `trailingEntries` and
 * `trailingBytes`.
 */
function lastIndexToDiscard({ log, options }: RaftState, through: LogIndex): number {
  const earliest = Math.max(through - options.trailingEntries, log.firstIndex - 1);
  let bytes = 0;
  for (let index = through; index > earliest; index = (index - 1) as LogIndex) {
    bytes += log.entryAt(index)?.data.byteLength ?? 0;
    if (bytes > options.trailingBytes) return index;
  }
  return earliest;
}
