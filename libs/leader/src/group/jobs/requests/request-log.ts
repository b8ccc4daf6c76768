import { randomBytes, randomInt } from 'node:crypto';
import { lastSlotOf } from '../../../log-store/last-slot.js';
import { type SharedLog, type Slot, genesis } from '../../../log-store/shared-log.js';
import {
  IndeterminateError,
  JobRefusedError,
  LeaderError,
  NoLeaderError,
} from '../../../primitives/errors/leader-errors.js';
import { SideLog, type SideLogPlace } from '../../reports/side-log.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { RequestPosition } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { type StoredBatch, batchRequestsMax } from './request-batch.js';
import type { RequestSource } from './request-feed.js';
import { parseJsonFields } from '../../../primitives/parse-json.js';
import { sleep } from '../../../primitives/clock.js';

/** The limit of requests that no leader has applied yet. */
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
 * The log `<group>.requests` on the group's server. Every instance appends its job requests to it, and the leader reads
 * them. It is separate from the log of attempt reports, because release 0.2.0 trims that log whether or not it has been
 * read.
 *
 * Each slot's id begins with the log's id. A position that the ledger has recorded therefore does not apply to the
 * request log of another server, to which the group may have been moved.
 */
export class RequestLog implements RequestSource {
  private readonly log: SideLog;
  private tailSlot: number = genesis.slot;
  private isFailing = false;

  /** @param warn - Called once when the leader begins to fail to read the log. */
  constructor(
    private readonly place: SideLogPlace,
    private readonly ledger: JobLedger,
    private readonly warn: (text: string) => void,
  ) {
    this.log = new SideLog(place, 'requests');
  }

  /**
   * Appends the requests as one slot, and resolves when they are durable.
   *
   * @throws JobRefusedError if the backlog is full, or NoLeaderError if the server did not accept them in time. Nothing
   * was stored in either case.
   * @throws IndeterminateError if it is unknown whether they were stored.
   */
  async append(requests: readonly JobRequest[], deadline: number): Promise<StoredBatch> {
    const { clock, group } = this.place;
    const began = clock.now();
    try {
      do {
        const batch = await this.log.use((log) => this.appendAtEnd(log, requests, deadline));
        if (batch !== undefined) {
          this.log.grew();
          return batch;
        }
        // Another instance appended at this position first. The random pause keeps the two from colliding again.
        await sleep(this.place.clock, randomInt(retryMsMax));
      } while (clock.now() < deadline);
      throw new Error('other instances appended first every time');
    } catch (cause) {
      throw cause instanceof LeaderError ? cause : new NoLeaderError(group, clock.now() - began, { cause });
    }
  }

  /** Returns the stored requests that the ledger does not include yet. */
  backlog(): Promise<readonly JobRequest[]> {
    return this.log.use(async (log) => {
      const tail = await this.tailOf(log);
      const requests: JobRequest[] = [];
      for (let next = this.ledger.lastAppliedSlot(logIdOf(tail)) + 1; next <= tail.slot;) {
        const slots = await log.read(next, slotsPerRead);
        requests.push(...slots.flatMap((slot) => recordIn(slot).requests));
        next = (slots.at(-1) ?? tail).slot + 1;
      }
      return requests;
    });
  }

  watch(poll: (() => void) | undefined): void {
    this.log.watch(poll);
  }

  last(found: (position: RequestPosition | undefined) => void): void {
    this.query(found, async (log) => {
      const tail = await this.tailOf(log);
      return { log: logIdOf(tail), slot: tail.slot };
    });
  }

  read(from: number, found: (batches: readonly StoredBatch[] | undefined) => void): void {
    this.query(found, async (log) => (await log.read(from, slotsPerRead)).map(batchIn));
  }

  applied(from: number, through: number): void {
    if (Math.floor((from - 1) / trimEverySlots) === Math.floor(through / trimEverySlots)) return;
    // If this trim fails, the next one removes the same slots.
    void Promise.allSettled([this.log.use((log) => log.trim(through))]);
  }

  close(): Promise<void> {
    return this.log.close();
  }

  /** Appends the requests after the last slot. Returns undefined if another instance appended there first. */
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
    const storedAt = this.place.clock.epochMs();
    const batch = { log: logId, slot: tail.slot + 1, id, requests, storedAt };
    const record = Buffer.from(JSON.stringify({ before, storedAt, requests } satisfies StoredRecord));
    // After an unknown outcome, only the same write may be repeated. A new slot could store the requests twice.
    for (;;) {
      try {
        return (await log.append(batch.slot, tail.id, batch.id, record)) === 'appended' ? batch : undefined;
      } catch (cause) {
        if (this.ledger.resultsOf(batch.id) !== undefined) return batch;
        if (this.place.clock.now() >= deadline)
          throw new IndeterminateError(0, 0, 'deadlinePassed', undefined, { cause });
        await sleep(this.place.clock, retryMsMax);
      }
    }
  }

  /** Returns the number of unapplied requests, or 0 without a query if the backlog is certainly far from its limit. */
  private async backlogLength(log: SharedLog, tail: Slot): Promise<number> {
    const applied = this.ledger.lastAppliedSlot(logIdOf(tail));
    if ((tail.slot - applied + 1) * batchRequestsMax <= backlogRequestsMax) return 0;
    const [first = tail] = await log.read(applied + 1, 1);
    return requestsThrough(tail) - recordIn(first).before;
  }

  private async tailOf(log: SharedLog): Promise<Slot> {
    // Search again from the start if nothing is found, because the server may have lost its last writes.
    const tail = (await lastSlotOf(log, this.tailSlot)) ?? (await lastSlotOf(log, genesis.slot));
    if (tail === undefined) throw new Error('the request log has been removed from the server');
    this.tailSlot = tail.slot;
    return tail;
  }

  private query<Result>(found: (result: Result | undefined) => void, work: (log: SharedLog) => Promise<Result>): void {
    void this.log.use(work).then(
      (result) => {
        this.isFailing = false;
        found(result);
      },
      (error: unknown) => {
        if (!this.isFailing)
          this.warn(
            `the stored job requests cannot be read, and a new leader starts no job before it has read them: ${(error as Error).message}`,
          );
        this.isFailing = true;
        found(undefined);
      },
    );
  }
}

function logIdOf({ id }: Slot): string {
  return id.split('-', 1)[0] as string;
}

/** Parses a slot. Unreadable data becomes a request that the leader rejects, so that it cannot stop the leader. */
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
