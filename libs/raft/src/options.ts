import { configurationOf, contextLengthMax, type Configuration } from './configuration.js';
import type { ReplicaId } from './ids.js';

/** One member of the group that takes part in elections and in commitment. */
export interface VoterOptions {
  readonly id: ReplicaId;
  /**
   * The election priority, from 0 to 1000. A voter with a higher priority starts elections earlier, and the leader
   * transfers leadership to it once it has caught up. Priority never affects which candidate a replica may vote for. A
   * voter with priority 0 starts an election only as a last resort. Voters with equal priorities are ordered by id.
   */
  readonly priority: number;
  /**
   * Data that the driver attaches to the voter. It is opaque to the core and has at most 1024 characters. See
   * `Member.context`.
   */
  readonly context?: string | undefined;
}

/**
 * The complete options of one replica, as {@link parseRaftOptions} returns them. All times are in milliseconds on the
 * driver's monotonic clock.
 *
 * All numeric options are integers. The election timeouts, `retransmitAfterMs` and `priorityWaitMs` are at most one
 * hour.
 */
export interface RaftOptions {
  /** The id of this replica. */
  readonly id: ReplicaId;
  /**
   * The initial voters of the group: 1 to 15 voters with unique ids. The list must be the same on every replica, and
   * must include this replica unless it is `joining`. It applies until the log contains a configuration. After that,
   * the log determines the members.
   */
  readonly voters: readonly VoterOptions[];
  /**
   * True if this replica is to be added to an existing group. Such a replica is not listed in `voters`, and waits until
   * the leader replicates the log to it. Leave the option set after the replica has become a voter. The default is
   * false.
   */
  readonly joining: boolean;
  /**
   * The minimum election timeout. A follower that has received a message from its leader within this time does not vote
   * for another candidate. The default is 500. It must be at least two heartbeat intervals.
   */
  readonly electionTimeoutMinMs: number;
  /**
   * The maximum election timeout. A follower starts an election after at most this time without a leader, or twice this
   * time if its priority is 0. The default is 1000. It must be at least 1.2 × `electionTimeoutMinMs`.
   *
   * The core divides the range between the two timeouts into slots, and assigns them to the voters in order of
   * priority. The voter with the highest priority therefore times out first.
   */
  readonly electionTimeoutMaxMs: number;
  /** The interval between the leader's heartbeats. The default is 100, and the minimum is 1. */
  readonly heartbeatIntervalMs: number;
  /** The maximum number of entries in one AppendEntries request. The default is 1024, and the range is 1 to 65536. */
  readonly maxBatchEntries: number;
  /**
   * The maximum number of bytes of entry data in one AppendEntries request. A larger entry is sent in a request of its
   * own. The default is 1 MiB, and the minimum is 1024.
   */
  readonly maxBatchBytes: number;
  /**
   * The maximum number of AppendEntries requests in flight to one follower. High values defeat batching. The default is
   * 2, and the range is 1 to 64.
   */
  readonly maxInflightBatches: number;
  /**
   * The maximum number of bytes of uncommitted entry data on the leader. The leader rejects proposals beyond this limit
   * with the reason `backpressure`. It accepts a single larger proposal if no other data is uncommitted. The default is
   * 32 MiB, and the minimum is 1024.
   */
  readonly maxUncommittedBytes: number;
  /**
   * How long the leader waits for the response to an AppendEntries or InstallSnapshot request before it probes the
   * follower again. The default is 250. It must be at least two heartbeat intervals.
   *
   * If the last response took more than half of this time, the leader instead waits twice as long as that response
   * took. Each consecutive timeout doubles the wait, up to a factor of 8. The wait never exceeds 64 times this option.
   */
  readonly retransmitAfterMs: number;
  /**
   * How long the leader waits for an AppendEntries request to carry a new commit index before it sends the index in a
   * heartbeat. The default is 25, or one heartbeat interval if that is shorter. The range is 0 to one heartbeat
   * interval.
   */
  readonly commitNoticeDelayMs: number;
  /**
   * The initial delay before a replica retries a rejected pre-vote or election. The delay grows with each attempt, and
   * has jitter. The default is 30, and the range is 1 to `electionTimeoutMinMs`.
   *
   * After a `peerGone` hint about the leader, the voters start elections in order of priority, at intervals of twice
   * this time.
   */
  readonly campaignRetryMs: number;
  /**
   * How long a higher-priority follower must be in uninterrupted contact before the leader transfers leadership to it.
   * The default is 10000. The value 0 disables these transfers.
   *
   * This time is called the _stable period_. Each failed transfer to a follower doubles its stable period, up to 32
   * times this value.
   */
  readonly priorityTakeoverStableMs: number;
  /**
   * The leader transfers leadership if a write to its own disk has been pending for this long while the followers
   * commit entries without it. The default is 2000. The value 0 disables this check.
   */
  readonly storageStallMs: number;
  /**
   * The leader transfers leadership if the median duration of its last eight batches is at least this long. The value 0
   * disables this check. The option is unset by default.
   *
   * If the option is set, even to 0, the leader transfers leadership only to a follower whose last write took less than
   * half of the smaller of this option and `storageStallMs`. A limit of 0 is ignored in that comparison.
   *
   * If no follower is that fast, a slow leader remains the leader. A slow write also restarts the stable period of a
   * higher-priority follower.
   *
   * If the option is unset, a follower's disk is fast if its last write took less than half of `electionTimeoutMinMs`.
   * After a slow write, a higher-priority follower cannot take over until it has completed a fast one. If no follower
   * is fast, a leader whose disk has stalled transfers leadership anyway.
   */
  readonly slowFsyncMs?: number | undefined;
  /**
   * If true, the core does not start leadership transfers for a higher priority or a slow disk. The driver (the code
   * that hosts the core) calls {@link handOverDue} and starts them, so that it can stop its leader-only work first. The
   * default is false.
   */
  readonly driverHandsOver?: boolean | undefined;
  /**
   * If true, the first election timeout is shortened by `electionTimeoutMinMs`, so a group whose replicas start
   * together elects a leader that much sooner. The default is false.
   *
   * Replicas that are in contact with a leader still reject the pre-vote. However, a majority that restarts during a
   * leader's lease may elect a new leader before that lease has expired.
   */
  readonly campaignsAtStart?: boolean | undefined;
  /**
   * How long a replica that has just started postpones its first campaign for each voter with a higher priority, which
   * may still be starting. The replica votes in the meantime. The wait ends as soon as the replica has contact with a
   * leader, or rejects a candidate that lacks entries, so it does not delay a failover. The default is 0.
   */
  readonly priorityWaitMs?: number | undefined;
  /**
   * The maximum number of reads that wait for a quorum to confirm leadership. Further reads are returned as not
   * confirmed. The default is 100000, and the minimum is 1.
   */
  readonly maxPendingReads: number;
  /** The size of one snapshot chunk, in bytes. The default is 1 MiB, and the minimum is 1. */
  readonly snapshotChunkBytes: number;
  /** The size in bytes of the largest snapshot that a follower accepts. The default is 1 GiB, and the minimum is 1. */
  readonly maxSnapshotBytes: number;
  /**
   * How many of the entries that a snapshot covers stay in memory, for followers that lag slightly. The default is
   * 4096, and the minimum is 0.
   */
  readonly trailingEntries: number;
  /**
   * The maximum number of bytes of data in the entries that `trailingEntries` keeps in memory. The oldest entries are
   * discarded first. The default is 32 MiB, and the minimum is 0.
   */
  readonly trailingBytes: number;
  /**
   * The seed for all random choices, such as timeouts and jitter. It can be any integer, and must differ between
   * replicas.
   */
  readonly seed: number;
}

