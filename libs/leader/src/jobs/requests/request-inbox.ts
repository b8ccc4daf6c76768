import { type Inbox, type InboxRow, InboxUnavailableError } from '../../log-store/inbox.js';
import type { SharedLog } from '../../log-store/shared-log.js';
import { WriteRefusedError } from '../../log-store/write-refused-error.js';
import { type Clock, type Timer, settledBy, sleep } from '../../primitives/clock.js';
import {
  IndeterminateError,
  InvalidOptionsError,
  LeaderError,
  NoLeaderError,
} from '../../primitives/errors/leader-errors.js';
import type { JobRequest } from '../core/job-request.js';
import type { SideLog } from '../side-log.js';
import { conflictTextOf, decodeInboxRow, encodeInboxRecord, isDueSoon } from './inbox-record.js';
import { batchLength, batchRequestsMax } from './request-batch.js';
import type { TransactionCall } from './transaction-call.js';

/** While this many of a process's rows may be unapplied, its calls wait for their results. */
export const unconfirmedMax = 2000;
/**
 * A commit is not announced, because `NOTIFY` would make it take a server-wide lock. This process polls most often right
 * after its own insert of a run that is due soon.
 */
const pollMsMin = 15;
const pollMsMax = 2000;
/** For other runs, the leader is woken after this time or this many rows, so that it takes many in one entry. */
const wakeAfterMs = 1000;
const wakeAfterRows = 256;
/** How long a caller waits for a leader that takes none of the rows ahead of its request. */
const stallMs = 1500;
const pauseMsMax = 100;
/** How long a transaction waits for the engine's connection to a pooler, whose pool it may itself be filling. */
const reconnectMs = 1000;

/** Job requests that are moved from the inbox into one slot of the request log. */
export interface InboxBatch {
  readonly positions: readonly number[];
  readonly requests: readonly JobRequest[];
  readonly storedAt: number;
}

export interface RequestInboxPorts {
  readonly group: string;
  readonly clock: Clock;
  readonly log: Pick<SideLog, 'useConcurrently' | 'grew'>;
  /** Whether this process takes part in a group that has a `@LeaderJob` handler. */
  isNeeded(): boolean;
  /** Whether the latest leader takes the rows itself. */
  isTaken(): boolean;
  hasLeader(): boolean;
  /** Resolves when this process takes part in the group, and rejects if it may not send requests. */
  joined(): Promise<void>;
  /** Counts the requests in the inbox and in the log that no leader has applied. */
  waitingCount(): Promise<number>;
  /** Moves the batch with `Inbox.moveToLog`. Returns false if nothing was moved. */
  move(log: SharedLog, batch: InboxBatch): Promise<boolean>;
  warn(text: string): void;
}

/**
 * A caller's side of the inbox. It inserts the requests whose result no caller awaits, and tells the leader about them.
 * Every instance polls, because the writer may die first.
 */
export class RequestInbox {
  /** It is set once the table is known to be usable. */
  private inbox: Inbox | undefined;
  private preparing: Promise<void> | undefined;
  private batches = 0;
  /** How many rows this process has inserted outside transactions, and how many of them are known to be applied. */
  private deposited = 0;
  private confirmed = 0;
  private unannounced = 0;
  private urgentAt = -Infinity;
  private timer: Timer | undefined;
  /** When the timer fires. It is -Infinity during a poll, and Infinity if no poll is planned. */
  private pollAt = Infinity;
  /** When the rows that this process has inserted since the last poll began must be looked for. */
  private expectedAt = Infinity;
  private isClosed = false;
  private hasWarned = false;

  constructor(private readonly ports: RequestInboxPorts) {}

  /** Whether `insert` can be called without awaiting `ready`. */
  get isReady(): boolean {
    return this.inbox?.isUsable === true && this.inbox.isConnected;
  }

  get isPooled(): boolean {
    return this.inbox?.isPooled === true;
  }

