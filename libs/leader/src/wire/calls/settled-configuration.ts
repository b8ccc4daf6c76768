import type { RaftStatus } from '@quorumkit/raft';
import { isMemberId, isMemberPriority, memberUrlOf } from '../../primitives/member-rules.js';
import type { GroupMember } from '../../primitives/member.js';

/**
 * The members of the group as of one committed log index. A replica can report this to others and never has to retract
 * it.
 *
 * All committed logs agree, and so do the initial members, which are the same in every member's options. Of two such
 * configurations, the one with the greater index is therefore at least as recent, whichever replica reports it. A
 * replica that lags, was partitioned or has been removed can only be out of date, never in conflict.
 *
 * A rejected alternative is to report the configuration in force, ordered by the term and index of its entry. That
 * entry may be uncommitted, as this example shows:
 *
 * 1. A leads A, B and C in term 1, appends "+D" only to its own disk, and is partitioned.
 * 2. B becomes the leader of term 2, and A's entry is truncated.
 *
 * No replica ever reports a newer entry, so a client that queried A in between would count D as a member forever.
 */
export interface SettledConfiguration {
  readonly asOfIndex: number;
  readonly members: readonly GroupMember[];
}

/** The maximum number of members, as in the Raft core: 15 voters, plus room for future and former voters. */
const membersMax = 31;
const kinds: readonly unknown[] = ['voter', 'learner', 'returning'] satisfies GroupMember['kind'][];

/** Returns the group's committed membership, or null while the latest one is not known to be committed. */
export function settledConfigurationOf({
  commitIndex,
  pendingChange,
  members,
}: Pick<RaftStatus, 'commitIndex' | 'pendingChange' | 'members'>): SettledConfiguration | null {
  if (pendingChange !== undefined) return null;
  // Report each member's address as the log stores it, even if this replica connects to another address. The stored
  // address is the same on all replicas, so clients never get conflicting addresses.
  return {
    asOfIndex: commitIndex,
    members: members.map(({ id, kind, priority, context }) => ({ id, url: context, priority, kind })),
  };
}

/** Validates a configuration from another process. Returns the configuration, or the reason why it is invalid. */
export function parseSettledConfiguration(value: unknown): SettledConfiguration | { readonly problem: string } {
  const { asOfIndex, members } = fieldsOf(value);
  if (!Number.isSafeInteger(asOfIndex) || (asOfIndex as number) < 0)
    return { problem: `asOfIndex: must be a log index, got ${shown(asOfIndex)}` };
  if (!Array.isArray(members) || members.length < 1 || members.length > membersMax)
    return { problem: `members: must have 1 to ${membersMax} entries` };
  const parsed: GroupMember[] = [];
  for (const [position, member] of members.entries()) {
    const { id, url, priority, kind } = fieldsOf(member);
    const address = memberUrlOf(url);
    if (!isMemberId(id)) return { problem: `members[${position}].id: is not valid, got ${shown(id)}` };
    if (parsed.some((other) => other.id === id)) return { problem: `members[${position}].id: ${id} is used twice` };
    if (address === undefined)
      return { problem: `members[${position}].url: must be an http(s) URL without a query, got ${shown(url)}` };
    if (!isMemberPriority(priority))
      return { problem: `members[${position}].priority: is not valid, got ${shown(priority)}` };
    if (!isKind(kind)) return { problem: `members[${position}].kind: is not valid, got ${shown(kind)}` };
    parsed.push(Object.freeze({ id, url: address, priority, kind }));
  }
  if (!parsed.some(({ kind }) => kind === 'voter')) return { problem: 'members: at least one must be a voter' };
  return Object.freeze({ asOfIndex: asOfIndex as number, members: Object.freeze(parsed) });
}

function isKind(kind: unknown): kind is GroupMember['kind'] {
  return kinds.includes(kind);
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

/** Formats a value for a log message. It is truncated because it comes from another process. */
function shown(value: unknown): string {
  return String(JSON.stringify(value)).slice(0, 100);
}
