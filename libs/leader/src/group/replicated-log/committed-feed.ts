import type { Entry } from '@quorumkit/raft';
import { Observable, type Subscriber } from 'rxjs';
import type { GroupDriver } from '../runtime/group-driver.js';
import type { Applied } from './applied-state.js';
import { decodeCommand } from './command-envelope.js';
import type { CommittedEntry } from './state-machine.js';

/**
 * The error with which `ReplicatedLog.committed$` fails if the requested entries are no longer in the log,
 * because a snapshot has replaced them. Read the current state from the state machine instead.
 *
 * `from` is the index that the subscriber needed next, and `firstLogIndex` is the first index that the log still
 * contains.
 */
export class CompactedError extends Error {
  override readonly name = 'CompactedError';
  readonly code = 'COMPACTED';
  readonly definite = true;

  constructor(
    readonly from: number,
    readonly firstLogIndex: number,
  ) {
    super(
      `Entries from ${from} on are no longer in the log, which starts at ${firstLogIndex}. Use the state machine's state instead.`,
    );
  }
}

interface Follower {
  next: number;
  readonly subscriber: Subscriber<CommittedEntry>;
}

const entriesPerRead = 256;
/**
 * The value in `times` for entries that subscribers do not receive: non-commands, and duplicates of an idempotency key.
 */
const notFed = -1;

/**
 * Emits applied commands to subscribers. Each subscriber has its own position in the log, so nothing is buffered for
 * it.
 */
export class CommittedFeed {
  private readonly followers = new Set<Follower>();
  /**
   * The timestamp (`CommittedEntry.time`) of each applied entry from index `timesFrom` on, or `notFed` if subscribers
   * do not receive the entry. It is stored because it cannot be derived from the entry alone.
   */
  private times: number[] = [];
  private timesFrom = 1;

  constructor(
    private readonly driver: () => Pick<GroupDriver, 'status' | 'entriesOf'> | undefined,
    private readonly appliedIndex: () => number,
  ) {}

  noted(entry: Entry, applied: Applied): void {
    if (entry.index !== this.timesFrom + this.times.length) {
      // The index has jumped because a snapshot was restored. The entries that it covers are not emitted.
      this.times = [];
      this.timesFrom = entry.index;
    }
    this.times.push(applied.kind === 'command' ? applied.entry.time : notFed);
  }

  /** Discards the times of the entries before `firstLogIndex`, which have been removed from the log. */
  compacted(firstLogIndex: number): void {
    if (firstLogIndex <= this.timesFrom) return;
    this.times = this.times.slice(firstLogIndex - this.timesFrom);
    this.timesFrom = firstLogIndex;
  }

  progressed(): void {
    for (const follower of this.followers) this.deliverTo(follower);
  }

  from(index: number | undefined): Observable<CommittedEntry> {
    return new Observable((subscriber) => {
      const follower: Follower = { next: index ?? this.appliedIndex() + 1, subscriber };
      this.followers.add(follower);
      this.deliverTo(follower);
      return () => this.followers.delete(follower);
    });
  }

  complete(): void {
    for (const { subscriber } of [...this.followers]) subscriber.complete();
  }

  private deliverTo(follower: Follower): void {
    const driver = this.driver();
    if (driver === undefined) return;
    const { subscriber } = follower;
    while (follower.next <= this.appliedIndex() && !subscriber.closed) {
      const first = driver.status().firstLogIndex;
      if (follower.next < first) return subscriber.error(new CompactedError(follower.next, first));
      const end = Math.min(follower.next + entriesPerRead, this.appliedIndex() + 1);
      for (const entry of driver.entriesOf(follower.next, end)) {
        if (subscriber.closed) return;
        follower.next = entry.index + 1;
        const time = this.times[entry.index - this.timesFrom] ?? notFed;
        if (time !== notFed) subscriber.next(committedEntry(entry, time));
      }
    }
  }
}

function committedEntry(entry: Entry, time: number): CommittedEntry {
  const { key, command } = decodeCommand(entry.data);
  return { index: entry.index, term: entry.term, time, command, ...(key !== undefined && { key }) };
}
