import { UnknownJobError } from '../../primitives/errors/leader-errors.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { settledBy } from '../../primitives/clock.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { RequestPosition } from '../core/job-record.js';
import type { JobResponse, JobReceipt, JobRequest } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';
import type { Delivery, StoredBatch } from './request-batch.js';
import { rejectionOf } from './request-errors.js';
import type { RequestForecast } from './request-forecast.js';

/**
 * How long a group may be without a leader before callers stop waiting for one. It is long enough for the election at
 * startup and for a leadership transfer.
 */
const electionMs = 1500;
/**
 * How long a caller waits for a leader that applies no request. It is longer than the interval at which a leader
 * without notifications polls.
 */
const stallMs = 3000;
const pollMs = 100;

/** What a member knows about the group's replicated log on PostgreSQL or etcd. */
export interface ServerLog {
  /** The time since which no process has held the lease, or undefined if one may hold it. */
  readonly vacantSince: number | undefined;
  /** Whether this process is an observer (not a member) and does not know the last leader's shared secret. */
  readonly hasOtherSecret: boolean;
  /** Set if the group belongs to another application. */
  readonly refusal: Error | undefined;
  /** Queries the last log index. Every write that was acknowledged before the call is at or before it. */
  readEnd(): Promise<number>;
}

/**
 * Waits briefly for a leader's results of the job requests that this process has stored in the `RequestLog`. No
 * guarantee depends on this wait, because the leader applies stored requests before it calls a method.
 */
export class RequestResults {
  private readonly waiters = new Set<() => void>();

  constructor(
    private readonly replica: GroupReplica,
    private readonly ledger: JobLedger,
    private readonly server: ServerLog,
    private readonly forecast: RequestForecast,
  ) {}

  ledgerChanged(): void {
    for (const wake of this.waiters) wake();
  }

  /** Returns the pending result of each request of a batch that has just been stored. */
  of(batch: StoredBatch, deadline: number): readonly Delivery[] {
    const waited = this.untilApplied(batch, deadline);
    const expected = waited.then(() => this.expectedResults(batch, deadline));
    return batch.requests.map((request, offset) => ({
      receipt: expected.then((results) => {
        const response = this.ledger.resultsOf(batch.id)?.[offset];
        // An expected rejection is not thrown, because the request is stored and the leader may still accept it.
        return this.receiptOf(
          request,
          response ?? (results[offset]?.kind === 'recorded' ? results[offset] : undefined),
        );
      }),
    }));
  }

  /** Resolves when the batch is applied, when the leader is absent or has stalled, or at the deadline. */
  async untilApplied({ log, slot }: RequestPosition, deadline: number): Promise<void> {
    const { replica, ledger } = this;
    const { clock } = replica.ports;
    let progress = { slot: ledger.lastAppliedSlot(log), at: clock.now() };
    while (progress.slot < slot && replica.status !== undefined) {
      const until = Math.min(deadline, progress.at + stallMs);
      if (clock.now() >= until || (await this.hasNoLeader(until))) return;
      if (ledger.lastAppliedSlot(log) === progress.slot) await this.ledgerChange(until);
      if (ledger.lastAppliedSlot(log) !== progress.slot)
        progress = { slot: ledger.lastAppliedSlot(log), at: clock.now() };
    }
  }

  /** Confirms a vacancy with the server, because this process may not have read a new leader's claim yet. */
  private async hasNoLeader(deadline: number): Promise<boolean> {
    const { replica, server } = this;
    const { clock } = replica.ports;
    const isVacant = (): boolean => clock.now() - (server.vacantSince ?? Infinity) >= electionMs;
    if (!isVacant()) return false;
    const caughtUp = server.readEnd().then((end) => replica.applied(end, deadline));
    await settledBy(clock, deadline, caughtUp);
    return isVacant();
  }

  private ledgerChange(deadline: number): Promise<void> {
    const { clock } = this.replica.ports;
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.waiters.delete(wake);
        resolve();
      };
      const timer = clock.setTimer(Math.min(deadline, clock.now() + pollMs), wake);
      this.waiters.add(wake);
    });
  }

  /** Forecasts the results of a batch that no leader has applied, if a caller receives one of them. */
  private async expectedResults(batch: StoredBatch, deadline: number): Promise<readonly (JobResponse | undefined)[]> {
    const isNeeded = batch.requests.some(({ kind }) => kind === 'run' || kind === 'unschedule');
    if (!isNeeded || this.ledger.lastAppliedSlot(batch.log) >= batch.slot) return [];
    const [expected] = await Promise.allSettled([this.forecast.resultsOf(batch, deadline)]);
    return expected.status === 'fulfilled' ? expected.value : [];
  }

  /** @param response - Undefined if the result is unknown. The request then counts as having had an effect. */
  private receiptOf(request: JobRequest, response: JobResponse | undefined): JobReceipt {
    const { appliedIndex: index } = this.replica.state;
    if (response?.kind === 'recorded') return { index, dueAt: response.dueAt, replayed: response.replayed };
    if (response !== undefined) throw rejectionOf(request, response) ?? new UnknownJobError(request.job);
    const earlier =
      request.kind === 'run' ? this.ledger.dueAtOf({ job: recordName(request), key: request.key }) : undefined;
    const dueAt = earlier ?? ('dueAt' in request ? request.dueAt : undefined) ?? 0;
    return { index, dueAt, replayed: earlier !== undefined };
  }
}
