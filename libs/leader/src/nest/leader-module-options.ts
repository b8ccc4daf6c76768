import type { DynamicModule, InjectionToken, LoggerService, OptionalFactoryDependency } from '@nestjs/common';
import type { GroupSettings } from '../group/options/group-settings.js';
import type { JobSettings } from '../jobs/nest/job-settings.js';
import { InvalidOptionsError } from '../primitives/errors/leader-errors.js';
import type { MetricsRegistry } from './monitoring/metrics-registry.js';

/**
 * The options of `LeaderModule`: a list of groups, and the options that apply to the whole process. An application with
 * one group can instead pass that group's options at the top level.
 */
export interface LeaderModuleOptions extends ProcessOptions {
  /** The groups of which this process is a member. There must be at least one, and their names must be unique. */
  readonly groups: readonly GroupSettings[];
}

/** The short form for a single group, in which the group's options and the process options share one object. */
export interface SoleGroupOptions extends ProcessOptions, Omit<GroupSettings, 'name'> {
  readonly groups?: undefined;
  /** The group's name. Default: `main`. */
  readonly name?: string;
}

/** The options that apply to all groups of this process. */
export interface ProcessOptions {
  /**
   * The registry in which metrics are registered, or `false` to disable them. Default: prom-client's default registry.
   * With `@prometheus-io/client`, pass its `register`.
   *
   * Your application must expose the registry. Each metric has the labels `group` and `node`. On PostgreSQL and etcd,
   * `node` changes with each start unless you give each instance its own `LEADER_NODE_ID`.
   *
   * - `leader_role`: 1 while this member is the leader.
   * - `leader_serving`: 1 while it is the [serving](docs/leader/leadership.md#hooks) leader.
   * - `leader_term`: the current term.
   * - `leader_changes_total`, `leader_elections_total`: leader changes seen, and elections started.
   * - `leader_step_downs_total{reason}`: times that this member stopped leading.
   * - `leader_proposals_total{outcome}`, `leader_proposals_waiting`: finished and pending proposals.
   * - `leader_commit_latency_seconds`: the time from a proposal to its applied result.
   * - `leader_commit_index`, `leader_applied_index`: the last committed and the last applied log index.
   * - `leader_backlog_bytes`: bytes waiting for the disk or for `apply`, whichever is more.
   * - `leader_log_fsync_seconds`, `leader_log_batch_entries`: the time to make a batch durable, and its size.
   * - `leader_snapshot_seconds`: the time to encode a snapshot.
   * - `leader_disk_full`, `leader_disk_free_bytes`: whether the log's disk is full, and its free space.
   * - `leader_log_server_silent_seconds`: the time since the log on the server last advanced.
   * - `leader_log_server_loss_risk`: 1 while a PostgreSQL failover could lose writes.
   * - `leader_replication_lag_entries`: on the leader, entries that the slowest follower lacks.
   * - `leader_peer_messages_dropped_total`: undelivered or invalid messages between members.
   * - `leader_follower_rollbacks_total{peer}`: times that a follower lacked entries that it had acknowledged.
   *
   * Recorded jobs add these metrics, labelled `name`, for the
   * [job alerts](docs/leader/managing-jobs.md#errors-and-alerts):
   *
   * - `leader_job_runs_total{outcome}`: due times, by final outcome.
   * - `leader_job_requests_rejected_total`: stored requests that the leader rejected.
   * - `leader_job_lateness_seconds`: the delay from the due time to the first attempt.
   * - `leader_job_duration_seconds`: the duration of each attempt.
   * - `leader_job_last_success_timestamp_seconds`: the time of the last success, or 0.
   * - `leader_job_failing`: 1 while the job or one of its schedules is {@link JobStatus failing}.
   * - `leader_job_paused`: 1 while the job is paused.
   * - `leader_job_unassigned`: 1 if the leader lacks the job, otherwise absent.
   * - `leader_job_schedules_failing`, `leader_job_schedules_running`, `leader_job_schedules_waiting`: a handler's
   *   schedules in that state.
   * - `leader_job_longest_wait_seconds`: a handler's longest wait, except for pauses and retry delays.
   *
   * Only the leader increments the two counters, so sum them over all nodes. The gauges are derived from the log, so
   * they survive restarts. A job has 28 time series on an instance that has run it, and 8 elsewhere. A handler has 4
   * more, regardless of its number of schedules.
   *
   * The gauge `leader_job_requests_waiting` has no label `name`. It counts the stored requests of a group that no
   * leader has applied. On PostgreSQL and etcd, each scrape queries the server for it, and it is absent while the
   * server does not respond. `leader_job_schedules_used_ratio` has no such label either, and shows the share of
   * `jobs.schedulesMax` that is used.
   *
   * The former leader increments `leader_step_downs_total`. A crash is therefore not counted, and a process that shuts
   * down often exits before the next scrape. The label `reason` shows why leadership moved:
   *
   * - `shutdown`, `transfer`: the process stops, or an operator or your code requested a transfer.
   * - `priority`, `jobs`: another member has a higher priority, or more jobs.
   * - `ineligible`: the member is starting, was removed, or has `lead: false`.
   * - `resigned`: your code called `resign`, or an `@OnElected` method failed.
   * - `unfit`, `disk`: a `@FitToLead` method failed, or the disk is slow or not writable.
   * - `network`, `slow_server`: another member is
   *   [better placed](docs/leader/guarantees.md#a-leader-on-a-faulty-machine).
   * - `lost`: the leader lost its lease or its quorum.
   *
   * The alert `LeadershipFlapping` in [job-alerts.yml](docs/monitoring/job-alerts.yml) fires after five step-downs in
   * 30 minutes, also in a group without jobs. It ignores the reasons `shutdown`, `transfer`, `priority`, `jobs` and
   * `ineligible`.
   */
  readonly metrics?: MetricsRegistry | false;
  /** The logger that the package writes to. Default: the NestJS logger. */
  readonly logger?: LoggerService;
  /**
   * Called when a replica can no longer uphold its guarantees, for example after a failed fsync or a violated
   * invariant. By default, the error is logged and the process exits with code 1.
   */
  readonly onFatal?: (error: Error) => void;
  /**
   * The earliest point at which a leader starts serving and runs its `@OnElected` methods. With `listening`, it waits
   * until the HTTP server is listening. With `bootstrap`, it waits only until this module has started, which suits
   * applications that never call `listen`. Default: `listening`.
   */
  readonly serveFrom?: 'listening' | 'bootstrap';
  /**
   * The address on which an application without an HTTP server listens for the other members. Set it if the other
   * members reach this process through a proxy. Default: the host and port of this member's `url`.
   *
   * On PostgreSQL and etcd, jobs need no listener, so an application with recorded jobs opens one only if this option
   * is set. An application that uses the cache's `acrossInstances()` listens even without it.
   */
  readonly listen?: { readonly host?: string; readonly port?: number };
  /**
   * Defaults, limits and overrides for the jobs of all groups.
   *
   * @example
   * ```ts
   * LeaderModule.forRootAsync({
   *   imports: [ConfigModule],
   *   inject: [ConfigService],
   *   useFactory: (config: ConfigService) => ({
   *     jobs: { graceMs: 20_000, overrides: { nightly: { cron: config.get('NIGHTLY_CRON') } } },
   *   }),
   * });
   * ```
   */
  readonly jobs?: JobSettings;
  /** @internal Set by `LeaderTestingModule`, whose groups apply a request with `transaction` immediately. */
  readonly ignoresTransactions?: true;
}

