import { isDeepStrictEqual } from 'node:util';
import type { MemberOptions, GroupMember } from '../primitives/member.js';
import type { SettledConfiguration } from '../wire/calls/settled-configuration.js';

/**
 * The members that a directory knows: those that it was configured with, and those that it has learned from the group.
 */
export interface KnownMembers {
  /** The configured members. The directory always retains them, as a fallback for when no other member responds. */
  readonly configured: readonly MemberOptions[];
  /** The committed log index at which `members` was the group's membership, or 0 if no member has reported one yet. */
  readonly asOfIndex: number;
  readonly members: readonly GroupMember[];
}

/** Returns the initial state before any member has responded, in which all configured members count as voters. */
export function initialMembers(configured: readonly MemberOptions[]): KnownMembers {
  const members = configured.map(({ id, url, priority }) =>
    Object.freeze({ id, url, priority, kind: 'voter' as const }),
  );
  return Object.freeze({ configured, asOfIndex: 0, members: Object.freeze(members) });
}

/**
 * Applies the membership that one member reported, if it is newer than the known one. A report with an equal index
 * contains nothing new, and one with a lower index comes from a member that is lagging or was removed.
 *
 * A configured address takes precedence over the address in the log, as it does for the members themselves. Behind
 * proxies, each caller may reach the same member at a different address.
 */
export function learnMembers(known: KnownMembers, reported: SettledConfiguration): KnownMembers {
  if (reported.asOfIndex <= known.asOfIndex) return known;
  const members = reported.members.map((member) =>
    Object.freeze({ ...member, url: known.configured.find(({ id }) => id === member.id)?.url ?? member.url }),
  );
  // An unchanged list keeps its object identity, so that callers can detect changes by comparing references.
  return Object.freeze({
    ...known,
    asOfIndex: reported.asOfIndex,
    members: isDeepStrictEqual(new Set(known.members), new Set(members)) ? known.members : Object.freeze(members),
  });
}

/** Returns the voters. Only they vote, can become the leader and count towards a majority. */
export function votersIn({ members }: KnownMembers): readonly GroupMember[] {
  return members.filter(({ kind }) => kind === 'voter');
}

/**
 * Returns all members that are worth querying, including learners and configured members that have left the group.
 * Those do not count towards a majority. However, if all other members have been replaced, one of them may know the
 * replacements.
 */
export function allMembersOf({ configured, members }: KnownMembers): readonly MemberOptions[] {
  return [...members, ...configured.filter(({ id }) => !members.some((member) => member.id === id))];
}
