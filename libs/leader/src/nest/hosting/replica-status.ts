import type { StoreCondition } from '../../log-store/log-store.js';
import type { Obstacle } from '../../wire/calls/member-status.js';
import type { SettledConfiguration } from '../../wire/calls/settled-configuration.js';
import type { MemberDelays } from './member-delays.js';

/**
 * The response to `GET /leader/status`, in which one replica describes its own state and the leader that it follows.
 */
export interface ReplicaStatus {
  readonly group: string;
  readonly id: string;
  readonly priority: number;
  readonly term: number;
  readonly role: string;
  readonly leader: { readonly id: string; readonly url: string } | null;
  /** The value of `ElectionState.serving`. */
  readonly inOffice: boolean;
  readonly firstLogIndex: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** An id that changes with each start of the process. */
  readonly bootId: string;
  /**
   * The time in ms since the last contact with the leader, or null if there has been none. On a leader, it is the time
   * since the last contact with a quorum, and 0 while the lease is valid.
   */
  readonly leaderContactAgeMs: number | null;
  /** On a leader of embedded Raft, the round-trip time of its heartbeats in ms, for each follower that responds. */
  readonly roundTripsMs?: Readonly<Record<string, number>>;
  /** @internal The delays that this replica has measured, if any. */
  readonly delays?: MemberDelays;
  /**
   * `full` means that the log's disk has no free space, and `missing` that files of the log were deleted, moved or
   * replaced. In both cases, this replica accepts no entries and cannot lead.
   */
  readonly storage: StoreCondition;
  /** The condition that prevents this replica from accepting writes, or null if there is none. */
  readonly obstacle: Obstacle | null;
  /**
   * `some` if this replica has a log or knows that its group has one, `none` if neither is the case, and `unknown` if
   * the replica is not open.
   */
  readonly history: 'unknown' | 'none' | 'some';
  /**
   * If this process determined that its group is new, the boot ids of the members that also had no log at that time.
   * Otherwise it is empty.
   */
  readonly beganWith: readonly string[];
  /**
   * The id that distinguishes this group from all others, or null until the group has one.
   *
   * Members of different groups reject each other's messages. With embedded Raft, the id is stored in the file
   * `<group>.identity` in the data directory.
   */
  readonly groupId: string | null;
  /** @internal Identifies the export from which this member's log was created, even before the group has an id. */
  readonly origin?: string;
  /**
   * Whether PostgreSQL or etcd stores the log. If so, that server determines the leader, and no majority of the members
   * has to be running.
   */
  readonly sharesLog: boolean;
  /** A digest of the applied state, if the state machine provides one. */
  readonly digest: string | null;
  /** The command version that this replica's application can apply (`StateMachine.commands`). */
  readonly commands: number;
  /**
   * The highest command version that any applied command has required (`ProposeOptions.needs`). A release that supports
   * only a lower version cannot read this log.
   */
  readonly commandsNeeded?: number;
  /**
   * Whether this replica's application is a worker without an HTTP server of its own. If so, another process without
   * HTTP that uses the same member id is a duplicate, not an observer.
   */
  readonly standalone: boolean;
  /**
   * The members as of the commit index. It is null while a membership change is uncommitted or the replica is not open.
   */
  readonly configuration: SettledConfiguration | null;
}

/** Reports whether a replica's application can currently do a leader's work (see `@FitToLead`). */
export interface ReplicaFitness {
  readonly group: string;
  readonly id: string;
  readonly fit: boolean;
  readonly why: string | null;
  /** Set to false if this member's code does not declare one of the leader's jobs. Otherwise, it is omitted. */
  readonly hasJobs?: false;
}
