/** A limit on the median of the round-by-round ratio, this checkout ÷ baseline. */
export interface Budget {
  readonly kind: 'at least' | 'at most';
  readonly ratio: number;
}

export function isWithin(budget: Budget, ratio: number): boolean {
  return budget.kind === 'at least' ? ratio >= budget.ratio : ratio <= budget.ratio;
}

/** One figure of both checkouts, with a value for each round. */
export interface Comparison {
  /** What was measured, including the unit. */
  readonly name: string;
  readonly current: readonly number[];
  readonly baseline: readonly number[];
  /** Decimal places of the values in the report. */
  readonly digits: number;
  /** A figure without a budget only helps to explain the others. */
  readonly budget?: Budget;
}

export interface Compared {
  readonly conditions: string;
  readonly comparisons: readonly Comparison[];
}

export const budgets = {
  orders: { kind: 'at least', ratio: 0.8 },
  reads: { kind: 'at least', ratio: 0.95 },
  hits: { kind: 'at most', ratio: 1.05 },
  startup: { kind: 'at most', ratio: 1.5 },
  restart: { kind: 'at most', ratio: 1.5 },
  // Failover must not get slower. Single kills vary widely, so a tolerance of 20 % is allowed.
  failover: { kind: 'at most', ratio: 1.2 },
} as const satisfies Record<string, Budget>;