/** The default name of a group. */
export const soleGroupName = 'main';

/** Converts single-group options to the form with a `groups` list. Options in that form stay as they are. */
export function withGroups(options: LeaderModuleOptions | SoleGroupOptions, name = soleGroupName): LeaderModuleOptions {
  // The compiler accepts any extra property in a factory's result, and ignoring this one could stop all jobs.
  if ('takeOffice' in options) throw new InvalidOptionsError('LeaderModule', ['rename takeOffice to serveFrom']);
  if (options.groups !== undefined) return options;
  const { metrics, logger, onFatal, serveFrom, listen, jobs, groups: _, ...group } = options;
  return { metrics, logger, onFatal, serveFrom, listen, jobs, groups: [{ name, ...group }] };
}

/** The options of `LeaderModule.forRootAsync`, which obtains the module's options from a factory. */
export interface LeaderModuleAsyncOptions {
  /**
   * The names of the groups that the factory returns. NestJS must know the injection tokens before the factory runs.
   * You can omit this option if there is one group and it is injected without a name.
   */
  readonly names?: readonly string[];
  /** Whether the module's providers can be injected in every module. Default: false. */
  readonly isGlobal?: boolean;
  /** The modules that export the providers listed in `inject`. */
  readonly imports?: DynamicModule['imports'];
  /** The providers to pass to `useFactory` as arguments. */
  readonly inject?: (InjectionToken | OptionalFactoryDependency)[];
  /** Returns the module's options, either with a `groups` list or in the short form for a single group. */
  readonly useFactory: (
    ...args: never[]
  ) => LeaderModuleOptions | SoleGroupOptions | Promise<LeaderModuleOptions | SoleGroupOptions>;
}
