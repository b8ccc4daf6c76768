import { randomBytes, randomInt } from 'node:crypto';
import { lastSlotOf } from '../../log-store/last-slot.js';
import { type SharedLog, type SharedLogEngine, type Slot, genesis } from '../../log-store/shared-log.js';
import {
  IndeterminateError,
  InvalidOptionsError,
  JobRefusedError,
  LeaderError,
  NoLeaderError,
} from '../../primitives/errors/leader-errors.js';
import { SideLog } from '../side-log.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { RequestPosition } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { type Delivery, type StoredBatch, batchRequestsMax } from './request-batch.js';
import type { RequestChannel, RequestChannelPorts } from './request-channel.js';
import type { RequestSource } from './request-feed.js';
import { RequestResults, type ServerLog } from './request-results.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import { type Clock, sleep } from '../../primitives/clock.js';

/** The maximum number of stored job requests that no leader has applied yet. */
export const backlogRequestsMax = 20_000;
const slotsPerRead = 64;
const trimEverySlots = 100;
const retryMsMax = 50;

interface StoredRecord {
  /** The number of requests in all earlier batches of the log. */
  readonly before: number;
  readonly storedAt: number;
  readonly requests: readonly JobRequest[];
}

/**
 * A log named `<group>.requests` on PostgreSQL or etcd. Every instance appends its job requests to it, with the
 * engine's `SharedLog.append`, and the leader's `RequestFeed` reads them. It is separate from the log in which
 * instances report job results, because that log is trimmed whether or not it has been read.
 *
 * Each record's id begins with the log's id. If the group is moved to another database, the saved read position is
 * therefore not mistaken for a position in the new request log.
 */
export class RequestLog implements RequestChannel, RequestSource {
  readonly stored: RequestSource = this;
  private readonly results: RequestResults;
  private readonly group: string;
  private readonly ledger: JobLedger;
  /** Called once when the leader begins to fail to read the log. */
  private readonly warn: (text: string) => void;
  private readonly clock: Clock;
  private readonly log: SideLog;
  private tailSlot: number = genesis.slot;
  private isFailing = false;

  constructor(
    { replica, ledger, warn }: RequestChannelPorts,
    engine: SharedLogEngine,
    private readonly server: ServerLog,
  ) {
    this.group = replica.config.name;
    this.clock = replica.ports.clock;
    this.ledger = ledger;
    this.warn = warn;
    this.log = new SideLog({ engine, group: this.group, clock: this.clock }, 'requests');
    this.results = new RequestResults(replica, ledger, server, engine.leaseMs);
  }

  /**
   * Appends the requests as one log record. Resolves when they are durable, with the pending result of each.
   *
   * @throws JobRefusedError if the backlog is full, or NoLeaderError if the database did not accept them in time.
   * Nothing was stored in either case.
   * @throws IndeterminateError if it is unknown whether they were stored.
   */
  async deliver(given: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]> {
    const { clock, group } = this;
    if (this.server.hasOtherSecret)
      throw new InvalidOptionsError(`Group ${group}`, [
        "its instances have another secret, so this process may not change its jobs. Nothing was changed. Check the server's address and LEADER_SECRET",
      ]);
    const now = clock.epochMs();
    // Set a manual run's due time here, because it may be returned to the caller before a leader sees the request.
    const requests = given.map((request) =>
      request.kind === 'run' ? { ...request, dueAt: request.dueAt ?? now } : request,
    );
    const began = clock.now();
    try {
      do {
        const batch = await this.log.use((log) => this.appendAtEnd(log, requests, deadline));
        if (batch !== undefined) {
          this.log.grew();
          return this.results.of(batch, deadline);
        }
        // Another instance appended at this position first. The random pause keeps the two from colliding again.
        await sleep(clock, randomInt(retryMsMax));
      } while (clock.now() < deadline);
      throw new Error('other instances appended first every time');
    } catch (cause) {
      throw cause instanceof LeaderError ? cause : new NoLeaderError(group, clock.now() - began, { cause });
    }
  }

  readIndex(): Promise<number> {
    return this.server.readEnd();
  }

  ledgerChanged(): void {
    this.results.ledgerChanged();
  }

  watch(poll: (() => void) | undefined): void {
    this.log.watch(poll);
  }

  last(callback: (position: RequestPosition | undefined) => void): void {
    this.query(callback, async (log) => {
      const tail = await this.tailOf(log);
      return { log: logIdOf(tail), slot: tail.slot };
    });
  }