  /** Learns the server's id. If that fails, the last known one is used, and the insert rejects another server. */
  async ready(): Promise<void> {
    const { clock } = this.ports;
    const preparing = (this.preparing ??= this.prepare().finally(() => (this.preparing = undefined)));
    if (this.inbox?.isUsable !== true) return preparing;
    await (this.isPooled ? settledBy(clock, clock.now() + reconnectMs, preparing) : Promise.allSettled([preparing]));
  }

  /** Writes a request in the application's transaction. */
  async insert(request: JobRequest, call: TransactionCall, given: { readonly isUrgent: boolean }): Promise<void> {
    const { clock } = this.ports;
    const now = clock.epochMs();
    const record = encodeInboxRecord(request, now);
    await call.insert(
      (condition) => (this.inbox as Inbox).insertionOf(record, condition),
      (problem) => this.setupError(problem),
    );
    const isUrgent = given.isUrgent || isDueSoon(request, now) || !this.ports.isTaken();
    if (isUrgent) this.urgentAt = clock.now();
    this.pollIn(isUrgent ? pollMsMin : wakeAfterMs);
  }

  /**
   * Stores the requests with one statement. Resolves to false, and stores nothing, if they must go through the log.
   *
   * @throws IndeterminateError
   */
  async deposit(requests: readonly JobRequest[], deadline: number): Promise<boolean> {
    const { inbox, ports } = this;
    const { clock } = ports;
    if (inbox?.isUsable !== true || !ports.isTaken()) return false;
    const isBehind = (): boolean => this.deposited - this.confirmed >= unconfirmedMax;
    if (isBehind()) await Promise.allSettled([this.confirm()]);
    if (isBehind()) return false;
    const [now, batch] = [clock.epochMs(), ++this.batches];
    const records = requests.map((request) => encodeInboxRecord(request, now, { isPlain: true }));
    for (let isInDoubt = false; ; await sleep(clock, pauseMsMax / 2)) {
      try {
        await inbox.insert(batch, records);
        break;
      } catch (cause) {
        if (!isInDoubt && cause instanceof WriteRefusedError) return false;
        if (clock.now() >= deadline || this.isClosed)
          throw new IndeterminateError(0, 0, 'deadlinePassed', undefined, { cause });
        isInDoubt = true;
      }
    }
    this.deposited += requests.length;
    this.unannounced += requests.length;
    const isUrgent = requests.some((request) => isDueSoon(request, now));
    if (isUrgent || this.unannounced >= wakeAfterRows) this.wake(inbox, { isUrgent });
    else this.pollIn(wakeAfterMs);
    return true;
  }

  /**
   * Removes the committed rows that must take effect before `requests`, or else all of them. A few rows are moved into
   * the log, and many are left to the leader while it takes them. Resolves to false if there were none.
   *
   * @param readBy - The deadline of a read, which moves rows only if it cannot wake the leader.
   */
  async clearWay(
    log: SharedLog,
    { requests, readBy = Infinity }: { readonly requests?: readonly JobRequest[]; readonly readBy?: number } = {},
  ): Promise<boolean> {
    const { clock, isTaken, hasLeader, move } = this.ports;
    const inbox = log.inbox as Inbox;
    const texts = requests && [...new Set(requests.map(conflictTextOf))];
    let { positions, rows } = await inbox.read({ texts });
    // Later rows are left for later, so that the loops end even if requests keep arriving.
    const end = positions.at(-1);
    if (end === undefined) return false;
    const left = (): number => positions.findLastIndex((position) => position <= end) + 1;
    const movedMax = readBy === Infinity || inbox.isPooled ? batchRequestsMax : 0;
    let stallsAt = clock.now() + stallMs;
    for (let pauseMs = 4; left() > movedMax && isTaken() && hasLeader(); pauseMs *= 2) {
      if (clock.now() >= Math.min(readBy, stallsAt)) break;
      this.wake(inbox, { isUrgent: true });
      await sleep(clock, Math.min(pauseMs, pauseMsMax), readBy);
      const before = left();
      ({ positions, rows } = await inbox.read({ texts }));
      if (left() < before) stallsAt = clock.now() + stallMs;
    }
    while (rows[0] !== undefined && rows[0].position <= end && clock.now() < readBy) {
      const batch = firstBatchOf(rows);
      const isMoved = await move(log, batch);
      if (isMoved && batch.positions.at(-1) === end) break;
      rows = rows.slice(batch.positions.length);
      if (!isMoved || rows.length === 0) ({ rows } = await inbox.read({ texts }));
    }
    return true;
  }

