import { type RaftOptions, RaftOptionsError, parseRaftOptions, toReplicaId } from '@quorumkit/raft';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import type { GroupLimits, GroupOptions } from './group-options.js';
import type { MemberOptions } from '../../primitives/member.js';
import { isMemberId, isMemberPriority, memberUrlOf } from '../../primitives/member-rules.js';
import { isSingleProcess } from './single-process.js';
import { type Ranges, groupNameProblems, rangeProblems, withDefaults } from '../../primitives/option-checks.js';

/** The options of one group after validation, with all defaults filled in. The object is frozen. */
export interface GroupConfig {
  readonly name: string;
  readonly nodeId: string;
  readonly self: MemberOptions;
  readonly members: readonly MemberOptions[];
  readonly dataDir: string;
  readonly auth: CallAuthenticator | 'none';
  /** @internal Whether the group serves only its status and fitness, because it has neither a secret nor `auth`. */
  readonly isClosed: boolean;
  readonly onDamage: 'refetch' | 'refuse';
  readonly firstStart: 'ask' | 'assumeNew';
  /** Whether this process is to be added to a running group. */
  readonly isJoining: boolean;
  /** If PostgreSQL or etcd stores the log, only the timeouts and limits of these Raft options are used. */
  readonly raft: RaftOptions;
  readonly sharedLog: SharedLogEngine | undefined;
  /** @internal Whether the engine is `singleProcess()`. */
  readonly isSingleProcess?: boolean;
  readonly limits: GroupLimits;
  readonly ports: Pick<GroupOptions, 'transport' | 'logStore' | 'clock' | 'decorate'>;
}

const limitRanges: Ranges<keyof GroupLimits> = {
  proposalsMax: [1, 1_000_000, 16_384],
  readsMax: [1, 10_000_000, 65_536],
  waitsMax: [1, 10_000_000, 65_536],
  commandBytesMax: [1, 4 * 1024 * 1024, 1024 * 1024],
  applyBacklogMax: [1, 10_000_000, 65_536],
  backlogBytesMax: [1024, 64 * 1024 ** 3, 64 * 1024 * 1024],
  applySliceMs: [1, 1000, 8],
  resultsMax: [1, 10_000_000, 100_000],
  resultTtlMs: [1000, 366 * 24 * 60 * 60 * 1000, 25 * 60 * 60 * 1000],
  deadlineMs: [1, 600_000, 5000],
  handoverGraceMs: [0, 60_000, 500],
  hookTimeoutMs: [1, 600_000, 10_000],
  fitnessTimeoutMs: [1, 60_000, 1000],
  transferTimeoutMs: [1, 60_000, 2000],
  slowFsyncMs: [0, 600_000, 500],
  snapshotEveryEntries: [0, 1_000_000_000, 50_000],
  snapshotEveryBytes: [0, 64 * 1024 ** 3, 64 * 1024 * 1024],
};

export const defaultLimits = withDefaults(limitRanges);

/** Validates a member list and returns its problems. The same rules apply to a group and to a `LeaderDirectory`. */
export function membersProblems(members: readonly MemberOptions[]): string[] {
  const problems: string[] = [];
  if (members.length < 1 || members.length > 9)
    problems.push(`members: must have 1 to 9 entries, got ${members.length}`);
  members.forEach((member, position) => {
    const at = `members[${position}]`;
    if (!isMemberId(member.id))
      problems.push(
        `${at}.id: must be 1–128 visible ASCII characters other than ; and , but got ${JSON.stringify(member.id)}`,
      );
    if (members.findIndex((other) => other.id === member.id) !== position)
      problems.push(`${at}.id: ${member.id} is used twice`);
    if (!isMemberPriority(member.priority))
      problems.push(`${at}.priority: must be an integer from 0 to 1000, got ${member.priority}`);
    const url = URL.canParse(member.url) ? new URL(member.url) : undefined;
    if (url === undefined || !/^https?:$/.test(url.protocol))
      problems.push(`${at}.url: must be an http(s) URL, got ${JSON.stringify(member.url)}`);
    else if (memberUrlOf(member.url) === undefined)
      problems.push(`${at}.url: may contain only a scheme, host, port and path, got ${JSON.stringify(member.url)}`);
    else if (members.findIndex((other) => other.url === member.url) !== position)
      problems.push(`${at}.url: ${member.url} is used twice`);
  });
  return problems;
}

function choiceProblems(options: GroupOptions): string[] {
  const { joining, nodeId, members, engine, lead = true, onDamage = 'refuse', firstStart = 'ask' } = options;
  const problems: string[] = [];
  const isAlone = members.length === 1 && joining === undefined;
  const flags = { pauseJobs: options.pauseJobs ?? false, measurements: options.measurements ?? true, lead };
  for (const [option, value] of Object.entries(flags))
    if (typeof value !== 'boolean') problems.push(`${option}: must be true or false, got ${JSON.stringify(value)}`);
  if (!lead && isAlone && engine?.kind !== 'sharedLog' && !isSingleProcess(engine))
    problems.push(
      'lead: false requires other members, or a log on PostgreSQL or etcd. Otherwise, no process would ever serve',
    );
  if (joining !== undefined && joining.id !== nodeId)
    problems.push(
      `joining: describes this process, so its id must be the nodeId ${JSON.stringify(nodeId)}, got ${JSON.stringify(joining.id)}`,
    );
  if (!['refetch', 'refuse'].includes(onDamage))
    problems.push(`onDamage: must be 'refetch' or 'refuse', got ${JSON.stringify(onDamage)}`);
  if (onDamage === 'refetch' && isAlone)
    problems.push("onDamage: 'refetch' requires other members. In a group of one, no other member has the data");
  if (!['ask', 'assumeNew'].includes(firstStart))
    problems.push(`firstStart: must be 'ask' or 'assumeNew', got ${JSON.stringify(firstStart)}`);
  return problems;
}