/**
 * The argument of {@link parseRaftOptions}. Only `id`, `voters` and `seed` are required. {@link RaftOptions} describes
 * each option and its default.
 */
export type RaftOptionsInput = Pick<RaftOptions, 'id' | 'voters' | 'seed'> & Partial<RaftOptions>;

/**
 * Thrown by {@link parseRaftOptions} if the options are invalid. `problems` lists every problem found. No replica has
 * been started.
 */
export class RaftOptionsError extends Error {
  override readonly name = 'RaftOptionsError';
  readonly code = 'RAFT_OPTIONS_INVALID';
  readonly definite = true;

  constructor(readonly problems: readonly string[]) {
    super(`Invalid raft options: ${problems.join('; ')}.`);
  }
}

const defaults = {
  joining: false,
  electionTimeoutMinMs: 500,
  electionTimeoutMaxMs: 1000,
  heartbeatIntervalMs: 100,
  maxBatchEntries: 1024,
  maxBatchBytes: 1024 * 1024,
  maxInflightBatches: 2,
  maxUncommittedBytes: 32 * 1024 * 1024,
  retransmitAfterMs: 250,
  commitNoticeDelayMs: 25,
  campaignRetryMs: 30,
  priorityTakeoverStableMs: 10_000,
  storageStallMs: 2000,
  driverHandsOver: false,
  campaignsAtStart: false,
  priorityWaitMs: 0,
  maxPendingReads: 100_000,
  snapshotChunkBytes: 1024 * 1024,
  maxSnapshotBytes: 1024 * 1024 * 1024,
  trailingEntries: 4096,
  trailingBytes: 32 * 1024 * 1024,
} as const satisfies Partial<RaftOptions>;

