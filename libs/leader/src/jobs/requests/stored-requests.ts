import {
  IndeterminateError,
  InvalidOptionsError,
  JobRefusedError,
  UnknownJobError,
} from '../../primitives/errors/leader-errors.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { JobResponse, JobReceipt, JobRequest } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';
import type { StoredBatch } from './request-batch.js';
import { rejectionOf } from './request-errors.js';
import type { RequestLog } from './request-log.js';
import type { Delivery } from './request-outbox.js';

/**
 * How long a group may be without a leader before callers stop waiting for one. It is long enough for the election at
 * startup and for a leadership transfer.
 */
const electionMs = 1500;
const pollMs = 100;

/** What a member knows about the group's replicated log on PostgreSQL or etcd. */
export interface ServerLog {
  /** The process that wrote the last record, whether or not it still leads. Undefined for a new log. */
  readonly lastLeader: { readonly readsRequests?: true } | undefined;
  /** The time since which no process has held the lease, or undefined if one may hold it. */
  readonly vacantSince: number | undefined;
  /** Whether this process is an observer (not a member) and does not know the last leader's shared secret. */
  readonly hasOtherSecret: boolean;
  /** Queries the last log index. Every write that was acknowledged before the call is at or before it. */
  readEnd(): Promise<number>;
}

/** Appends job requests (run, pause, schedule) to a log in the database, and waits for a leader's results. */
export class StoredRequests {
  private readonly sleepers = new Set<() => void>();

  constructor(
    private readonly replica: GroupReplica,
    private readonly log: RequestLog,
    private readonly server: ServerLog,
  ) {}

  /** Whether the current or last leader runs a release that does not read job requests from the database. */
  get isLedByEarlierRelease(): boolean {
    const { lastLeader } = this.server;
    return lastLeader !== undefined && lastLeader.readsRequests !== true;
  }

  ledgerChanged(): void {
    for (const wake of this.sleepers) wake();
  }

  async store(given: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]> {
    const { config, ports } = this.replica;
    if (this.server.hasOtherSecret)
      throw new InvalidOptionsError(`Group ${config.name}`, [
        "its instances have another secret, so this process may not change its jobs. Nothing was changed. Check the server's address and LEADER_SECRET",
      ]);
    const now = ports.clock.epochMs();
    // Set a manual run's due time here, because it may be returned to the caller before a leader sees the request.
    const requests = given.map((request) =>
      request.kind === 'run' ? { ...request, dueAt: request.dueAt ?? now } : request,
    );
    const batch = await this.log.append(requests, deadline);
    // Extend the deadline, because a dead leader is known to be gone only when its lease has expired.
    const isSettled = this.untilSettled(batch, deadline + 2 * (config.sharedLog?.leaseMs ?? 0));
    const isDurable = new Promise<true>((resolve) => {
      const timer = ports.clock.setTimer(deadline, () => resolve(true));
      void isSettled.then(() => resolve(true)).finally(() => timer.cancel());
    });
    return requests.map((request, offset) => ({
      // A request to create or change a schedule succeeds once it is durable. Other requests, such as `pause`, wait
      // until they are sure to take effect before the job's next run.
      receipt: (request.kind === 'schedule' ? isDurable : isSettled).then((isCertain) =>
        this.receiptOf(request, this.replica.state.jobs.resultsOf(batch.id)?.[offset], isCertain),
      ),
    }));
  }

  /**
   * Handles the job requests that must not be sent directly to a leader of the previous release: stores them for a
   * later leader, or rejects them. Returns an outcome for each such request, and undefined for those that may be sent.
   */
  async withhold(requests: readonly JobRequest[], deadline: number): Promise<readonly (Delivery | undefined)[]> {
    const backlog = await this.log.backlog();
    const { jobs } = this.replica.state.jobs;
    // If the leader does not know a request's job handler, store the request for a later leader. The current one would
    // reject it, and cannot run the handler anyway.
    const isForNewHandler = ({ job, caller }: JobRequest): boolean =>
      caller?.declaresHandler === true && !jobs.has(job);
    const later = requests.filter(isForNewHandler);
    if (later.length > 0) await this.log.append(later, deadline);
    return requests.map((request) => {
      if (later.includes(request)) return { receipt: this.receiptOf(request, undefined, true) };
      // Reject the request if an earlier one for the same job and id still waits in the request log. The current leader
      // does not read that log, so an upgraded leader would apply the earlier request later, and undo this one.
      const isUndone = backlog.some(({ job, id }) => job === request.job && id === request.id);
      return isUndone ? { error: new JobRefusedError(request.job, 'earlierRelease') } : undefined;
    });
  }

  /**
   * Resolves to true once the stored job requests are applied, or are certain to be applied before another job run
   * starts, which holds if the group has no leader after they were stored. Resolves to false at the deadline.
   */
  private async untilSettled({ log, slot }: StoredBatch, deadline: number): Promise<boolean> {
    const { replica } = this;
    const { clock } = replica.ports;
    while (replica.state.jobs.lastAppliedSlot(log) < slot) {
      if (replica.status === undefined || clock.now() >= deadline) return false;
      if (this.isVacant && (await this.catchUp(deadline)) && this.isVacant) break;
      await this.ledgerChange();
    }
    return true;
  }

  private get isVacant(): boolean {
    return this.replica.ports.clock.now() - (this.server.vacantSince ?? Infinity) >= electionMs;
  }

  private async catchUp(deadline: number): Promise<boolean> {
    const [caughtUp] = await Promise.allSettled([
      this.server.readEnd().then((end) => this.replica.applied(end, deadline)),
    ]);
    return caughtUp.status === 'fulfilled';
  }

  private ledgerChange(): Promise<void> {
    const { clock } = this.replica.ports;
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.sleepers.delete(wake);
        resolve();
      };
      const timer = clock.setTimer(clock.now() + pollMs, wake);
      this.sleepers.add(wake);
    });
  }

  /** @param response - The leader's result for the job request, or undefined if no leader has processed it yet. */
  private async receiptOf(
    request: JobRequest,
    response: JobResponse | undefined,
    isCertain: boolean,
  ): Promise<JobReceipt> {
    const { status, state } = this.replica;
    if (response?.kind === 'recorded')
      return { index: state.appliedIndex, dueAt: response.dueAt, replayed: response.replayed };
    if (response !== undefined) throw rejectionOf(request, response) ?? new UnknownJobError(request.job);
    if (!isCertain) throw new IndeterminateError(0, status?.term ?? 0, 'deadlinePassed', this.replica.leaderRef());
    const earlier =
      request.kind === 'run' ? state.jobs.dueAtOf({ job: recordName(request), key: request.key }) : undefined;
    const dueAt = earlier ?? ('dueAt' in request ? request.dueAt : undefined) ?? 0;
    return { index: state.appliedIndex, dueAt, replayed: earlier !== undefined };
  }
}
