import { type Inbox, type InboxRow, InboxUnavailableError } from '../../log-store/inbox.js';
import type { SharedLog } from '../../log-store/shared-log.js';
import type { Clock, Timer } from '../../primitives/clock.js';
import { InvalidOptionsError, LeaderError, NoLeaderError } from '../../primitives/errors/leader-errors.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import type { JobRequest } from '../core/job-request.js';
import type { SideLog } from '../side-log.js';
import { batchLength, requestIn } from './request-batch.js';

/**
 * An open transaction of the application, such as a client of `pg` after `BEGIN`, or the manager that TypeORM passes to
 * the callback of `transaction`.
 */
export interface JobTransaction {
  /**
   * Runs one statement, and rejects if it fails. The result is ignored. The placeholders `$1`, `$2` and so on each occur
   * once, in that order.
   */
  query(text: string, values: string[]): PromiseLike<unknown>;
}

/**
 * A commit is not announced, because `NOTIFY` would make it take a server-wide lock. This process polls most often right
 * after its own insert.
 */
const pollMsMin = 15;
const pollMsMax = 2000;

/** Job requests that are moved from the inbox into one slot of the request log. */
export interface InboxBatch {
  readonly positions: readonly number[];
  readonly requests: readonly JobRequest[];
  readonly storedAt: number;
}

export interface RequestInboxPorts {
  readonly group: string;
  readonly clock: Clock;
  readonly log: Pick<SideLog, 'useConcurrently'>;
  /** Whether this process takes part in a group that has a `@LeaderJob` handler. */
  isNeeded(): boolean;
  /** Resolves when this process takes part in the group, and rejects if it may not send requests. */
  joined(): Promise<void>;
  /** Moves the batch with `Inbox.moveToLog`. Returns false if nothing was moved. */
  move(log: SharedLog, batch: InboxBatch): Promise<boolean>;
  warn(text: string): void;
}

/**
 * Writes job requests in the application's transactions, and moves the committed ones into the `RequestLog`. Every
 * instance moves them, because the writer may die.
 */
export class RequestInbox {
  /** Concurrent calls share it, so that they insert in the order in which they were made. */
  private preparing: Promise<Inbox> | undefined;
  private insertedAt = -Infinity;
  private timer: Timer | undefined;
  /** When the timer fires. It is -Infinity during a poll, and Infinity if no poll is planned. */
  private pollAt = Infinity;
  private isClosed = false;
  private hasWarned = false;

  constructor(private readonly ports: RequestInboxPorts) {}

  async insert(request: JobRequest, transaction: JobTransaction): Promise<void> {
    const { clock } = this.ports;
    const record = Buffer.from(JSON.stringify({ calledAt: clock.epochMs(), request }));
    const inbox = await (this.preparing ??= this.prepare().finally(() => (this.preparing = undefined)));
    const { text, values, problemOf } = inbox.insertionOf(record);
    try {
      await transaction.query(text, values);
    } catch (cause) {
      const problem = problemOf(cause);
      // Any other error stays as it is, because the application may repeat its transaction for certain codes.
      throw problem === undefined ? cause : Object.assign(this.setupError(problem), { cause });
    } finally {
      this.insertedAt = clock.now();
      this.pollIn(pollMsMin);
    }
  }

  /**
   * Returns the result of a `read` that began when every request that was committed before this call was in the log.
   * While the inbox is empty, that costs no additional round trip.
   */
  async afterCommitted<Result>(log: SharedLog, read: () => Promise<Result>, deadline = Infinity): Promise<Result> {
    const { inbox } = log;
    const [mayHaveRows, result] = await Promise.all([inbox?.mayHaveRows(), read()]);
    if (inbox === undefined || mayHaveRows === false) return result;
    // Later rows are left for later, so that the loop ends even if requests keep arriving.
    const { rows: first, end } = await inbox.read();
    for (let rows = first; rows[0] !== undefined && rows[0].position <= end;) {
      if (this.ports.clock.now() >= deadline)
        throw new Error('the requests of earlier transactions were not stored in time');
      const batch = firstBatchOf(rows);
      const isMoved = await this.ports.move(log, batch);
      if (isMoved && batch.positions.at(-1) === end) break;
      rows = rows.slice(batch.positions.length);
      if (!isMoved || rows.length === 0) ({ rows } = await inbox.read());
    }
    return read();
  }

  /** Begins to poll once that is needed. */
  review(): void {
    if (this.pollAt === Infinity && this.ports.isNeeded()) this.pollIn(0);
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  private async prepare(): Promise<Inbox> {
    const { group, clock, log } = this.ports;
    const began = clock.now();
    try {
      await this.ports.joined();
      return await log.useConcurrently(async ({ inbox }) => {
        await inbox?.prepare();
        return inbox as Inbox;
      });
    } catch (cause) {
      if (cause instanceof InboxUnavailableError) throw this.setupError(cause.message);
      throw cause instanceof LeaderError ? cause : new NoLeaderError(group, clock.now() - began, { cause });
    }
  }

  /** The problem names the database or its roles, and clients receive the message of an `InvalidJobRequestError`. */
  private setupError(problem: string): InvalidOptionsError {
    return new InvalidOptionsError(`Group ${this.ports.group}`, [`${problem}. Nothing was changed.`]);
  }

  private pollIn(delayMs: number): void {
    const { clock, log } = this.ports;
    if (this.isClosed || clock.now() + delayMs >= this.pollAt) return;
    this.timer?.cancel();
    this.pollAt = clock.now() + delayMs;
    this.timer = clock.setTimer(this.pollAt, () => {
      this.pollAt = -Infinity;
      // A failure is ignored, because the group's own log reports an unavailable server.
      void Promise.allSettled([log.useConcurrently((opened) => this.poll(opened))]).then(() => {
        this.pollAt = Infinity;
        this.pollIn(Math.min(Math.max((clock.now() - this.insertedAt) / 3, pollMsMin), pollMsMax));
      });
    });
  }

  private async poll(log: SharedLog): Promise<void> {
    try {
      await log.inbox?.prepare();
    } catch (error) {
      if (!(error instanceof InboxUnavailableError && error.exists) || this.hasWarned) throw error;
      this.hasWarned = true;
      return this.ports.warn(`this instance does not see the job requests of transactions. ${error.message}`);
    }
    await this.afterCommitted(log, () => Promise.resolve());
  }
}

function firstBatchOf(rows: readonly InboxRow[]): InboxBatch {
  const parsed = rows.map(({ record }) => parseJsonFields(Buffer.from(record).toString()));
  const requests = parsed.map(({ request }) => requestIn(request));
  const length = batchLength(requests);
  return {
    positions: rows.slice(0, length).map(({ position }) => position),
    requests: requests.slice(0, length),
    storedAt: Math.max(...parsed.slice(0, length).map(({ calledAt }) => Number(calledAt) || 0)),
  };
}
