import type { Clock } from '../../primitives/clock.js';
import type { FileOps } from '../../log-store/file-ops.js';
import type { LogStore } from '../../log-store/log-store.js';
import type { PeerTransport } from '../../wire/transport/peer-transport.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import type { RaftEngine } from './raft-engine.js';
import type { MemberOptions } from '../../primitives/member.js';

/** The options of one member of a replicated group. The member list and the engine must be the same on all members. */
export interface GroupOptions {
  /** The name of the group: 1–64 characters of `a-z A-Z 0-9 _ -`. */
  readonly name: string;
  /** The id of this member. It must be the id of one of `members`, or the id of `joining`. */
  readonly nodeId: string;
  /**
   * Describes this process if it is not in `members` and is to be added to a running group. See
   * {@link Membership.addLearner}.
   */
  readonly joining?: MemberOptions;
  /**
   * The initial voters of the group. Use one member or an odd number of members, at most 9.
   *
   * The list applies until the membership is first changed with {@link Membership}. From then on the log determines the
   * members, and this list only provides addresses at which to contact the group.
   */
  readonly members: readonly MemberOptions[];
  /**
   * The directory of this member's log. It is created if it is missing. Only one process at a time may use it.
   *
   * The directory must survive restarts, must belong to the process's user, and needs a file system with hard links.
   * After a crash, the next process takes over the directory's lock, even under a different host name.
   */
  readonly dataDir: string;
  /** The time between the leader's heartbeats in ms, from 10 to 10000. Defaults to 100. */
  readonly heartbeatIntervalMs?: number;
  /**
   * The time in ms without contact from the leader after which a follower starts an election. Each timeout is picked at
   * random between `min` and `max`. `min` must be at least three times `heartbeatIntervalMs`. Defaults to `[500,
   * 1000]`.
   */
  readonly electionTimeoutMs?: readonly [min: number, max: number];
  /**
   * How long this member waits after its start, in ms, for each of the `members` with a higher priority before it seeks
   * leadership. When the whole group starts, the member with the highest priority then leads first, even if it starts
   * more slowly. The wait ends when the member has contact with a leader, so it does not delay a failover. Defaults to
   * 0. Range: 0–3600000.
   */
  readonly priorityWaitMs?: number;
  /**
   * What to do if the log is corrupted in a way that a crash during its last write does not explain.
   *
   * - `refetch` (the default) moves the files to `damaged-<group>-<time>-<id>` and downloads everything from the
   *   leader, like a member that has lost its disk. The member does not vote until it has caught up.
   * - `refuse` fails the startup.
   *
   * A group of one member always uses `refuse`, because no other member has the data.
   */
  readonly onDamage?: 'refetch' | 'refuse';
  /**
   * How a member with an empty data directory determines whether the group is new or its own disk was lost.
   *
   * - `ask` (the default) queries all other members. The member waits as long as one of them does not respond and none
   *   has a log.
   * - `assumeNew` skips the check. Use it if you know that the group is new and want to start it before all members are
   *   up. **Never leave it set**, because a lost disk would then go unnoticed.
   */
  readonly firstStart?: 'ask' | 'assumeNew';
  /**
   * Where the log is stored. With `raft()`, the default, the members store it on their own disks.
   *
   * `postgres(…)` from `@quorumkit/leader/postgres` and `etcd(…)` from `@quorumkit/leader/etcd` store it on an existing
   * server. `members` then lists only this process, and `dataDir` is not used. `singleProcess()` keeps it in memory.
   */
  readonly engine?: RaftEngine | SharedLogEngine;
  /** How calls between members are authenticated. Use `'none'` only if no one else can reach the listener. */
  readonly auth: CallAuthenticator | 'none';
  /**
   * On PostgreSQL or etcd, lets this process join even if the last leader had a different secret. Set it for one start
   * if the old secret is lost. Defaults to true if `LEADER_REPLACE_SECRET=true` is set, and otherwise to false.
   *
   * The check compares a 24-bit fingerprint of the secret, which the leader stores in the log. It catches
   * misconfiguration, but does not stop an attacker with access to the server. It does not apply to a process with
   * `observer: true`.
   */
  readonly replaceSecret?: boolean;
  /**
   * Starts with all jobs paused, for example on a restored copy of a database. Before it starts any run, a leader with
   * this option pauses every job and handler that is recorded in the log, and keeps their waiting runs.
   * Each is paused once, so a job that is resumed stays resumed across failovers and restarts. Unrecorded jobs do not
   * run while the option is set. Set it on all instances. Defaults to true if `LEADER_PAUSE_JOBS=true` is set, and
   * otherwise to false.
   *
   * The leader logs the names of the jobs that it pauses. Removing the option resumes nothing. `@OnElected` methods
   * still run.
   */
  readonly pauseJobs?: boolean;
  /**
   * If false, this process takes part in the group but never runs jobs or `@OnElected` methods. With embedded Raft it
   * still votes, and it transfers leadership to another member if it is elected. Defaults to true.
   */
  readonly lead?: boolean;
  /**
   * If false, this member exchanges no measurements with the others. As the leader, it then stays although it is slow
   * or unreachable, for as long as it can renew its leadership. Set it on all members, because the others still call
   * this one once a minute. Defaults to true.
   *
   * Turning the measurements off also keeps their calls out of Fastify's request log.
   */
  readonly measurements?: boolean;
  /** Overrides for the group's limits and timeouts. Each one that is omitted keeps its default. */
  readonly limits?: Partial<GroupLimits>;
  /**
   * Replaces the HTTP messaging between members. It is meant for tests and special installations.
   *
   * With a custom transport, a process cannot report a job's outcome to another leader. A leadership transfer then
   * waits up to 5 s for running jobs, and runs that have not ended by then are recorded as `interrupted`.
   */
  readonly transport?: PeerTransport;
  /** Replaces the files in which this member stores its log. It is meant for tests and special installations. */
  readonly logStore?: LogStore;
  /** Replaces the system clock. It is meant for tests and special installations. */
  readonly clock?: Clock;
  /**
   * Wraps the real file operations, log store or transport, to inject faults or to trace. By default, nothing is
   * wrapped.
   */
  readonly decorate?: PortDecorators;
}

