import type { ReplicaId } from './ids.js';
import { invariant } from './invariant.js';

/**
 * The part that a member plays in the group.
 *
 * - `voter`: votes in elections, and its log counts towards the quorum that commits entries.
 * - `learner`: receives the log, but does not count for commitment, CheckQuorum or reads. It cannot be nominated or
 *   become the target of a leadership transfer.
 * - `returning`: a learner that was a voter until it lost its store. The leader promotes it when it has caught up.
 */
export type MemberKind = 'voter' | 'learner' | 'returning';

/** A member of a group's configuration. */
export interface Member {
  readonly id: ReplicaId;
  readonly kind: MemberKind;
  /** The member's election priority, from 0 to 1000. See `VoterOptions`. */
  readonly priority: number;
  /** The id of the member's log store. It changes if the member loses its data. See `StoredState.storeId`. */
  readonly storeId: number;
  /**
   * Data that the driver attaches to the member, such as its address. It is opaque to the core and has at most 1024
   * characters.
   */
  readonly context: string;
}

/**
 * The members of a group, as plain data ordered by id. Replicas that have the same membership entry in their logs have
 * the same configuration for it.
 */
export interface Configuration {
  readonly members: readonly Member[];
}

/**
 * A change that affects one member of the configuration, whose id is `member`.
 *
 * - `addLearner` adds a learner, which receives the log but neither votes nor counts towards a quorum. `priority` and
 *   `context` are as in {@link Member}.
 * - `promote` makes a learner a voter, provided that it has caught up.
 * - `demote` makes a voter a learner.
 * - `remove` removes a member. A leader that removes itself remains the leader until the change is committed.
 *
 * A group can have at most 31 members, of which at most 15 are voters.
 */
export type MembershipChange =
  | {
      readonly kind: 'addLearner';
      readonly member: ReplicaId;
      readonly priority: number;
      readonly context: string;
    }
  | { readonly kind: 'promote'; readonly member: ReplicaId }
  | { readonly kind: 'demote'; readonly member: ReplicaId }
  | { readonly kind: 'remove'; readonly member: ReplicaId };

export const contextLengthMax = 1024;
export const votersMax = 15;
export const membersMax = 31;

export function configurationOf(members: readonly Member[]): Configuration {
  return Object.freeze({ members: Object.freeze([...members].sort((left, right) => (left.id < right.id ? -1 : 1))) });
}

export function memberOf(configuration: Configuration, id: ReplicaId): Member | undefined {
  return configuration.members.find((member) => member.id === id);
}

export function votersOf(configuration: Configuration): readonly Member[] {
  return configuration.members.filter((member) => member.kind === 'voter');
}

/**
 * Encodes a configuration as ASCII-only JSON, so that a dump of the log is readable. {@link decodeConfiguration} is the
 * inverse.
 */
export function encodeConfiguration({ members }: Configuration): Uint8Array {
  const plain = members.map(({ id, kind, priority, storeId, context }) => ({ id, kind, priority, storeId, context }));
  const text = JSON.stringify({ members: plain }).replaceAll(
    /[^ -~]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/**
 * Decodes the `data` of a `membership` entry, or other bytes that {@link encodeConfiguration} returned.
 *
 * @throws InvariantViolation if the bytes are not an encoded configuration.
 */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  const decoded = parseJson(text);
  invariant(
    isConfiguration(decoded),
    () => `a membership entry must contain a configuration, got ${text.slice(0, 200)}`,
  );
  return configurationOf(decoded.members);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isConfiguration(value: unknown): value is Configuration {
  if (typeof value !== 'object' || value === null) return false;
  const { members } = value as { readonly members?: unknown };
  return Array.isArray(members) && members.every(isMember);
}

function isMember(value: unknown): value is Member {
  if (typeof value !== 'object' || value === null) return false;
  const { id, kind, priority, storeId, context } = value as Partial<Member>;
  return (
    typeof id === 'string' &&
    (kind === 'voter' || kind === 'learner' || kind === 'returning') &&
    Number.isSafeInteger(priority) &&
    Number.isSafeInteger(storeId) &&
    typeof context === 'string'
  );
}
