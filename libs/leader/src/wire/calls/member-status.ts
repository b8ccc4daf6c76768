import { isGroupId } from '../group-id/founding-entry.js';
import type { StoreCondition } from '../../log-store/log-store.js';
import type { GroupMember } from '../../primitives/member.js';
import { parseSettledConfiguration, type SettledConfiguration } from './settled-configuration.js';

/** A condition that prevents a member from accepting writes or from following the leader. */
export interface Obstacle {
  /**
   * The kind of condition.
   *
   * - `stopped`: the replica has stopped permanently, or has not started.
   * - `diskFull`: there is no disk space for the member's log.
   * - `filesMissing`: files of the member's log were deleted, moved or replaced while it was running.
   * - `logServer`: the server that stores the group's log is unreachable or rejects writes.
   * - `recovering`: the member has lost its store and is downloading the data again.
   * - `noLeader`: the member needs a leader, and knows of none.
   * - `behind`: the member has many entries left to apply.
   */
  readonly kind: 'stopped' | 'diskFull' | 'filesMissing' | 'logServer' | 'recovering' | 'noLeader' | 'behind';
  /** A human-readable explanation of what blocks the member. It may contain server addresses. */
  readonly why: string;
}

/** The fields of a member's `GET /leader/status` response that a `LeaderDirectory` uses or displays. */
export interface MemberStatus {
  readonly id: string;
  /** The boot id of the responding process. */
  readonly bootId?: string | undefined;
  readonly term: number;
  readonly role: string;
  readonly leader: string | undefined;
  /** The URL that the leader has announced to the members. */
  readonly leaderUrl?: string | undefined;
  /** Whether the member is serving as leader (`ElectionState.serving`). */
  readonly inOffice: boolean;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /** The member's commit index. */
  readonly commitIndex?: number | undefined;
  readonly appliedIndex?: number | undefined;
  /** `full` means that the disk with the member's log has no space left, and `missing` that files of the log are gone. */
  readonly storage?: StoreCondition | undefined;
  /** What prevents the member from accepting writes, or null if nothing does. */
  readonly obstacle?: Obstacle | null | undefined;
  /** Whether the member knows that its group has already written log entries. */
  readonly history: 'unknown' | 'none' | 'some';
  /**
   * The `bootId`s of the peers that were found to have no log at the group's very first start, if this member took part
   * in that start.
   */
  readonly beganWith?: readonly string[] | undefined;
  /** The id of the member's group, or null while it has none. */
  readonly groupId?: string | null | undefined;
  /** The time since the last contact with a leader in ms, or `Infinity` if there has never been any. */
  readonly leaderContactAgeMs: number;
  /** Whether the group's log is stored in a database such as PostgreSQL or etcd. */
  readonly sharesLog?: boolean | undefined;
  /** Whether the member's application has no HTTP server of its own. */
  readonly standalone?: boolean | undefined;
  /** The version of the commands that the member's state machine supports (`StateMachine.commands`). */
  readonly commands?: number | undefined;
  /** The group's committed membership as far as this member knows it. Null if it is unknown. */
  readonly configuration: SettledConfiguration | null;
  /** Why the configuration that the member reported was rejected as invalid. */
  readonly configurationProblem?: string;
}

/** The outcome of a status request to one member. */
export type MemberReply =
  | { readonly kind: 'status'; readonly status: MemberStatus }
  /** No process is listening on the member's port. */
  | { readonly kind: 'gone'; readonly why: string }
  /** No usable response arrived in time. */
  | { readonly kind: 'silent'; readonly why: string };

/** One member of the group, with the outcome of the status request to it. */
export interface MemberReport {
  readonly member: GroupMember;
  readonly reply: MemberReply;
}

const isIndex = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

/** A wildcard for the expected member id, with which `parseMemberStatus` accepts the status of any member. */
export const anyMember = '';

/**
 * Parses a status response. Returns undefined if it is not the status of member `id`, whose URL may lead to another
 * process.
 */
export function parseMemberStatus(id: string, json: unknown): MemberStatus | undefined {
  if (typeof json !== 'object' || json === null) return undefined;
  const {
    bootId,
    term,
    role,
    leader,
    lastLogIndex,
    lastLogTerm,
    leaderContactAgeMs,
    inOffice,
    history,
    beganWith,
    commitIndex,
    appliedIndex,
    storage,
    configuration,
    groupId,
    ...rest
  } = json as Record<string, unknown>;
  if (
    typeof rest['id'] !== 'string' ||
    (id !== anyMember && rest['id'] !== id) ||
    !isIndex(term) ||
    typeof role !== 'string' ||
    !isIndex(lastLogIndex) ||
    !isIndex(lastLogTerm)
  )
    return undefined;
  const named = typeof leader === 'object' && leader !== null ? (leader as Record<string, unknown>) : {};
  return {
    id: rest['id'],
    bootId: typeof bootId === 'string' ? bootId : undefined,
    term,
    role,
    leader: typeof named['id'] === 'string' ? named['id'] : undefined,
    leaderUrl: typeof named['url'] === 'string' && URL.canParse(named['url']) ? named['url'] : undefined,
    inOffice: inOffice !== false,
    lastLogIndex,
    lastLogTerm,
    history: history === 'some' || history === 'none' ? history : lastLogIndex > 0 ? 'some' : 'unknown',
    beganWith: Array.isArray(beganWith) ? beganWith.filter((bootId) => typeof bootId === 'string') : undefined,
    commitIndex: isIndex(commitIndex) ? commitIndex : undefined,
    appliedIndex: isIndex(appliedIndex) ? appliedIndex : undefined,
    storage: storage === 'writable' || storage === 'full' || storage === 'missing' ? storage : undefined,
    ...parseObstacle(rest['obstacle']),
    ...(rest['sharesLog'] === true && { sharesLog: true }),
    ...(typeof rest['standalone'] === 'boolean' && { standalone: rest['standalone'] }),
    ...(isIndex(rest['commands']) && { commands: rest['commands'] }),
    groupId: groupId === null || isGroupId(groupId) ? groupId : undefined,
    leaderContactAgeMs: typeof leaderContactAgeMs === 'number' ? leaderContactAgeMs : Infinity,
    ...configurationIn(configuration),
  };
}

function parseObstacle(json: unknown): Pick<MemberStatus, 'obstacle'> {
  if (json === null) return { obstacle: null };
  const { kind, why } = (json ?? {}) as Partial<Record<string, unknown>>;
  return typeof kind === 'string' && typeof why === 'string'
    ? { obstacle: { kind: kind as Obstacle['kind'], why } }
    : {};
}

// An invalid configuration does not invalidate the rest of the status, because a later release may have kinds of
// members that this one does not know.
function configurationIn(json: unknown): Pick<MemberStatus, 'configuration' | 'configurationProblem'> {
  if (json === undefined || json === null) return { configuration: null };
  const parsed = parseSettledConfiguration(json);
  return 'problem' in parsed
    ? { configuration: null, configurationProblem: parsed.problem }
    : { configuration: parsed };
}
