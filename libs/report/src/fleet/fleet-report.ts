import type { RequirementResult } from './requirement-result.js';
import type { RunCourse } from './run-course.js';

/** Percentiles of one kind of request, in ms; all null when there was none. */
export interface LatencySummary {
  readonly count: number;
  readonly p50Ms: number | null;
  readonly p95Ms: number | null;
  readonly p99Ms: number | null;
  readonly maxMs: number | null;
}

/** An order whose answer differs from the client's own record of it. */
export interface Mismatch {
  readonly client: string;
  readonly number: number;
  readonly detail: string;
  /** True if the store was unavailable, so the order was not compared and may well be intact. */
  readonly unavailable?: boolean;
}

/** All sessions of one probability together. */
export interface RunReport {
  readonly prob: number;
  readonly clients: number;
  readonly requests: number;
  readonly queries: number;
  readonly notFound: number;
  readonly failedQueries: number;
  readonly orders: {
    /** Visits that were to end in an order; each is also counted under what came of it. */
    readonly wanted: number;
    /** Wanted, but the toy was sold out. */
    readonly soldOut: number;
    /** Wanted, but the toy could not be looked at: no answer, or it is not in the catalog. */
    readonly unseen: number;
    readonly placed: number;
    /** Out of stock, or no longer in the catalog. */
    readonly refused: number;
    /** Orders that were not placed for want of a leader, after all retries. */
    readonly failed: number;
    /** Orders without an outcome after all retries; the journal keeps their keys. */
    readonly unresolved: number;
    /** Orders with an unknown outcome that were not retried, because the store has no idempotency keys. */
    readonly unknown?: number;
    /** Left open by an earlier run and settled in this one. */
    readonly resumed: number;
    /** Placed, and not compared with the store's answer because the run was interrupted or the store stayed down. */
    readonly unverified: number;
  };
  readonly retries: number;
  readonly mismatches: readonly Mismatch[];
  readonly wrongAnswers: readonly string[];
  readonly latency: { readonly query: LatencySummary; readonly order: LatencySummary };
  readonly course: RunCourse;
  readonly elapsedMs: number;
}

export interface FleetReport {
  /**
   * Every acknowledged order was found again as recorded, none is left without an outcome, no answer was wrong, no
   * requirement failed, and the store served a request. Also true when nothing was ordered; `orders` says why.
   */
  readonly ok: boolean;
  readonly url: string;
  readonly seed: number;
  /** The folder of the clients' files; null when none were kept. */
  readonly out: string | null;
  /** Ended early, by `FleetOptions.signal`. Probabilities whose turn did not come are missing in `runs`. */
  readonly interrupted: boolean;
  /** Visits of all sessions and probabilities together. */
  readonly visitsPlanned: number;
  readonly runs: readonly RunReport[];
  /** The result for each requirement, over all runs. Absent in the reports of earlier releases. */
  readonly requirements?: readonly RequirementResult[];
  /** Whether the clients retried orders with an unknown outcome. Absent in the reports of earlier releases. */
  readonly idempotencyKeys?: boolean;
}

/**
 * Whether a run may end with exit code 0. Some orders that failed for want of a leader were not placed: that is slow, not
 * wrong. A store that served nobody is.
 */
export function isRunOk(run: RunReport): boolean {
  const { orders } = run;
  return !isWrong(run) && orders.unresolved === 0 && orders.unverified === 0 && !servedNobody(run);
}

/** Whether the store answered what a correct store would not. */
export function isWrong({ mismatches, wrongAnswers }: Pick<RunReport, 'mismatches' | 'wrongAnswers'>): boolean {
  return mismatches.length > 0 || wrongAnswers.length > 0;
}

/** Whether no visit got an answer, or every order that reached the store failed for want of a leader. */
export function servedNobody({ queries, failedQueries, orders }: RunReport): boolean {
  const tookNoOrder =
    orders.failed + (orders.unknown ?? 0) > 0 && orders.placed + orders.refused + orders.unresolved === 0;
  return tookNoOrder || (queries > 0 && failedQueries === queries);
}
