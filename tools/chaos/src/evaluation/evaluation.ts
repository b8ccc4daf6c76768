import type { VerifyReport } from '@toystore/lab';
import type { RunReport } from '@toystore/report';

/** The results of a performance evaluation, from which its HTML report is rendered. Times are ms since 1970. */
export interface Evaluation {
  readonly format: 1;
  /** True if every order was read back as recorded, and every invariant held in every store. */
  readonly ok: boolean;
  readonly verdict: string;
  readonly exitCode: number;
  readonly interrupted: boolean;
  readonly startedAtMs: number;
  readonly tookMs: number;
  readonly seed: number;
  /** The command that repeats the evaluation. */
  readonly again: string;
  readonly clients: number;
  readonly machine: Machine;
  /** The same workload with and without a cache, with no faults. Each run combines all rounds. */
  readonly calm: readonly CalmPair[];
  /** The results of the store whose replicas are killed under load. */
  readonly disturbed: {
    /** One run for each order probability, from the highest to the lowest. */
    readonly runs: readonly RunReport[];
    /** The parts of those runs, one for each kill, in chronological order. */
    readonly runsByKill: readonly RunReport[];
    readonly kills: readonly Kill[];
    readonly sightings: readonly Sighting[];
  };
  /** Where the stores' data is kept if a check failed. */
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
  /** The one-minute load average at the start. The results are unreliable if it exceeds the number of cores. */
  readonly loadBefore: number;
  /** CPU usage just before the run, 0 to 1. The load average lags by a minute, and is always 0 on Windows. */
  readonly cpuShareBefore: number;
}

/** The measurements with and without the cache, for one probability that a shopper orders a viewed product. */
export interface CalmPair {
  readonly prob: number;
  readonly withCache: RunReport;
  readonly withoutCache: RunReport;
  /** The cache hit ratio, 0 to 1. Null if there were no queries. */
  readonly hitShare: number | null;
  /** The number of queries from which `hitShare` is computed. */
  readonly lookUps: number;
}

export interface Kill {
  readonly name: string;
  readonly wasLeader: boolean;
  readonly killedAtMs: number;
  readonly startedAtMs: number;
  /** When the replica had caught up and rejoined the group. */
  readonly backAtMs: number;
  /** The longest time without an acknowledged order while the replica was down. Null if there were no orders. */
  readonly withoutOrdersMs: number | null;
  /** The latency of the slowest order acknowledged while the replica was down. Null if there was none. */
  readonly slowestOrderMs: number | null;
  /** The number of log entries committed while the replica was down. Null if unknown. */
  readonly missedEntries: number | null;
}

/** The state of the store as the frontend reported it at one moment. */
export interface Sighting {
  readonly atMs: number;
  readonly leader: string | null;
  /** The cached products, in eviction order. */
  readonly held: readonly string[];
  readonly hits: number;
  readonly lookUps: number;
  readonly appliedIndexes: Readonly<Record<string, number>>;
}
