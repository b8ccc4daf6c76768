import type { ReplicaId, StoredState, Term } from '@quorumkit/raft';
import type { GroupMember } from '../../primitives/member.js';
import type { LogStore } from '../../log-store/log-store.js';
import { type Clock, sleep } from '../../primitives/clock.js';

/** What another member reports about its own log. */
export interface PeerHistory {
  /**
   * - `some`: the member has a log, or knows that the group has one.
   * - `none`: the member has no log and knows of none.
   * - `unknown`: the member has not opened its store yet, or has closed it.
   */
  readonly history: 'unknown' | 'none' | 'some';
  readonly term: number;
  /** The boot id of the responding process. */
  readonly bootId?: string | undefined;
  /**
   * The boot ids of the processes that also had no log when the responding process determined that its group was new.
   */
  readonly beganWith?: readonly string[] | undefined;
}

/** Queries a member about its log. Rejects if there is no usable response. */
export type QueryPeerHistory = (member: GroupMember) => Promise<PeerHistory>;

export interface FirstStartSettings {
  /** All other members that this member knows of. */
  readonly others: readonly GroupMember[];
  readonly bootId: string;
  readonly clock: Clock;
  readonly query: QueryPeerHistory;
  /** Returns true if the replica has been stopped, so that `decideFirstStart` can stop querying the other members. */
  readonly isStopped: () => boolean;
  /** Called when the decision has to wait for members that do not respond, and again whenever that set changes. */
  readonly waiting: (silent: readonly string[]) => void;
}

/** Why this member starts with no Raft data (a new group or a lost disk), according to the other members. */
export type FirstStart =
  /**
   * Every other member's log is also empty, or was empty at some time since this process started. The group therefore
   * committed nothing before this process started.
   */
  | { readonly kind: 'newGroup'; readonly term: Term; readonly beganWith: readonly string[] }
  /** The member `witness` has a log, so this member has lost its store or is starting late. */
  | { readonly kind: 'lostStore'; readonly witness: string }
  | { readonly kind: 'stopped' };

const roundPauseMs = { first: 25, longest: 500 };

/** Returns true if nothing was ever stored, not even a vote. */
export function isEmptyStore({ hardState, snapshot, entries, storeId }: StoredState): boolean {
  return hardState.term === 0 && snapshot === undefined && entries.length === 0 && storeId === undefined;
}

/**
 * Determines whether an empty store belongs to a new group or replaces a lost disk. The two cases look the same
 * locally. A replica that mistook a lost disk for a new group could vote twice in one term, or help to elect a leader
 * that lacks committed entries.
 *
 * The replica therefore queries the other members. **One** member with a log proves that the group exists, but the
 * group is proven to be new only if **all** other members have none. A member that does not respond may be the one with
 * the data, so the replica waits for it, and neither votes nor starts an election.
 *
 * Only responses from the same round are combined, because a member that was empty a second ago may have been elected
 * since. Such a member has a log, but can still prove that the group is new. For example, A, B and C all start for the
 * first time:
 *
 * 1. A queries the others, but C is not listening yet.
 * 2. C starts listening, learns that A and B are empty, and is elected with B's vote.
 * 3. A queries again, and C now has a log.
 *
 * If A concluded that it had lost its store, it could not vote until it had been restored, and the group that has just
 * become ready would not survive the loss of its leader. To avoid that, C reports in `beganWith` the processes that
 * were empty in step 2, and A finds itself among them.
 */
export async function decideFirstStart(settings: FirstStartSettings): Promise<FirstStart> {
  const { others, bootId, clock, query, isStopped, waiting } = settings;
  let reported = '';
  for (let pauseMs = roundPauseMs.first; ; pauseMs = Math.min(pauseMs * 2, roundPauseMs.longest)) {
    const peers = await Promise.all(
      others.map((member) => query(member).catch((): PeerHistory => ({ history: 'unknown', term: 0 }))),
    );
    if (isStopped()) return { kind: 'stopped' };
    const term = Math.max(0, ...peers.map((peer) => peer.term)) as Term;
    // Look for a peer that saw this process without Raft data when the group was new. That peer's term is at least that
    // of any election in which this member may have voted before losing a disk.
    const companion = peers.find(({ beganWith }) => beganWith?.includes(bootId));
    if (companion?.beganWith !== undefined) return { kind: 'newGroup', term, beganWith: companion.beganWith };
    const witness = others.find((_, position) => peers[position]?.history === 'some');
    if (witness !== undefined) return { kind: 'lostStore', witness: witness.id };
    const silent = others.filter((_, position) => peers[position]?.history !== 'none').map(({ id }) => id);
    if (silent.length === 0) return { kind: 'newGroup', term, beganWith: peers.flatMap((peer) => peer.bootId ?? []) };
    if (reported !== silent.join()) waiting(silent);
    reported = silent.join();
    await sleep(clock, pauseMs);
  }
}

/**
 * Prepares an empty store according to the result of `decideFirstStart`. A store that replaces a lost one gets a new
 * store id. The group then treats the member as a different server with the same name, which votes only after it has
 * caught up.
 *
 * In a new group, an election may already be in progress, with a candidate in term 1 whose log is still empty. This
 * member could have voted in that election with an earlier store, so it records that it has voted for itself in that
 * term.
 */
export async function prepareEmptyStore(
  store: LogStore,
  stored: StoredState,
  found: Exclude<FirstStart, { kind: 'stopped' }>,
  self: ReplicaId,
): Promise<StoredState> {
  if (found.kind === 'lostStore') {
    const storeId = await store.identify();
    return { ...stored, storeId };
  }
  if (found.term === 0) return stored;
  const hardState = { term: found.term, votedFor: self };
  await store.append({ sequence: 0, hardState, truncateFrom: undefined, entries: [], snapshot: undefined });
  return { ...stored, hardState };
}
