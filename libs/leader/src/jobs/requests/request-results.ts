import { IndeterminateError, UnknownJobError } from '../../primitives/errors/leader-errors.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { JobResponse, JobReceipt, JobRequest } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';
import type { Delivery, StoredBatch } from './request-batch.js';
import { rejectionOf } from './request-errors.js';

/**
 * How long a group may be without a leader before callers stop waiting for one. It is long enough for the election at
 * startup and for a leadership transfer.
 */
const electionMs = 1500;
const pollMs = 100;

/** What a member knows about the group's replicated log on PostgreSQL or etcd. */
export interface ServerLog {
  /** The time since which no process has held the lease, or undefined if one may hold it. */
  readonly vacantSince: number | undefined;
  /** Whether this process is an observer (not a member) and does not know the last leader's shared secret. */
  readonly hasOtherSecret: boolean;
  /** Queries the last log index. Every write that was acknowledged before the call is at or before it. */
  readEnd(): Promise<number>;
}

/** Waits for a leader's results of the job requests that this process has stored in the `RequestLog`. */
export class RequestResults {
  private readonly waiters = new Set<() => void>();

  constructor(
    private readonly replica: GroupReplica,
    private readonly ledger: JobLedger,
    private readonly server: ServerLog,
    private readonly leaseMs: number,
  ) {}

  ledgerChanged(): void {
    for (const wake of this.waiters) wake();
  }

  /** Returns the pending result of each request of a batch that has just been stored. */
  of(batch: StoredBatch, deadline: number): readonly Delivery[] {
    const { ports } = this.replica;
    // Extend the deadline, because a dead leader is known to be gone only when its lease has expired.
    const isSettled = this.untilSettled(batch, deadline + 2 * this.leaseMs);
    const isDurable = new Promise<true>((resolve) => {
      const timer = ports.clock.setTimer(deadline, () => resolve(true));
      void isSettled.then(() => resolve(true)).finally(() => timer.cancel());
    });
    return batch.requests.map((request, offset) => ({
      // A request to create or change a schedule succeeds once it is durable. Other requests, such as `pause`, wait
      // until they are sure to take effect before the job's next run.
      receipt: (request.kind === 'schedule' ? isDurable : isSettled).then((isCertain) =>
        this.receiptOf(request, this.ledger.resultsOf(batch.id)?.[offset], isCertain),
      ),
    }));
  }

  /**
   * Resolves to true once the stored job requests are applied, or are certain to be applied before another job run
   * starts, which holds if the group has no leader after they were stored. Resolves to false at the deadline.
   */
  private async untilSettled({ log, slot }: StoredBatch, deadline: number): Promise<boolean> {
    const { replica } = this;
    const { clock } = replica.ports;
    while (this.ledger.lastAppliedSlot(log) < slot) {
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
        this.waiters.delete(wake);
        resolve();
      };
      const timer = clock.setTimer(clock.now() + pollMs, wake);
      this.waiters.add(wake);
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
      request.kind === 'run' ? this.ledger.dueAtOf({ job: recordName(request), key: request.key }) : undefined;
    const dueAt = earlier ?? ('dueAt' in request ? request.dueAt : undefined) ?? 0;
    return { index: state.appliedIndex, dueAt, replayed: earlier !== undefined };
  }
}
