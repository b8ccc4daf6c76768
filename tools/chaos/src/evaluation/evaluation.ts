import type { VerifyReport } from '@toystore/lab';
import type { RunReport } from '@toystore/report';

/** Everything that an evaluation found; its page shows nothing else. Times are milliseconds since 1970. */
export interface Evaluation {
  readonly format: 1;
  /** Every order was found again as its shopper had written it down, and every invariant held in both stores. */
  readonly ok: boolean;
  readonly verdict: string;
  readonly exitCode: number;
  readonly interrupted: boolean;
  readonly startedAtMs: number;
  readonly tookMs: number;
  readonly seed: number;
  /** The command that repeats it. */
  readonly again: string;
  readonly clients: number;
  readonly machine: Machine;
  /** Nothing is the matter; the same shopping with and without a cache. */
  readonly calm: readonly CalmPair[];
  /** The same shopping while replicas are killed. */
  readonly disturbed: {
    readonly runs: readonly RunReport[];
    readonly kills: readonly Kill[];
    readonly sightings: readonly Sighting[];
  };
  /** The data folders of both stores, kept when something was broken. */
  readonly evidence?: string;
  readonly stores: readonly { readonly name: string; readonly verify: VerifyReport }[];
}

export interface Machine {
  readonly processor: string;
  readonly cores: number;
  readonly memoryBytes: number;
  readonly system: string;
  readonly node: string;
  readonly store: string;
  /** Processes that wanted to run when it began, on average of a minute: above the number of cores the figures say little. */
  readonly loadBefore: number;
  /** CPU usage just before the run, 0 to 1. The load average lags by a minute, and is always 0 on Windows. */
  readonly cpuShareBefore: number;
}

/** One share of orders, with the cache and without it. */
export interface CalmPair {
  readonly prob: number;
  readonly withCache: RunReport;
  readonly withoutCache: RunReport;
  /** Share of the queries that the cache answered, 0 to 1; null when there was none. */
  readonly hitShare: number | null;
  /** The number of queries from which `hitShare` is computed. */
  readonly lookUps: number;
}

export interface Kill {
  readonly name: string;
  readonly wasLeader: boolean;
  readonly killedAtMs: number;
  readonly startedAtMs: number;
  /** Everything that it had missed was there again, and it took part. */
  readonly backAtMs: number;
  /** The longest time without an acknowledged order while it was away; null when nobody ordered then. */
  readonly withoutOrdersMs: number | null;
  /** The slowest order that was acknowledged while it was away; null when there was none. */
  readonly slowestOrderMs: number | null;
  /** Log entries that were committed while it was away; null when nobody could be asked. */
  readonly missedEntries: number | null;
}

/** What the frontend said of the store at one moment. */
export interface Sighting {
  readonly atMs: number;
  readonly leader: string | null;
  /** The products in the cache; the one that leaves first comes first. */
  readonly held: readonly string[];
  readonly hits: number;
  readonly lookUps: number;
  readonly appliedIndexes: Readonly<Record<string, number>>;
}
