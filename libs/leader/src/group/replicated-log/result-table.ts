import type { RecordedOutcome } from '../../primitives/errors/leader-errors.js';

export interface RecordedResult {
  readonly index: number;
  readonly term: number;
  /** The replicated log's clock (`CommittedEntry.time`) when the command was applied, in ms. */
  readonly time: number;
  readonly outcome: RecordedOutcome;
  /** Identifies the command. The snapshots of 0.11.0 and earlier lack it, and any command then counts as a retry. */
  readonly fingerprint?: string | undefined;
}

export type RecordedResultRow = readonly [
  key: string,
  index: number,
  term: number,
  time: number,
  outcome: RecordedOutcome,
  fingerprint?: string,
];

/**
 * Stores the first result for each idempotency key (Raft dissertation §6.3, with keys instead of client sessions).
 *
 * The table is part of the replicated state. It changes only when entries are applied, and it evicts by log time and by
 * count, so all replicas remember the same keys.
 */
export class ResultTable {
  // The log's clock never goes backwards, so results are inserted in order of age. Expiry only has to check the first
  // entry.
  private readonly results = new Map<string, RecordedResult>();
  /**
   * An iterator positioned after `oldest`. It is reused, because a new one would first skip all recently deleted
   * entries.
   */
  private byAge = this.results.keys();
  private oldest: string | undefined;

  constructor(private readonly limits: { readonly resultsMax: number; readonly resultTtlMs: number }) {}

  get(key: string): RecordedResult | undefined {
    return this.results.get(key);
  }

  /** Evicts the results whose TTL has passed at `time`, which is on the log's clock (`CommittedEntry.time`). */
  expire(time: number): void {
    while (this.results.size > 0 && time - this.front().time >= this.limits.resultTtlMs) this.forgetFront();
  }

  /** Returns the key and the result that were evicted to make room, if any. */
  record(key: string, result: RecordedResult): readonly [string, RecordedResult] | undefined {
    this.results.set(key, result);
    return this.results.size > this.limits.resultsMax ? this.forgetFront() : undefined;
  }

  rows(): RecordedResultRow[] {
    const rows: RecordedResultRow[] = [];
    this.results.forEach(({ index, term, time, outcome, fingerprint }, key) =>
      rows.push(fingerprint ? [key, index, term, time, outcome, fingerprint] : [key, index, term, time, outcome]),
    );
    return rows;
  }

  replaceBy(rows: readonly RecordedResultRow[]): void {
    this.results.clear();
    for (const [key, index, term, time, outcome, fingerprint] of rows)
      this.results.set(key, { index, term, time, outcome, fingerprint });
    this.byAge = this.results.keys();
    this.oldest = undefined;
  }

  /** Returns the oldest result. The table must not be empty. */
  private front(): RecordedResult {
    this.oldest ??= this.byAge.next().value as string;
    return this.results.get(this.oldest) as RecordedResult;
  }

  private forgetFront(): readonly [string, RecordedResult] {
    const [result, key] = [this.front(), this.oldest as string];
    this.results.delete(key);
    this.oldest = undefined;
    return [key, result];
  }
}