const integerRanges: readonly (readonly [keyof RaftOptions, number, number])[] = [
  ['heartbeatIntervalMs', 1, 3_600_000],
  ['electionTimeoutMinMs', 2, 3_600_000],
  ['electionTimeoutMaxMs', 3, 3_600_000],
  ['maxBatchEntries', 1, 65_536],
  ['maxBatchBytes', 1024, Number.MAX_SAFE_INTEGER],
  ['maxInflightBatches', 1, 64],
  ['maxUncommittedBytes', 1024, Number.MAX_SAFE_INTEGER],
  ['retransmitAfterMs', 2, 3_600_000],
  ['commitNoticeDelayMs', 0, 3_600_000],
  ['campaignRetryMs', 1, 3_600_000],
  ['priorityTakeoverStableMs', 0, Number.MAX_SAFE_INTEGER],
  ['priorityWaitMs', 0, 3_600_000],
  ['storageStallMs', 0, Number.MAX_SAFE_INTEGER],
  ['slowFsyncMs', 0, Number.MAX_SAFE_INTEGER],
  ['maxPendingReads', 1, Number.MAX_SAFE_INTEGER],
  ['snapshotChunkBytes', 1, Number.MAX_SAFE_INTEGER],
  ['maxSnapshotBytes', 1, Number.MAX_SAFE_INTEGER],
  ['trailingEntries', 0, Number.MAX_SAFE_INTEGER],
  ['trailingBytes', 0, Number.MAX_SAFE_INTEGER],
  ['seed', Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
];

/**
 * Validates the options of a replica, fills in the defaults and returns a frozen result for {@link createRaft}.
 *
 * @throws RaftOptionsError if any option is invalid. The error lists all problems.
 */
export function parseRaftOptions(input: RaftOptionsInput): RaftOptions {
  const given = definedOnly(input);
  const heartbeatIntervalMs = given.heartbeatIntervalMs ?? defaults.heartbeatIntervalMs;
  const commitNoticeDelayMs = Math.min(defaults.commitNoticeDelayMs, heartbeatIntervalMs);
  const options: RaftOptions = { ...defaults, commitNoticeDelayMs, ...given };
  const problems = [
    ...rangeProblems(options),
    ...flagProblems(options),
    ...voterProblems(options),
    ...relationProblems(options),
  ];
  if (problems.length > 0) throw new RaftOptionsError(problems);
  const voters = options.voters.map(({ id, priority, context }) =>
    Object.freeze(context === undefined ? { id, priority } : { id, priority, context }),
  );
  return Object.freeze({ ...options, voters: Object.freeze(voters) });
}

/** Returns the configuration that applies until the log contains one. */
export function initialConfiguration({ voters }: Pick<RaftOptions, 'voters'>): Configuration {
  return configurationOf(
    voters.map(({ id, priority, context }) => ({ id, kind: 'voter', priority, storeId: 0, context: context ?? '' })),
  );
}

function definedOnly(input: RaftOptionsInput): RaftOptionsInput {
  return Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined)) as RaftOptionsInput;
}