  /** Begins to poll once that is needed. */
  review(): void {
    if (this.pollAt === Infinity && this.ports.isNeeded()) this.pollIn(0);
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  /** Behind a pooler, an announcement makes this process poll often, which is worth its cost only if a caller waits. */
  private wake(inbox: Inbox, { isUrgent }: { readonly isUrgent: boolean }): void {
    this.unannounced = 0;
    this.ports.log.grew();
    if (isUrgent || !inbox.isPooled) inbox.announce();
  }

  /** Rows that were only moved into the log still count. */
  private async confirm(): Promise<void> {
    const { deposited } = this;
    const waiting = await this.ports.waitingCount();
    this.confirmed = Math.max(this.confirmed, deposited - waiting);
  }

  private async prepare(): Promise<void> {
    const { group, clock, log } = this.ports;
    const began = clock.now();
    try {
      await this.ports.joined();
      await log.useConcurrently((opened) => this.open(opened));
    } catch (cause) {
      if (cause instanceof InboxUnavailableError) throw this.setupError(cause.message);
      throw cause instanceof LeaderError ? cause : new NoLeaderError(group, clock.now() - began, { cause });
    }
  }

  private async open(log: SharedLog): Promise<Inbox> {
    const inbox = log.inbox as Inbox;
    const wasUsable = inbox.isUsable;
    const advice = await inbox.prepare();
    if (advice !== undefined) this.warnOnce(`a long transaction, such as a backup, can delay jobs. ${advice}`);
    // A leader must now publish that it takes the rows.
    if (!wasUsable) this.ports.log.grew();
    return (this.inbox = inbox);
  }

  /** The problem names the database or its roles, and clients receive the message of an `InvalidJobRequestError`. */
  private setupError(problem: string): InvalidOptionsError {
    return new InvalidOptionsError(`Group ${this.ports.group}`, [`${problem}. Nothing was changed.`]);
  }

  private warnOnce(text: string): void {
    if (!this.hasWarned) this.ports.warn(text);
    this.hasWarned = true;
  }

  private pollIn(delayMs: number): void {
    const { clock, log } = this.ports;
    this.expectedAt = Math.min(this.expectedAt, clock.now() + delayMs);
    if (this.isClosed || this.expectedAt >= this.pollAt) return;
    this.timer?.cancel();
    this.pollAt = this.expectedAt;
    this.timer = clock.setTimer(this.pollAt, () => {
      [this.pollAt, this.expectedAt] = [-Infinity, Infinity];
      // A failure is ignored, because the group's own log reports an unavailable server.
      void Promise.allSettled([log.useConcurrently((opened) => this.poll(opened))]).then(() => {
        this.pollAt = Infinity;
        this.pollIn(Math.min(Math.max((clock.now() - this.urgentAt) / 3, pollMsMin), pollMsMax));
      });
    });
  }

  private async poll(log: SharedLog): Promise<void> {
    const inbox = await this.open(log).catch((error: unknown) => {
      if (error instanceof InboxUnavailableError && error.exists)
        this.warnOnce(`this instance does not see the job requests of transactions. ${error.message}`);
      throw error;
    });
    if ((await inbox.count()) === 0) return;
    if (this.ports.isTaken()) this.wake(inbox, { isUrgent: this.ports.clock.now() < this.urgentAt + pollMsMax });
    else await this.clearWay(log);
  }
}

function firstBatchOf(rows: readonly InboxRow[]): InboxBatch {
  const first = rows.slice(0, batchRequestsMax).map(decodeInboxRow);
  const batch = first.slice(0, batchLength(first.map(({ request }) => request)));
  return {
    positions: batch.map(({ position }) => position),
    requests: batch.map(({ request }) => request),
    storedAt: Math.max(...batch.map(({ calledAt }) => calledAt)),
  };
}
