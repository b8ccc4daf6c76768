import { randomBytes, randomInt } from 'node:crypto';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { appendAtEnd, appendNext, endOf } from '../../log-store/log-end.js';
import { type SharedLog, type SharedLogEngine, type Slot, genesis } from '../../log-store/shared-log.js';
import { WriteRefusedError } from '../../log-store/write-refused-error.js';
import {
  IndeterminateError,
  InvalidOptionsError,
  JobRefusedError,
  LeaderError,
  NoLeaderError,
} from '../../primitives/errors/leader-errors.js';
import { SideLog } from '../side-log.js';
import type { ExpectedJobs } from '../core/expected-jobs.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { RequestPosition } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { type Delivery, type StoredBatch, batchRequestsMax, requestIn } from './request-batch.js';
import type { DeliveryHints, RequestChannel, RequestChannelPorts } from './request-channel.js';
import type { InboxQueue } from './inbox-queue.js';
import type { RequestSource } from './request-feed.js';
import { RequestForecast } from './request-forecast.js';
import { type InboxBatch, RequestInbox } from './request-inbox.js';
import { RequestResults, type ServerLog } from './request-results.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import { sharedRuns } from '../../primitives/shared-runs.js';
import { type Clock, sleep, within } from '../../primitives/clock.js';

/** The maximum number of stored job requests that no leader has applied yet. */
export const backlogRequestsMax = 20_000;
const slotsPerRead = 64;
const trimEverySlots = 100;
/** Applied batches stay for a while, because a writer's append is refused once the slot that it last saw is gone. */
const retainedSlots = 1000;
const retryMsMax = 50;
/** Once a read takes this long, saving a round trip is worth an additional statement. */
const slowReadMs = 100;
/** How long a read waits for the leader to apply earlier calls. Behind a pooler, the leader must first poll. */
const settleMs = { direct: 500, pooled: 1500 };
/** The part of that time that is reserved for reading what the leader has applied. */
const catchUpMs = 100;

interface StoredRecord {
  /** The number of requests in all batches up to and including the slot `seen`. */
  readonly before: number;
  /**
   * The last slot that the writer saw. In batches that release 0.3.0 has stored, it is unset and means the previous
   * slot.
   */
  readonly seen?: number | undefined;
  readonly storedAt: number;
  readonly requests: readonly JobRequest[];
}

/**
 * A log named `<group>.requests` on PostgreSQL or etcd. Every instance appends its job requests to it, with the
 * engine's `SharedLog.appendAtEnd`, and the leader's `RequestFeed` reads them. It is separate from the log in which
 * instances report job results, because that log is trimmed whether or not it has been read.
 *
 * Each record's id begins with the log's id. If the group is moved to another database, the saved read position is
 * therefore not mistaken for a position in the new request log.
 */
export class RequestLog implements RequestChannel, RequestSource {
  readonly stored: RequestSource = this;
  readonly inbox: RequestInbox | undefined;
  private readonly forecast: RequestForecast;
  private readonly results: RequestResults;
  private readonly replica: GroupReplica;
  private readonly group: string;
  private readonly ledger: JobLedger;
  /** Called once when this process begins to fail to read the log. */
  private readonly warn: (text: string) => void;
  private readonly clock: Clock;
  private readonly log: SideLog;
  private isFailing = false;
  private isClosed = false;
  private isSlow = false;
  /** Concurrent reads share one wait, because its queries use the connection that the leader needs to take the rows. */
  private readonly settled = sharedRuns(() => this.log.useConcurrently((log) => this.awaitApplied(log)));

  constructor(
    { replica, ledger, warn }: RequestChannelPorts,
    engine: SharedLogEngine,
    private readonly server: ServerLog,
  ) {
    this.replica = replica;
    this.group = replica.config.name;
    this.clock = replica.ports.clock;
    this.ledger = ledger;
    this.warn = warn;
    this.log = new SideLog({ engine, group: this.group, clock: this.clock }, 'requests');
    this.forecast = new RequestForecast(replica, ledger, this, () => server.readEnd());
    this.results = new RequestResults(replica, ledger, server, this.forecast);
    this.inbox =
      engine.tablesOf &&
      new RequestInbox({
        group: this.group,
        clock: this.clock,
        log: this.log,
        isNeeded: () => replica.status !== undefined && !server.hasOtherSecret && ledger.hasHandler,
        isTaken: () => ledger.coverage?.takesInbox === true,
        hasLeader: () => replica.status?.leader !== undefined,
        joined: () => this.joined(),
        waitingCount: () => this.waitingCount(),
        move: (log, batch) => this.move(log, batch),
        warn,
      });
  }

