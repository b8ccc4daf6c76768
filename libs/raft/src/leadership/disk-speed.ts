import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';

// This file defines when a disk counts as slow or fast for the purpose of leadership transfers.
//
// By default:
// - The leader's disk is slow if a batch has stalled and the followers have committed entries beyond it.
// - A follower's disk is fast if its last write took less than half of the minimum election timeout.
// - After a slow write, a follower cannot take over until it has completed a fast write.
// - Any follower can replace a slow leader, but one with a fast disk is preferred.
//
// With `slowFsyncMs`:
// - The leader's disk is slow if a batch has stalled, or if the median write takes at least `slowFsyncMs`.
// - A follower's disk is fast if its last write took less than half of the time that is slow for a leader.
// - A slow write restarts the follower's wait for leadership (`priorityTakeoverStableMs`).
// - Only a follower with a fast disk can replace a slow leader.

const windowBatches = 8;

export function hasFsyncLimit(raft: RaftState): boolean {
  return raft.options.slowFsyncMs !== undefined;
}

/**
 * Records the duration of a write on the leader. Call it before the batch `sequence` is marked as durable. Only writes
 * that complete while the replica is the leader are recorded.
 */
export function noteOwnWrite({ leadership, durability, now }: RaftState, sequence: number): void {
  if (leadership === undefined || durability.waitingSince === undefined || durability.isDurable(sequence)) return;
  leadership.recentWritesMs.push(now - durability.waitingSince);
  if (leadership.recentWritesMs.length > windowBatches) leadership.recentWritesMs.shift();
}

/**
 * Returns whether the leader's own disk is slow. The group can commit without that disk, and heartbeats do not use it,
 * so a stall would otherwise go unnoticed. Meanwhile, the leader accumulates unwritten entries, and one more failure
 * would stop the group.
 */
export function isOwnDiskSlow(raft: RaftState, { recentWritesMs }: Leadership): boolean {
  const { storageStallMs, slowFsyncMs } = raft.options;
  const { waitingSince, durableIndex } = raft.durability;
  const isStalled = storageStallMs > 0 && waitingSince !== undefined && raft.now - waitingSince >= storageStallMs;
  if (slowFsyncMs === undefined) return isStalled && raft.commitIndex > durableIndex;
  const isOftenSlow =
    slowFsyncMs > 0 && recentWritesMs.length === windowBatches && median(recentWritesMs) >= slowFsyncMs;
  return isStalled || isOftenSlow;
}

function median(values: readonly number[]): number {
  return [...values].sort((left, right) => left - right)[Math.floor(values.length / 2)] ?? 0;
}

/**
 * Returns whether the follower's disk is fast enough for an election. A successor must persist its own vote within an
 * election timeout, or the group has no leader for that long.
 */
export function isQuickToElect(raft: RaftState, follower: Follower): boolean {
  return follower.lastWriteTookMs < raft.options.electionTimeoutMinMs / 2;
}

/** Returns whether the follower's disk is fast enough that, as leader, it would not step down for a slow disk. */
export function isQuickToLead({ options }: RaftState, follower: Follower): boolean {
  const slowMs = Math.min(options.slowFsyncMs || Infinity, options.storageStallMs || Infinity);
  return slowMs === Infinity || follower.lastWriteTookMs < slowMs / 2;
}

/**
 * Returns whether no AppendEntries request to the follower is overdue. The duration of the last write is not
 * sufficient, because the last completed write of a stalled disk may have been fast.
 */
export function keepsUp(follower: Follower): boolean {
  return follower.state === 'replicate';
}

/**
 * Returns the time since which the follower's disk has shown no sign of being slow, or `Infinity` if it currently does.
 */
export function diskTrustedSince(raft: RaftState, follower: Follower): number {
  if (!hasFsyncLimit(raft)) return isQuickToElect(raft, follower) ? -Infinity : Infinity;
  // A follower must be stable for `priorityTakeoverStableMs` before it takes over, and a slow write restarts that wait.
  // No fast write has to follow: while nothing is written, a slow disk does no harm, and it may have been fixed.
  return keepsUp(follower) ? lastSlowWriteAt(raft, follower) : Infinity;
}

/**
 * Records which followers' last writes were slow. It runs once per heartbeat instead of on every response, so that one
 * slow write among thousands does not delay a leadership transfer to a higher-priority follower.
 */
export function noteSlowWrites(raft: RaftState, leadership: Leadership): void {
  for (const follower of leadership.voters) follower.slowWriteAt = lastSlowWriteAt(raft, follower);
}

function lastSlowWriteAt(raft: RaftState, follower: Follower): number {
  return isQuickToLead(raft, follower) ? follower.slowWriteAt : follower.lastWriteAt;
}
