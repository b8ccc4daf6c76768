import type { FailedRequest } from './failed-request.js';
import type { RequirementResult } from './requirement-result.js';
import type { RunCourse } from './run-course.js';

/** The latency percentiles of one kind of request, in ms. They are null if there was no such request. */
export interface LatencySummary {
  readonly count: number;
  readonly p50Ms: number | null;
  readonly p95Ms: number | null;
  readonly p99Ms: number | null;
  readonly maxMs: number | null;
}

/** An order for which the store's response differs from the client's own record. */
export interface Mismatch {
  readonly client: string;
  readonly number: number;
  readonly detail: string;
  /** True if the store was unavailable, so the order was not compared and may well be intact. */
  readonly unavailable?: boolean;
}

/** The combined results of all load test clients that ran with one probability of ordering after a product read. */
export interface RunReport {
  readonly prob: number;
  readonly clients: number;
  readonly requests: number;
  readonly queries: number;
  readonly notFound: number;
  readonly failedQueries: number;
  /** The queries by the `Cache-Status` of their responses. It is absent if no response had that header. */
  readonly cache?: { readonly hits: number; readonly misses: number };
  readonly orders: {
    /** How often a client intended to order after a product read. Each case is also counted under its outcome. */
    readonly wanted: number;
    /** Intended orders that were not sent because the toy was sold out. */
    readonly soldOut: number;
    /** Intended orders that were not sent because the product read failed, or the toy is not in the catalog. */
    readonly unseen: number;
    readonly placed: number;
    /** Orders that were rejected because the toy was out of stock or no longer in the catalog. */
    readonly refused: number;
    /** Orders that were not placed after all retries, because there was no leader. */
    readonly failed: number;
    /** Orders whose outcome was still unknown after all retries. The client's journal keeps their idempotency keys. */
    readonly unresolved: number;
    /** Orders with an unknown outcome that were not retried, because the store has no idempotency keys. */
    readonly unknown?: number;
    /** Orders whose outcome was unknown after an earlier load test, and which this load test resolved. */
    readonly resumed: number;
    /** Placed orders that were not verified, because the run was interrupted or lookups kept failing. */
    readonly unverified: number;
  };
  readonly retries: number;
  readonly mismatches: readonly Mismatch[];
  readonly wrongAnswers: readonly string[];
  readonly latency: {
    readonly query: LatencySummary;
    readonly order: LatencySummary;
    /** The order lookups that returned an order. A stored report may lack it. */
    readonly lookup?: LatencySummary;
  };
  readonly course: RunCourse;
  readonly elapsedMs: number;
}

export interface FleetReport {
  /**
   * True if every acknowledged order was read back as recorded, every order has an outcome, no response was incorrect,
   * no requirement failed, and the store served at least one request. It can be true when nothing was ordered, and the
   * `orders` of each run then show why.
   */
  readonly ok: boolean;
  readonly url: string;
  readonly seed: number;
  /** The folder that contains the clients' files, or null if no files were kept. */
  readonly out: string | null;
  /** Whether `FleetOptions.signal` stopped the load test early. `runs` then omits the runs that never started. */
  readonly interrupted: boolean;
  /** The planned number of visits (a product read and possibly an order), over all clients and runs. */
  readonly visitsPlanned: number;
  readonly runs: readonly RunReport[];
  /** The result of each check, such as no overselling, over all runs. A stored report may lack it. */
  readonly requirements?: readonly RequirementResult[];
  /** The failed requests of all runs, grouped, with the earliest first. A stored report may lack it. */
  readonly failedRequests?: readonly FailedRequest[];
  /** Whether the clients retried orders with an unknown outcome. A stored report may lack it. */
  readonly idempotencyKeys?: boolean;
}

/**
 * Whether a run may end with exit code 0. Orders that failed because there was no leader were not placed, so a few of
 * them do not make the store incorrect. A run does fail if the store served no client at all.
 */
export function isRunOk(run: RunReport): boolean {
  const { orders } = run;
  return !isWrong(run) && orders.unresolved === 0 && orders.unverified === 0 && !servedNobody(run);
}

/** Whether the store sent any response that a correct store would not send. */
export function isWrong({ mismatches, wrongAnswers }: Pick<RunReport, 'mismatches' | 'wrongAnswers'>): boolean {
  return mismatches.length > 0 || wrongAnswers.length > 0;
}

/** Whether every product query failed, or every order that reached the store failed because there was no leader. */
export function servedNobody({ queries, failedQueries, orders }: RunReport): boolean {
  const tookNoOrder =
    orders.failed + (orders.unknown ?? 0) > 0 && orders.placed + orders.refused + orders.unresolved === 0;
  return tookNoOrder || (queries > 0 && failedQueries === queries);
}
