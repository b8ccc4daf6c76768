import type { Clock, Timer } from '../../primitives/clock.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { RequestPosition } from '../core/job-record.js';
import type { JobResponse, JobRequest } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';
import type { JobScheduler } from '../scheduling/job-scheduler.js';
import type { ReadMark } from '../scheduling/request-barrier.js';
import { InboxQueue, type Take } from './inbox-queue.js';
import { type StoredBatch, batchLength, storedRequestProblem } from './request-batch.js';

const tryAgainMs = 250;
/**
 * If the leader rejects a job request within this time after it was stored, the rejection is not logged, because the
 * caller is still waiting and receives the error.
 */
const awaitedMs = 1000;

/**
 * Reads the log of job requests in PostgreSQL or etcd. A callback receives undefined if there was no response. A source
 * with an inbox first refreshes the `queue` that it is given.
 */
export interface RequestSource {
  /** Calls `wake` whenever the log may have grown. Pass undefined to stop. */
  watch(wake: (() => void) | undefined): void;
  last(callback: (position: RequestPosition | undefined) => void, queue?: InboxQueue): void;
  /**
   * Reads consecutive batches of job requests from log position `from` on. The result is empty if there are none.
   * `isComplete` is true if it is known to include every batch that was stored before the call.
   */
  read(
    from: number,
    callback: (batches: readonly StoredBatch[] | undefined, isComplete?: boolean) => void,
    queue?: InboxQueue,
  ): void;
  /** Called when the job requests at these log positions (inclusive) have been applied and can be removed. */
  applied(from: number, through: number): void;
}

export interface RequestFeedPorts {
  readonly clock: Clock;
  readonly ledger: JobLedger;
  /** Called when the rejection of a stored job request is committed, if its caller may have stopped waiting. */
  rejected(request: JobRequest, response: JobResponse): void;
}

interface Cursor {
  /** The next position to read in the log of stored job requests. */
  next: number;
  /** The position of the last stored job request when this leader's term began. */
  readonly backlogEnd: number;
}

interface Pass {
  readonly mark: ReadMark;
  /** A position at or after that of every request that was stored before `mark`. */
  readonly end: number;
}

/**
 * Passes the job requests that are stored in PostgreSQL or etcd to the scheduler of one term, in order. The log entry
 * with their effects also records the read position, so each request takes effect once, whichever leader applies it.
 *
 * The feed works in passes. Each pass finds the end of the log, applies everything up to there, and then notifies the
 * scheduler that it has caught up. A pass thus ends even if requests keep arriving.
 *
 * On PostgreSQL, a pass first reads the inbox, and ends with an entry that takes some of its rows. Any request that was
 * stored before one of those rows is then applied.
 */
export class RequestFeed {
  /** The read position in the log of job requests. Undefined until PostgreSQL or etcd has responded. */
  private cursor: Cursor | undefined;
  private pass: Pass | undefined;
  /** When the last complete pass began. The requests that it did not find were stored later, whatever they state. */
  private passedAt = 0;
  /** `passedAt` of the last pass that left no row in the inbox. A row that was left can reappear in the log. */
  private clearedAt = 0;
  private readonly queue: InboxQueue;
  private unapplied: readonly StoredBatch[] = [];
  private isBusy = false;
  private isWoken = false;
  private isOver = false;
  private timer: Timer | undefined;

  constructor(
    private readonly scheduler: JobScheduler,
    private readonly source: RequestSource,
    private readonly ports: RequestFeedPorts,
  ) {
    this.queue = new InboxQueue({
      epochMs: () => ports.clock.epochMs(),
      committedAfter: () => this.passedAt,
      released: (name) => scheduler.review(name),
    });
    scheduler.awaitStored(() => this.wake(), this.queue);
    source.watch(() => this.wake());
    this.wake();
  }

  end(): void {
    this.isOver = true;
    this.source.watch(undefined);
    this.timer?.cancel();
  }

  private wake(): void {
    this.isWoken = true;
    if (this.isBusy || this.isOver) return;
    this.timer?.cancel();
    this.isBusy = true;
    // A pass that continues after a failure began before this call, so another must follow it.
    this.isWoken = this.pass !== undefined;
    if (this.cursor === undefined) this.locate(this.scheduler.beginRead(), this.queue);
    else this.read(this.cursor, this.pass?.mark ?? this.scheduler.beginRead());
  }

  private locate(mark: ReadMark, queue?: InboxQueue): void {
    this.source.last((last) => {
      if (this.isOver) return;
      if (last === undefined) return this.tryAgain();
      this.cursor ??= { next: this.ports.ledger.lastAppliedSlot(last.log) + 1, backlogEnd: last.slot };
      this.pass = { mark, end: last.slot };
      this.apply(this.cursor, this.pass);
    }, queue);
  }