  /**
   * Stores the requests in the inbox, or as one log record. Resolves when they are durable, with the pending result of
   * each.
   *
   * @throws JobRefusedError if the backlog is full, or NoLeaderError if the database did not accept them in time.
   * Nothing was stored in either case.
   * @throws IndeterminateError if it is unknown whether they were stored.
   */
  async deliver(
    given: readonly JobRequest[],
    deadline: number,
    { areCertain, isNearLimit }: DeliveryHints,
  ): Promise<readonly Delivery[]> {
    const { clock, group, inbox } = this;
    this.requireOwnSecret();
    const now = clock.epochMs();
    if (areCertain && !isNearLimit && (await inbox?.deposit(given, deadline))) {
      const receipt = Promise.resolve({ index: this.replica.state.appliedIndex, dueAt: now, replayed: false });
      return given.map(() => ({ receipt }));
    }
    // Set a manual run's due time here, because it may be returned to the caller before a leader sees the request.
    const requests = given.map((request) =>
      request.kind === 'run' ? { ...request, dueAt: request.dueAt ?? now } : request,
    );
    const began = clock.now();
    try {
      // On a slow server, losing the competition for a new log's first slot can take until the deadline.
      for (let attempts = 0; attempts < 2 || clock.now() < deadline; attempts++) {
        const batch = await this.log.useConcurrently(async (log) => {
          const clearing = clock.now();
          const [hadRows, tail] = await Promise.all([
            inbox?.clearWay(log, isNearLimit ? {} : { requests }),
            this.endAfterApplied(log, deadline),
          ]);
          // The time that a backlog of the inbox has taken does not count.
          if (hadRows) deadline += clock.now() - clearing;
          return this.store(log, hadRows ? await this.endAfterApplied(log, deadline) : tail, requests, deadline);
        });
        if (batch !== undefined) {
          this.log.grew();
          return this.results.of(batch, deadline);
        }
        // This append competed with another for one position. The random pause keeps the two from colliding again.
        await sleep(clock, randomInt(retryMsMax));
      }
      throw new Error('other instances appended first every time');
    } catch (cause) {
      throw cause instanceof LeaderError ? cause : new NoLeaderError(group, clock.now() - began, { cause });
    }
  }

  get refusal(): Error | undefined {
    return this.server.refusal;
  }

  async settle(): Promise<boolean> {
    const { inbox, ledger, clock } = this;
    if (inbox === undefined || !ledger.coverage?.takesInbox || !ledger.hasHandler) return true;
    const isSettled = this.settled().catch(() => false);
    return within(clock, this.settleDeadline(), isSettled, () => false);
  }

  async expectedJobs(deadline: number, requests: readonly JobRequest[]): Promise<ExpectedJobs> {
    const { inbox, clock } = this;
    const clearing = clock.now();
    if (inbox !== undefined && (await this.log.useConcurrently((log) => inbox.clearWay(log, { requests }))))
      deadline += clock.now() - clearing;
    return this.forecast.refresh(deadline);
  }

  readIndex(): Promise<number> {
    return this.server.readEnd();
  }

  waitingCount(): Promise<number> {
    return this.log.useConcurrently(async (log) => {
      const [rows = 0, tail] = await Promise.all([log.inbox?.count(), endOf(log)]);
      const isApplied = tail.slot <= this.ledger.lastAppliedSlot(logIdOf(tail));
      if (!isApplied && !(await this.catchUp(this.clock.now() + this.replica.config.limits.deadlineMs)))
        throw new Error("the group's log was not read in time");
      return rows + (await this.backlogLength(log, tail, await requestsThrough(log, tail)));
    });
  }

  ledgerChanged(): void {
    this.forecast.ledgerChanged();
    this.results.ledgerChanged();
    this.inbox?.review();
  }

  watch(poll: (() => void) | undefined): void {
    this.log.watch(poll);
  }

  last(callback: (position: RequestPosition | undefined) => void, queue?: InboxQueue): void {
    this.query(callback, queue, async (log) => {
      const end = await endOf(log);
      // Unless a leader has applied the slot, read it again, because only a read proves that it is durable.
      const [tail] = end.slot <= this.ledger.lastAppliedSlot(logIdOf(end)) ? [end] : await log.read(end.slot, 1);
      if (tail === undefined) throw new Error('the server has lost the last request');
      return { log: logIdOf(tail), slot: tail.slot };
    });
  }

  read(
    from: number,
    callback: (batches: readonly StoredBatch[] | undefined, isComplete?: boolean) => void,
    queue?: InboxQueue,
  ): void {
    let isComplete = false;
    this.query<readonly StoredBatch[]>(
      (batches) => callback(batches, isComplete),
      queue,
      async (log) => {
        const began = this.clock.now();
        const [end, slots] = await Promise.all([this.isSlow ? log.last?.() : undefined, log.read(from, slotsPerRead)]);
        this.isSlow = this.clock.now() - began >= slowReadMs;
        const bytes = slots.reduce((sum, { record }) => sum + record.length, 0);
        const isShort = slots.length < slotsPerRead && bytes < (log.fullReadBytes ?? 0);
        isComplete = isShort || slots.some(({ id }) => id === end?.id);
        return slots.map(batchIn);
      },
    );
  }

