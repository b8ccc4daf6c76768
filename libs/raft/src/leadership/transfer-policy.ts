import type { ReplicaId } from '../ids.js';
import type { HandOverReason } from '../input.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { isOwnDiskSlow, noteSlowWrites } from './disk-speed.js';
import { prioritySuccessor } from './priority-takeover.js';
import { healthySuccessors } from './successors.js';
import { startTransfer } from './transfer.js';

/** A leadership transfer that is due, with its reason and the possible successors. */
export interface HandOver {
  readonly reason: HandOverReason;
  /** The possible successors, best first. The list is never empty. */
  readonly successors: readonly ReplicaId[];
}

/** Decides whether the leader should transfer leadership. A leader without a suitable successor remains the leader. */
export function decideHandOver(raft: RaftState, { isFit }: { readonly isFit: boolean }): HandOver | undefined {
  const { leadership } = raft;
  if (leadership === undefined || leadership.transfer !== undefined) return undefined;
  if (isOwnDiskSlow(raft, leadership)) return handOverTo(healthySuccessors(raft, leadership), 'slowDisk');
  if (!isFit) return handOverTo(healthySuccessors(raft, leadership), 'unfit');
  const successor = prioritySuccessor(raft, leadership);
  return successor && handOverTo([successor], 'priority');
}

function handOverTo(followers: readonly Follower[], reason: HandOverReason): HandOver | undefined {
  return followers.length === 0 ? undefined : { reason, successors: followers.map(({ peer }) => peer) };
}

/**
 * Runs at each heartbeat, and starts a leadership transfer if one is due. With `driverHandsOver`, the driver instead
 * queries the same decision, and stops its own work before it starts the transfer.
 */
export function considerLeadershipTransfer(raft: RaftState, leadership: Leadership): void {
  noteSlowWrites(raft, leadership);
  if (raft.options.driverHandsOver === true) return;
  const due = decideHandOver(raft, { isFit: true });
  if (due !== undefined) startTransfer(raft, { target: due.successors[0], reason: due.reason });
}