/** Returns the heartbeat interval and the bounds of the election timeout. */
function timesOf({ heartbeatIntervalMs, electionTimeoutMs }: GroupOptions): readonly [number, number, number] {
  return [heartbeatIntervalMs ?? 100, ...(electionTimeoutMs ?? ([500, 1000] as const))];
}

function timingProblems(options: GroupOptions): string[] {
  const [heartbeat, min, max] = timesOf(options);
  const problems = rangeProblems({ heartbeatIntervalMs: [10, 10_000, 100] }, { heartbeatIntervalMs: heartbeat });
  if (!(min >= 3 * heartbeat))
    problems.push(
      `electionTimeoutMs: the minimum must be at least 3 × heartbeatIntervalMs (${3 * heartbeat}), got ${min}: one late heartbeat would start elections`,
    );
  if (!(max >= min)) problems.push(`electionTimeoutMs: the maximum (${max}) is below the minimum (${min})`);
  return problems;
}

function raftOptionsOf(options: GroupOptions, seed: number, problems: string[]): RaftOptions | undefined {
  const leaseMs = options.engine?.kind === 'sharedLog' ? options.engine.leaseMs : undefined;
  const [heartbeatIntervalMs, electionTimeoutMinMs, electionTimeoutMaxMs] =
    leaseMs === undefined ? timesOf(options) : [Math.min(100, Math.floor(leaseMs / 10)), leaseMs, 2 * leaseMs];
  const given = options.engine?.kind === 'raft' ? options.engine.tuning : {};
  const tuning = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  try {
    return parseRaftOptions({
      id: toReplicaId(options.nodeId),
      voters: options.members.map(({ id, priority, url }) => ({
        id: toReplicaId(id),
        priority,
        context: url.replace(/\/$/, ''),
      })),
      joining: options.joining !== undefined,
      heartbeatIntervalMs,
      electionTimeoutMinMs,
      electionTimeoutMaxMs,
      priorityWaitMs: options.priorityWaitMs,
      seed,
      ...tuning,
    });
  } catch (error) {
    if (!(error instanceof RaftOptionsError)) throw error;
    problems.push(...error.problems.map((problem) => `engine: ${problem}`));
    return undefined;
  }
}

/**
 * Validates the options of one group and fills in the defaults.
 *
 * @param seed - The seed of the random election timeouts, unless the engine's tuning sets one.
 * @throws InvalidOptionsError that lists all problems.
 */
export function parseGroupOptions(options: GroupOptions & { readonly isClosed?: boolean }, seed: number): GroupConfig {
  const limits = Object.freeze(withDefaults(limitRanges, options.limits));
  const all = [...options.members, ...(options.joining === undefined ? [] : [options.joining])];
  const problems = [
    ...groupNameProblems('name', options.name),
    ...membersProblems(all),
    ...choiceProblems(options),
    ...(options.dataDir.length > 0 || options.logStore !== undefined ? [] : ['dataDir: must be the path of a folder']),
    ...(options.auth === 'none' || typeof options.auth?.sign === 'function'
      ? []
      : ["auth: must be a CallAuthenticator or 'none'"]),
    ...timingProblems(options),
    ...rangeProblems(limitRanges, limits).map((problem) => `limits.${problem}`),
  ];
  const self = all.find((member) => member.id === options.nodeId);
  if (self === undefined)
    problems.push(
      `nodeId: ${JSON.stringify(options.nodeId)} is not one of the members (${options.members.map((member) => member.id).join(', ')})`,
    );
  const raft = problems.length === 0 ? raftOptionsOf(options, seed, problems) : undefined;
  if (self === undefined || raft === undefined || problems.length > 0)
    throw new InvalidOptionsError(`Group ${options.name}`, problems);

  const { transport, logStore, clock, decorate } = options;
  const members = Object.freeze(
    options.members.map((member) => Object.freeze({ ...member, url: member.url.replace(/\/$/, '') })),
  );
  return Object.freeze({
    name: options.name,
    nodeId: options.nodeId,
    self: Object.freeze({ ...self, url: self.url.replace(/\/$/, '') }),
    members,
    dataDir: options.dataDir,
    auth: options.auth,
    isClosed: options.isClosed === true,
    onDamage: all.length === 1 ? 'refuse' : (options.onDamage ?? 'refetch'),
    firstStart: options.firstStart ?? 'ask',
    isJoining: options.joining !== undefined,
    raft,
    sharedLog: options.engine?.kind === 'sharedLog' ? options.engine : undefined,
    isSingleProcess: isSingleProcess(options.engine),
    limits,
    ports: { transport, logStore, clock, decorate },
  });
}