  applied(from: number, through: number): void {
    if (through <= retainedSlots) return;
    if (Math.floor((from - 1) / trimEverySlots) === Math.floor(through / trimEverySlots)) return;
    // A failure is ignored, because the next trim removes the same log records.
    void Promise.allSettled([this.log.use((log) => log.trim(through - retainedSlots))]);
  }

  close(): Promise<void> {
    this.isClosed = true;
    this.inbox?.close();
    return this.log.close();
  }

  private requireOwnSecret(): void {
    if (this.server.hasOtherSecret)
      throw new InvalidOptionsError(`Group ${this.group}`, [
        "its instances have another secret, so this process may not change its jobs. Nothing was changed. Check the server's address and LEADER_SECRET",
      ]);
  }

  private async joined(): Promise<void> {
    const { replica } = this;
    const deadline = this.clock.now() + replica.config.limits.deadlineMs;
    while (replica.status === undefined && this.clock.now() < deadline) await sleep(this.clock, retryMsMax);
    if (replica.status === undefined) throw new Error(replica.ports.engine.serverProblem ?? 'it has not started');
    this.requireOwnSecret();
  }

  private settleDeadline(): number {
    return this.clock.now() + (this.inbox?.isPooled ? settleMs.pooled : settleMs.direct);
  }

  private async awaitApplied(log: SharedLog): Promise<boolean> {
    const deadline = this.settleDeadline();
    await this.inbox?.clearWay(log, { readBy: deadline - catchUpMs });
    // The rows were taken by the leader, or moved into the log.
    const [tail] = await Promise.all([endOf(log), this.catchUp(deadline)]);
    await this.results.untilApplied({ log: logIdOf(tail), slot: tail.slot }, deadline);
    return this.clock.now() < deadline - catchUpMs;
  }

  /** The backlog's limit does not apply, because these requests are committed. An unknown outcome needs no retry. */
  private async move(log: SharedLog, { positions, ...batch }: InboxBatch): Promise<boolean> {
    const tail = await this.endAfterApplied(log, Infinity);
    // The first batch chooses the log's id, so it must be in the first slot.
    if (tail.slot === genesis.slot) return appendEmpty(log, tail).then(() => false);
    const record = encode({ before: await requestsThrough(log, tail), seen: tail.slot, ...batch });
    const slot = await log.inbox?.moveToLog(positions, tail, newBatchId(logIdAfter(tail)), record);
    if (slot !== 'refused') this.log.grew();
    return slot !== 'refused';
  }

  /** Appends the requests at the end of the log. Returns undefined if nothing was stored. */
  private async store(
    log: SharedLog,
    tail: Slot,
    requests: readonly JobRequest[],
    deadline: number,
  ): Promise<StoredBatch | undefined> {
    const before = await requestsThrough(log, tail);
    const isFull = async (): Promise<boolean> => {
      const unappliedSlots = tail.slot - this.ledger.lastAppliedSlot(logIdOf(tail));
      // Counting takes a query, which is saved while the limit is out of reach.
      if ((unappliedSlots + 1) * batchRequestsMax <= backlogRequestsMax) return false;
      return (await this.backlogLength(log, tail, before)) + requests.length > backlogRequestsMax;
    };
    // If this process cannot catch up in time, it exceeds the limit by one batch rather than reject it without proof.
    if ((await isFull()) && (await this.catchUp(deadline)) && (await isFull()))
      throw new JobRefusedError(requests[0]?.job ?? '', 'backlogFull');
    // The first batch chooses the log's id, so it must be in the first slot.
    const isFirst = tail.slot === genesis.slot;
    const logId = logIdAfter(tail);
    const id = newBatchId(logId);
    const storedAt = this.clock.epochMs();
    const record = encode({ before, seen: tail.slot, storedAt, requests });
    const mayMove = !isFirst && log.appendAtEnd !== undefined;
    // If the outcome of the append is unknown, repeat the same call. Another could store the requests twice.
    for (let cause: unknown; ; await sleep(this.clock, retryMsMax)) {
      try {
        const slot = await (mayMove ? appendAtEnd : appendNext)(log, tail, id, record);
        if (slot !== 'refused') return { log: logId, slot, id, requests, storedAt };
        if (cause === undefined || !mayMove) return undefined;
      } catch (error) {
        if (cause === undefined && error instanceof WriteRefusedError) throw error;
        cause = error;
      }
      if (this.ledger.resultsOf(id) !== undefined)
        return { log: logId, slot: this.ledger.lastAppliedSlot(logId), id, requests, storedAt };
      if (this.clock.now() >= deadline) throw new IndeterminateError(0, 0, 'deadlinePassed', undefined, { cause });
    }
  }

