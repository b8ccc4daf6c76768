import type { Member } from '../configuration.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { isCaughtUp } from './catch-up.js';
import { appendConfiguration, changeBlocker } from './change-membership.js';

/**
 * Recovers members that have lost their store. Using ordinary membership changes, the leader removes the member from
 * the voters, lets it catch up, and makes it a voter again.
 *
 * **The danger.** A voter's store must remember its votes, the entries that it acknowledged, and its current term,
 * below which it rejects leaders. Losing each of these can violate safety:
 *
 * 1. B votes for C in term 7, loses its store, and votes for A in term 7. The term has two leaders.
 * 2. A and B commit entry 40. B loses its store and elects C, which lacks the entry. A committed entry is lost.
 * 3. B votes for C in term 7 and loses its store. A, which still leads term 6, commits entry 40 with B's
 *    acknowledgement. C, which was elected with B's old vote, commits a different entry 40. The histories diverge.
 *
 * **Why this is safe.** The solution needs no bound on the terms in which B may have voted. A member is identified by
 * its name and its *store*. Each response identifies its store, and counts only if the configuration lists that store.
 * A new store is therefore a new server, and the lost store is a server that has crashed permanently. The recovery
 * consists of the dissertation's single-server changes: the old B is removed (`returning`), the new B catches up as a
 * learner, and the new B is added as a voter. Raft's proof holds for each step, because it does not forbid two servers
 * from using the same name one after the other.
 *
 * In case 3, the entry that removes the old B is committed by a majority of the *other* voters. That majority shares a
 * member with any majority that C could have formed with B's old vote. If the shared member has already adopted term 7,
 * A's entry is not committed. If it already has the entry, it rejects C, whose log lacks the entry. B's new store votes
 * only for candidates that have the entry that made it a voter. That entry follows the removal in the log, and the new
 * store has acknowledged all entries up to it. The new store therefore has every entry that the old store helped to
 * commit.
 *
 * **Requirements.** The driver must durably assign a new id to a new store before the replica starts
 * (`StoredState.storeId`). The other voters must be able to elect a leader. If a majority have lost their stores, there
 * is no leader, and the group stays unavailable rather than continue with a history that may lack committed entries.
 */
export function recoverLostStores(raft: RaftState, leadership: Leadership): void {
  if (leadership.transfer !== undefined) return;
  const next = memberToChange(raft, leadership);
  if (next === undefined || changeBlocker(raft, leadership) !== undefined) return;
  appendConfiguration(raft, next.id, next);
}

function memberToChange(raft: RaftState, { followers }: Leadership): Member | undefined {
  for (const follower of followers) {
    if (follower.hasLostStore) return withNewStore(follower);
  }
  const returned = followers.find((follower) => follower.member?.kind === 'returning' && isCaughtUp(raft, follower));
  return returned?.member && { ...returned.member, kind: 'voter' };
}

function withNewStore({ member, storeId }: Follower): Member | undefined {
  if (member === undefined || storeId === undefined) return undefined;
  return { ...member, kind: member.kind === 'learner' ? 'learner' : 'returning', storeId };
}