  read(from: number, callback: (batches: readonly StoredBatch[] | undefined) => void): void {
    this.query(callback, async (log) => (await log.read(from, slotsPerRead)).map(batchIn));
  }

  applied(from: number, through: number): void {
    if (Math.floor((from - 1) / trimEverySlots) === Math.floor(through / trimEverySlots)) return;
    // A failure is ignored, because the next trim removes the same log records.
    void Promise.allSettled([this.log.use((log) => log.trim(through))]);
  }

  close(): Promise<void> {
    return this.log.close();
  }

  /** Appends the requests at the end of the log. Returns undefined if another instance took that position first. */
  private async appendAtEnd(
    log: SharedLog,
    requests: readonly JobRequest[],
    deadline: number,
  ): Promise<StoredBatch | undefined> {
    const tail = await this.tailOf(log);
    const before = requestsThrough(tail);
    if ((await this.backlogLength(log, tail)) + requests.length > backlogRequestsMax)
      throw new JobRefusedError(requests[0]?.job ?? '', 'backlogFull');
    const logId = tail.slot === genesis.slot ? randomBytes(4).toString('hex') : logIdOf(tail);
    const id = `${logId}-${randomBytes(12).toString('hex')}`;
    const storedAt = this.clock.epochMs();
    const batch = { log: logId, slot: tail.slot + 1, id, requests, storedAt };
    const record = Buffer.from(JSON.stringify({ before, storedAt, requests } satisfies StoredRecord));
    // If the outcome of the append is unknown, retry at the same position. Another could store the requests twice.
    for (;;) {
      try {
        return (await log.append(batch.slot, tail.id, batch.id, record)) === 'appended' ? batch : undefined;
      } catch (cause) {
        if (this.ledger.resultsOf(batch.id) !== undefined) return batch;
        if (this.clock.now() >= deadline) throw new IndeterminateError(0, 0, 'deadlinePassed', undefined, { cause });
        await sleep(this.clock, retryMsMax);
      }
    }
  }

  /** Counts the stored requests that are not applied yet. Returns 0, to save a query, if the limit is out of reach. */
  private async backlogLength(log: SharedLog, tail: Slot): Promise<number> {
    const applied = this.ledger.lastAppliedSlot(logIdOf(tail));
    if ((tail.slot - applied + 1) * batchRequestsMax <= backlogRequestsMax) return 0;
    const [first = tail] = await log.read(applied + 1, 1);
    return requestsThrough(tail) - recordIn(first).before;
  }

  private async tailOf(log: SharedLog): Promise<Slot> {
    // If nothing is found from the last known position, search from the start: the database may have lost writes.
    const tail = (await lastSlotOf(log, this.tailSlot)) ?? (await lastSlotOf(log, genesis.slot));
    if (tail === undefined) throw new Error('the request log has been removed from the server');
    this.tailSlot = tail.slot;
    return tail;
  }

  private query<Result>(
    callback: (result: Result | undefined) => void,
    work: (log: SharedLog) => Promise<Result>,
  ): void {
    void this.log.use(work).then(
      (result) => {
        this.isFailing = false;
        callback(result);
      },
      (error: unknown) => {
        if (!this.isFailing)
          this.warn(
            `the stored job requests cannot be read, and a new leader starts no job before it has read them: ${(error as Error).message}`,
          );
        this.isFailing = true;
        callback(undefined);
      },
    );
  }
}

function logIdOf({ id }: Slot): string {
  return id.split('-', 1)[0] as string;
}

/** Parses a log record. Unreadable data becomes an invalid request, which the leader rejects instead of crashing. */
function recordIn({ slot, record }: Slot): StoredRecord {
  if (slot === genesis.slot) return { before: 0, storedAt: 0, requests: [] };
  const { before, storedAt, requests } = parseJsonFields(Buffer.from(record).toString()) as Partial<StoredRecord>;
  return {
    before: Number(before) || 0,
    storedAt: Number(storedAt) || 0,
    requests: (Array.isArray(requests) ? requests : [undefined]).map((request: Partial<JobRequest> | undefined) =>
      typeof request?.job === 'string' ? (request as JobRequest) : ({ job: '' } as JobRequest),
    ),
  };
}

function batchIn(slot: Slot): StoredBatch {
  const { requests, storedAt } = recordIn(slot);
  return { log: logIdOf(slot), slot: slot.slot, id: slot.id, requests, storedAt };
}

function requestsThrough(slot: Slot): number {
  const { before, requests } = recordIn(slot);
  return before + requests.length;
}
