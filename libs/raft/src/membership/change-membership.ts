import {
  configurationOf,
  contextLengthMax,
  encodeConfiguration,
  memberOf,
  membersMax,
  votersMax,
  votersOf,
  type Configuration,
  type Member,
  type MembershipChange,
} from '../configuration.js';
import type { MembershipRejection } from '../effect.js';
import type { LogIndex } from '../ids.js';
import { unreachable } from '../invariant.js';
import { isInContact } from '../leadership/successors.js';
import { majorityOf } from '../quorum.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { isCaughtUp } from './catch-up.js';

interface Rejection {
  readonly reason: MembershipRejection;
  readonly why: string;
}

/**
 * Handles a single-server membership change (dissertation §4.1). The old and new configurations differ by one member,
 * so every majority of one overlaps every majority of the other. A configuration takes effect as soon as it is in the
 * log.
 *
 * Two rules extend this argument to a sequence of changes. First, the previous change must be committed, or two changes
 * could take effect together. Second, a leader must commit an entry of its own term before it makes a change. The
 * second rule fixes a bug in the dissertation's algorithm that was found in 2015:
 *
 * 1. The voters are A, B, C and D. A, the leader of term 1, appends "add E" to its own log only, and is then
 *    partitioned.
 * 2. B becomes the leader of term 2, and appends "remove D" at the same index. B and C are a majority of A, B and C, so
 *    the entry is committed.
 * 3. A reconnects and wins term 3 with the votes of D and E, which have not seen B's entry. They form a majority of A's
 *    configuration (A, B, C, D and E). A then overwrites the entry that B committed.
 *
 * With the second rule, B's first entry of term 2 is on a majority of A, B, C and D before B can change the membership,
 * and that majority does not vote for A.
 */
export function changeMembership(
  raft: RaftState,
  request: { readonly id: number; readonly change: MembershipChange },
): void {
  const { leadership } = raft;
  const { id, change } = request;
  if (leadership === undefined || leadership.transfer !== undefined) {
    const reason = leadership === undefined ? 'notLeader' : 'transferring';
    raft.out.reject({ id, reason, leader: raft.leader, term: raft.term });
    return;
  }
  const rejection =
    changeBlocker(raft, leadership) ??
    rejectionOf(raft, leadership, change) ??
    resultRejection(raft, leadership, configurationAfter(raft, change.member, memberAfter(raft, change)));
  if (rejection === undefined) {
    raft.out.accept({ id, index: (raft.log.lastIndex + 1) as LogIndex, term: raft.term });
    appendConfiguration(raft, change.member, memberAfter(raft, change));
    return;
  }
  raft.trace({ kind: 'membershipRefused', term: raft.term, change, why: rejection.why });
  raft.out.reject({ id, ...rejection, leader: raft.leader, term: raft.term });
}

/** Returns the reason why this leader cannot make any membership change at the moment, or undefined if it can. */
export function changeBlocker(raft: RaftState, leadership: Leadership): Rejection | undefined {
  if (!leadership.committedInTerm) {
    const why = `no entry of term ${raft.term} is committed yet`;
    return { reason: 'notCommittedInTerm', why };
  }
  if (raft.pendingChange !== undefined) {
    const why = `the change at entry ${raft.pendingChange} is not committed yet`;
    return { reason: 'changePending', why };
  }
  return undefined;
}

/**
 * Appends a configuration in which `member` replaces the member named `id`. If `member` is undefined, that member is
 * removed.
 */
export function appendConfiguration(raft: RaftState, id: Member['id'], member: Member | undefined): void {
  const configuration = configurationAfter(raft, id, member);
  const index = (raft.log.lastIndex + 1) as LogIndex;
  const data = encodeConfiguration(configuration);
  if (raft.leadership !== undefined) raft.leadership.uncommittedBytes += data.byteLength;
  raft.appendEntries([{ index, term: raft.term, kind: 'membership', data }]);
}

function configurationAfter(raft: RaftState, id: Member['id'], member: Member | undefined): Configuration {
  const others = raft.configuration.members.filter((other) => other.id !== id);
  return configurationOf(member === undefined ? others : [...others, member]);
}

/**
 * Rejects a change if a majority of the new voters is not reachable. The new voters must commit the change, so the
 * group would become unavailable, and could not even revert the change.
 */
function resultRejection(raft: RaftState, leadership: Leadership, configuration: Configuration): Rejection | undefined {
  const voters = votersOf(configuration);
  const present = voters.filter(({ id }) => id === raft.id || isPresent(raft, leadership.followerOf(id)));
  if (present.length >= majorityOf(voters.length)) return undefined;
  const names = present.map(({ id }) => id).join(', ') || 'none';
  return {
    reason: 'noQuorum',
    why: `the group would have ${voters.length} voters, of which only these are reachable: ${names}`,
  };
}

function isPresent(raft: RaftState, follower: Follower | undefined): boolean {
  if (follower?.steadySince === undefined || !isInContact(raft, follower) || follower.hasLostStore) return false;
  // Use the time at which the acknowledged request was sent. After this process has been paused, old responses arrive
  // late, so their arrival does not show that the follower is still reachable.
  return raft.now - follower.confirmedSentAt < raft.options.electionTimeoutMaxMs;
}

function rejectionOf(raft: RaftState, leadership: Leadership, change: MembershipChange): Rejection | undefined {
  const member = memberOf(raft.configuration, change.member);
  if (change.kind === 'addLearner') return newMemberRejection(raft, change);
  if (member === undefined) return impossible(`${change.member} is not a member of this group`);
  const voters = votersOf(raft.configuration);
  switch (change.kind) {
    case 'promote':
      if (member.kind === 'voter') return impossible(`${change.member} is already a voter`);
      if (voters.length >= votersMax) return impossible(`a group can have at most ${votersMax} voters`);
      return isCaughtUp(raft, leadership.followerOf(change.member))
        ? undefined
        : { reason: 'notCaughtUp', why: `${change.member} is lagging or does not respond` };
    case 'demote':
      if (member.kind !== 'voter') return impossible(`${change.member} is not a voter`);
      return voters.length === 1 ? impossible('the group would have no voter left') : undefined;
    case 'remove':
      return member.kind === 'voter' && voters.length === 1
        ? impossible('the group would have no voter left')
        : undefined;
    default:
      return unreachable(change);
  }
}

function newMemberRejection(
  raft: RaftState,
  change: Extract<MembershipChange, { kind: 'addLearner' }>,
): Rejection | undefined {
  const { member, priority, context } = change;
  const { members } = raft.configuration;
  if (memberOf(raft.configuration, member) !== undefined) return impossible(`${member} is already a member`);
  if (members.length >= membersMax) return impossible(`a group can have at most ${membersMax} members`);
  if (member.length < 1 || member.length > 128) return impossible('a replica id must have 1 to 128 characters');
  if (!Number.isSafeInteger(priority) || priority < 0 || priority > 1000)
    return impossible(`a priority must be an integer from 0 to 1000, got ${priority}`);
  return context.length > contextLengthMax
    ? impossible(`a context must have at most ${contextLengthMax} characters, got ${context.length}`)
    : undefined;
}

function memberAfter(raft: RaftState, change: MembershipChange): Member | undefined {
  const { member: id } = change;
  if (change.kind === 'remove') return undefined;
  if (change.kind === 'addLearner')
    return { id, kind: 'learner', priority: change.priority, storeId: 0, context: change.context };
  const member = memberOf(raft.configuration, id);
  return member && { ...member, kind: change.kind === 'promote' ? 'voter' : 'learner' };
}

function impossible(why: string): Rejection {
  return { reason: 'impossible', why };
}