function rangeProblems(options: RaftOptions): string[] {
  return integerRanges.flatMap(([name, min, max]) => {
    const value = options[name];
    if (name === 'slowFsyncMs' && value === undefined) return [];
    const legal = Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max;
    return legal ? [] : [`${name} must be an integer from ${min} to ${max}, got ${String(value)}`];
  });
}

function flagProblems(options: RaftOptions): string[] {
  return (['joining', 'driverHandsOver', 'campaignsAtStart'] as const)
    .filter((name) => typeof options[name] !== 'boolean')
    .map((name) => `${name} must be true or false, got ${String(options[name])}`);
}

function voterProblems({ id, voters, joining }: RaftOptions): string[] {
  if (!Array.isArray(voters) || voters.length === 0) return ['voters must include at least this replica'];
  const problems: string[] = [];
  if (voters.length > 15) problems.push(`voters must have at most 15 entries, got ${voters.length}`);
  for (const voter of voters) {
    if (typeof voter.id !== 'string' || voter.id.length === 0) problems.push('each voter needs a non-empty id');
    if (!Number.isSafeInteger(voter.priority) || voter.priority < 0 || voter.priority > 1000) {
      problems.push(`the priority of ${voter.id} must be an integer from 0 to 1000, got ${voter.priority}`);
    }
    if ((voter.context?.length ?? 0) > contextLengthMax) {
      problems.push(`the context of ${voter.id} must have at most ${contextLengthMax} characters`);
    }
  }
  const ids = voters.map((voter) => voter.id);
  const repeated = ids.filter((voterId, offset) => ids.indexOf(voterId) !== offset);
  if (repeated.length > 0) problems.push(`voter ids must be unique, repeated: ${[...new Set(repeated)].join(', ')}`);
  if (joining && ids.includes(id))
    problems.push(`a replica that is joining (${id}) must not be one of the initial voters`);
  if (!joining && !ids.includes(id)) problems.push(`voters must include this replica (${id}), got ${ids.join(', ')}`);
  return problems;
}

function relationProblems(options: RaftOptions): string[] {
  const { heartbeatIntervalMs, electionTimeoutMinMs, electionTimeoutMaxMs, retransmitAfterMs } = options;
  const problems: string[] = [];
  if (electionTimeoutMinMs < 2 * heartbeatIntervalMs) {
    problems.push(
      `electionTimeoutMinMs (${electionTimeoutMinMs}) must be at least two heartbeats (${2 * heartbeatIntervalMs})`,
    );
  }
  if (electionTimeoutMaxMs < 1.2 * electionTimeoutMinMs) {
    problems.push(
      `electionTimeoutMaxMs (${electionTimeoutMaxMs}) must be at least 1.2 × electionTimeoutMinMs to avoid split votes`,
    );
  }
  if (retransmitAfterMs < 2 * heartbeatIntervalMs) {
    problems.push(
      `retransmitAfterMs (${retransmitAfterMs}) must be at least two heartbeats (${2 * heartbeatIntervalMs})`,
    );
  }
  if (options.commitNoticeDelayMs > heartbeatIntervalMs) {
    problems.push(`commitNoticeDelayMs (${options.commitNoticeDelayMs}) must not exceed the heartbeat interval`);
  }
  if (options.campaignRetryMs > electionTimeoutMinMs) {
    problems.push(`campaignRetryMs (${options.campaignRetryMs}) must not exceed electionTimeoutMinMs`);
  }
  return problems;
}