  private read(cursor: Cursor, mark: ReadMark): void {
    this.source.read(
      cursor.next,
      (batches, isComplete) => {
        if (this.isOver) return;
        if (batches === undefined) return this.tryAgain();
        this.unapplied = batches;
        const last = batches.at(-1);
        if (last === undefined) return this.endPass(mark);
        if (isComplete === true) this.pass ??= { mark, end: last.slot };
        // Any other read may return only a part of the log, so it does not show where the log ends.
        if (this.pass === undefined) this.locate(mark);
        else this.apply(cursor, this.pass);
      },
      this.pass === undefined ? this.queue : undefined,
    );
  }

  private apply(cursor: Cursor, pass: Pass): void {
    const batches = leadingBatches(this.unapplied).map((batch): StoredBatch => {
      const storedAt = Math.max(batch.storedAt, this.clearedAt);
      return { ...batch, requests: batch.requests.map((request) => ({ ...request, storedAt })) };
    });
    const last = batches.at(-1);
    if (last === undefined) return cursor.next > pass.end ? this.endPass(pass.mark) : this.read(cursor, pass.mark);
    this.unapplied = this.unapplied.slice(batches.length);
    const { valid, responseTo } = validated(batches.flatMap(({ requests }) => requests));
    this.scheduler.decideTogether({
      requests: valid,
      completes: last.slot >= pass.end ? pass.mark : undefined,
      receipt: (responses) => ({
        log: last.log,
        slot: last.slot,
        results: batches.map(({ id, requests }) => ({
          id,
          answers: requests.map((each) => responseTo(each, responses)),
        })),
      }),
      applied: (responses) => {
        const now = this.ports.clock.epochMs();
        for (const { slot, storedAt, requests } of batches) {
          const isLate = slot <= cursor.backlogEnd || now - storedAt > awaitedMs;
          for (const request of requests.filter(({ caller }) => isLate || caller?.isInTransaction)) {
            const response = responseTo(request, responses);
            if (response.kind !== 'recorded') this.ports.rejected(request, response);
          }
        }
        this.source.applied(cursor.next, last.slot);
        cursor.next = last.slot + 1;
        this.apply(cursor, pass);
      },
    });
  }

  private endPass(mark: ReadMark): void {
    this.pass = undefined;
    this.passedAt = mark.at;
    this.queue.passEnded();
    this.scheduler.caughtUp(mark);
    const take = this.queue.next();
    if (take === undefined) this.rest({ hasMore: this.queue.isReading });
    else this.take(take);
  }

  private take(take: Take): void {
    const { scheduler, queue, ports } = this;
    const { valid, responseTo } = validated(take.requests);
    scheduler.decideTogether({
      requests: valid,
      take,
      applied: (responses) => {
        for (const request of take.requests) {
          const response = responseTo(request, responses);
          if (response.kind !== 'recorded') ports.rejected(request, response);
          if (response.kind === 'invalid') scheduler.review(recordName(request));
        }
        this.rest({ hasMore: queue.taken(take) });
      },
      gone: () => {
        queue.failed(take);
        this.rest({ hasMore: true });
      },
    });
  }

  private rest({ hasMore }: { readonly hasMore: boolean }): void {
    this.isBusy = false;
    if (!hasMore) this.clearedAt = this.passedAt;
    if (this.isWoken || hasMore) this.wake();
  }

  private tryAgain(): void {
    const { clock } = this.ports;
    this.isBusy = false;
    this.timer = clock.setTimer(clock.now() + tryAgainMs, () => this.wake());
  }
}

/** Returns the first batches of job requests that fit into one log entry, and always at least one batch. */
function leadingBatches(batches: readonly StoredBatch[]): readonly StoredBatch[] {
  let room = batchLength(batches.flatMap(({ requests }) => requests));
  const count = batches.findIndex(({ requests }) => (room -= requests.length) < 0);
  return count < 0 ? batches : batches.slice(0, Math.max(1, count));
}

/** A later release may have stored requests that this one does not know. The scheduler decides only the `valid` ones. */
function validated(requests: readonly JobRequest[]): {
  readonly valid: readonly JobRequest[];
  readonly responseTo: (request: JobRequest, responses: readonly JobResponse[]) => JobResponse;
} {
  const valid = requests.filter((request) => storedRequestProblem(request) === undefined);
  return {
    valid,
    responseTo: (request, responses) =>
      responses[valid.indexOf(request)] ?? { kind: 'invalid', problem: storedRequestProblem(request) as string },
  };
}
