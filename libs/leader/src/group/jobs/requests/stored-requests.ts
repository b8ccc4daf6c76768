import {
  IndeterminateError,
  InvalidOptionsError,
  JobRefusedError,
  UnknownJobError,
} from '../../../primitives/errors/leader-errors.js';
import type { GroupReplica } from '../../runtime/group-replica.js';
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

/** What a member knows about the group's own log on the server. */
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

/** The caller's side of the request log. It stores requests, and waits for the results that a leader records. */
export class StoredRequests {
  private readonly sleepers = new Set<() => void>();

  constructor(
    private readonly replica: GroupReplica,
    private readonly log: RequestLog,
    private readonly server: ServerLog,
  ) {}

  /** Whether the leader, or the last one, runs a release that does not read the request log. */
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
    // Set the due time here, because the caller may receive it before a leader has seen the request.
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
      // A `schedule` request only has to be durable. Others, such as `pause`, must take effect before another run
      // starts.
      receipt: (request.kind === 'schedule' ? isDurable : isSettled).then((isCertain) =>
        this.receiptOf(request, this.replica.state.jobs.resultsOf(batch.id)?.[offset], isCertain),
      ),
    }));
  }

  /**
   * For a leader of the previous release, which does not read the request log: stores or rejects the requests that must
   * not be sent to it directly. Returns their outcomes, and undefined for each other request.
   */
  async withhold(requests: readonly JobRequest[], deadline: number): Promise<readonly (Delivery | undefined)[]> {
    const backlog = await this.log.backlog();
    const { jobs } = this.replica.state.jobs;
    // Store requests for a handler that the leader does not know. It would reject them, and cannot run the handler
    // anyway.
    const isForNewHandler = ({ job, caller }: JobRequest): boolean =>
      caller?.declaresHandler === true && !jobs.has(job);
    const later = requests.filter(isForNewHandler);
    if (later.length > 0) await this.log.append(later, deadline);
    return requests.map((request) => {
      if (later.includes(request)) return { receipt: this.receiptOf(request, undefined, true) };
      // Reject the request if an earlier one for the same target is stored. The next upgraded leader would apply the
      // stored request after this one, and undo it.
      const isUndone = backlog.some(({ job, id }) => job === request.job && id === request.id);
      return isUndone ? { error: new JobRefusedError(request.job, 'earlierRelease') } : undefined;
    });
  }

  /**
   * Resolves to true once the batch is applied, or is certain to be applied before any further run starts. That is the
   * case if the group is without a leader after the batch was stored. Resolves to false at the deadline.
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

  /** @param response - Undefined if no leader has decided the request yet. */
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