/**
 * Functions that wrap the group's I/O interfaces, to inject faults into a running process or to trace it. Each wrapper
 * must preserve the guarantees of the interface that it wraps. Otherwise, the group's own guarantees do not hold.
 */
export interface PortDecorators {
  /** Wraps the file operations that the log store uses. It is not called if the `logStore` option is set. */
  readonly files?: (real: FileOps) => FileOps;
  readonly store?: (real: LogStore) => LogStore;
  readonly transport?: (real: PeerTransport) => PeerTransport;
}

/** The limits and timeouts of a group. An error that is caused by a limit names that limit. */
export interface GroupLimits {
  /** The maximum number of proposals waiting for their outcome. Defaults to 16384. Range: 1–1000000. */
  readonly proposalsMax: number;
  /**
   * The maximum number of linearizable reads and `verifyLeader` calls waiting for a quorum. Defaults to 65536. Range:
   * 1–10000000.
   */
  readonly readsMax: number;
  /**
   * The maximum number of `waitFor` calls and reads waiting for an index to be applied. Defaults to 65536. Range:
   * 1–10000000.
   */
  readonly waitsMax: number;
  /** The maximum size of one encoded command in bytes. Defaults to 1 MiB. Range: 1 byte to 4 MiB. */
  readonly commandBytesMax: number;
  /**
   * The number of committed entries waiting for `apply` at which the leader rejects proposals. Defaults to 65536.
   * Range: 1–10000000.
   */
  readonly applyBacklogMax: number;
  /**
   * The limit in bytes for the entries waiting for this member's disk, and separately for those waiting for `apply`.
   * Defaults to 64 MiB. Range: 1 KiB to 64 GiB.
   *
   * At the limit, a leader rejects proposals. A follower ignores new entries without responding, and the leader sends
   * them again. The backlog may exceed the limit by one message.
   */
  readonly backlogBytesMax: number;
  /**
   * The longest time in ms spent in consecutive `apply` calls before yielding to the event loop. Defaults to 8. Range:
   * 1–1000.
   */
  readonly applySliceMs: number;
  /**
   * How many results of proposals with an idempotency key the group remembers. The oldest are evicted first. The value
   * must be the same on all members. Defaults to 100000. Range: 1–10000000.
   *
   * Each key uses heap memory, and that use briefly doubles while a snapshot is written. With the default, give the
   * process a heap of at least 128 MB (`--max-old-space-size=128`).
   *
   * A key whose result is evicted leaves a digest until `resultTtlMs` has passed, so that its retry is rejected with a
   * `KeyReusedError`. A digest takes 18 bytes outside the heap, and up to 19 bytes of a snapshot.
   */
  readonly resultsMax: number;
  /**
   * How long the group remembers the result of a proposal with an idempotency key, in ms of log time. The value must be
   * the same on all members. Range: 1 s to 366 days. Defaults to 25 h.
   *
   * Log time (`CommittedEntry.time`) may run fast or slow by one hour per day. The default of 25 h therefore lasts at
   * least 24 h by any leader's monotonic clock.
   *
   * At most two million keys beyond `resultsMax` fit into this time, which is about 23 per second with the defaults. The
   * leader warns at 80 %. At the limit, it rejects new keys with a `BackpressureError` until old ones expire.
   */
  readonly resultTtlMs: number;
  /** The timeout in ms of a proposal, read or wait that has no `deadline`. Defaults to 5000. Range: 1–600000. */
  readonly deadlineMs: number;
  /**
   * How long a former leader waits for the outcomes of appended proposals after a transfer, in ms. Defaults to 500.
   * Range: 0–60000.
   */
  readonly handoverGraceMs: number;
  /**
   * The timeout of an `@OnElected` or `@OnDeposed` method in ms. Defaults to 10000. Range: 1–600000.
   *
   * When leadership ends, running jobs that use their signal get half of this time to react before `@OnDeposed` is
   * called. Unrecorded jobs get the same time to finish before a planned transfer proceeds.
   */
  readonly hookTimeoutMs: number;
  /**
   * The timeout of a `@FitToLead` method in ms. A method that exceeds it counts as returning false. Defaults to 1000.
   * Range: 1–60000.
   */
  readonly fitnessTimeoutMs: number;
  /** The timeout of a leadership transfer in ms. Defaults to 2000. Range: 1–60000. */
  readonly transferTimeoutMs: number;
  /**
   * The disk latency in ms at which the leader transfers leadership to a member with a fast disk, if there is one. It
   * is compared with the median time that the last eight batches took to become durable. 0 disables the check. Defaults
   * to 500. Range: 0–600000.
   *
   * For a single batch that hangs, see `raft({ storageStallMs })`.
   */
  readonly slowFsyncMs: number;
  /**
   * The number of applied entries after which a snapshot is due. 0 disables this threshold. Defaults to 50000. Range:
   * 0–1000000000.
   *
   * A snapshot is not due before those entries are as large as the last snapshot, so that snapshots cost a constant
   * share of the work however large the state is. Each member uses its own point between half of the threshold and the
   * full threshold, so that the members do not all pause at the same time.
   */
  readonly snapshotEveryEntries: number;
  /**
   * The number of bytes of applied commands after which a snapshot is due. 0 disables this threshold. Defaults to
   * 64 MiB. Range: 0 to 64 GiB.
   *
   * The two conditions of `snapshotEveryEntries` apply here too, so the log in memory is bounded by this value or the
   * size of the state, whichever is larger. If both thresholds are 0, no snapshot is ever taken, and the log and the
   * restart time grow without bound.
   *
   * Embedded Raft also retains entries for followers that lag slightly, up to its `trailingEntries` and
   * `trailingBytes`.
   *
   * The records of jobs have a threshold of at most 1 MiB.
   */
  readonly snapshotEveryBytes: number;
}