  /**
   * Returns the log's last slot. If the server has lost batches that a leader has applied, it first fills their slots
   * with empty ones, because no leader would read a request there.
   */
  private async endAfterApplied(log: SharedLog, deadline: number): Promise<Slot> {
    for (let tail = await endOf(log); ;) {
      const applied = this.ledger.lastAppliedSlot(logIdOf(tail));
      if (tail.slot >= applied) return tail;
      // Usually, another batch was just stored and applied while the response was in flight.
      tail = await endOf(log);
      if (tail.slot >= applied) return tail;
      // This rejects if the group's own log was rolled back too, in which case the ledger is outdated.
      await this.server.readEnd();
      if (this.clock.now() >= deadline) throw new Error('the server has lost stored requests');
      await appendEmpty(log, tail);
    }
  }

  /**
   * Waits until the ledger has everything that a leader recorded before the call. Until then, requests that were applied
   * long ago may seem to be waiting. Returns false at the deadline.
   */
  private async catchUp(deadline: number): Promise<boolean> {
    const end = await this.server.readEnd();
    await Promise.allSettled([this.replica.applied(end, deadline)]);
    return this.replica.state.appliedIndex >= end;
  }

  /**
   * Counts the stored requests that this process has not seen applied.
   *
   * @param total - The number of requests in all batches up to and including `tail`.
   */
  private async backlogLength(log: SharedLog, tail: Slot, total: number): Promise<number> {
    const applied = this.ledger.lastAppliedSlot(logIdOf(tail));
    const [first] = applied < tail.slot ? await log.read(applied + 1, 1) : [];
    if (first === undefined) return 0;
    return Math.max(0, total - (await requestsThrough(log, first)) + recordIn(first).requests.length);
  }

  private query<Result>(
    callback: (result: Result | undefined) => void,
    queue: InboxQueue | undefined,
    work: (log: SharedLog) => Promise<Result>,
  ): void {
    void this.log
      .use((log) => (log.inbox && queue?.refresh(log.inbox, () => work(log))) ?? work(log))
      .then(
        (result) => {
          this.isFailing = false;
          callback(result);
        },
        (error: unknown) => {
          if (!this.isFailing && !this.isClosed)
            this.warn(
              `the stored job requests cannot be read, and no job starts before the leader has read them: ${(error as Error).message}`,
            );
          this.isFailing = true;
          callback(undefined);
        },
      );
  }
}

async function appendEmpty(log: SharedLog, tail: Slot): Promise<void> {
  const record = encode({ before: await requestsThrough(log, tail), storedAt: 0, requests: [] });
  await appendNext(log, tail, newBatchId(logIdAfter(tail)), record);
}

function encode(record: StoredRecord): Uint8Array {
  return Buffer.from(JSON.stringify(record));
}

/** Returns the log's id for the batch that follows `tail`. The first batch generates it. */
function logIdAfter(tail: Slot): string {
  return tail.slot === genesis.slot ? randomBytes(4).toString('hex') : logIdOf(tail);
}

function newBatchId(logId: string): string {
  return `${logId}-${randomBytes(12).toString('hex')}`;
}

function logIdOf({ id }: Slot): string {
  return id.split('-', 1)[0] as string;
}

function recordIn({ slot, record }: Slot): StoredRecord {
  if (slot === genesis.slot) return { before: 0, storedAt: 0, requests: [] };
  const { before, seen, storedAt, requests } = parseJsonFields(Buffer.from(record).toString()) as Partial<StoredRecord>;
  return {
    before: Number(before) || 0,
    seen: Number.isSafeInteger(seen) ? seen : undefined,
    storedAt: Number(storedAt) || 0,
    requests: (Array.isArray(requests) ? requests : [undefined]).map(requestIn),
  };
}

function batchIn(slot: Slot): StoredBatch {
  const { requests, storedAt } = recordIn(slot);
  return { log: logIdOf(slot), slot: slot.slot, id: slot.id, requests, storedAt };
}

/** Counts the requests in all batches up to and including `last`, reading those that its writer had not seen. */
async function requestsThrough(log: SharedLog, last: Slot): Promise<number> {
  const { before, seen = last.slot - 1, requests } = recordIn(last);
  let count = before + requests.length;
  for (let next = seen + 1; next < last.slot;) {
    const unseen = (await log.read(next, last.slot - next)).filter(({ slot }) => slot < last.slot);
    for (const slot of unseen) count += recordIn(slot).requests.length;
    next = (unseen.at(-1)?.slot ?? last.slot) + 1;
  }
  return count;
}
