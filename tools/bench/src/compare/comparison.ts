import type { Budget } from '../harness/budget.js';

/** One metric, measured in each round for this checkout and for the baseline checkout. */
export interface Comparison {
  /** What was measured, including the unit. */
  readonly name: string;
  readonly current: readonly number[];
  readonly baseline: readonly number[];
  /** Decimal places of the values in the report. */
  readonly digits: number;
  /** The limit on the ratio to the baseline. A metric without a limit is only informational. */
  readonly budget?: Budget;
}

export interface Compared {
  readonly conditions: string;
  readonly comparisons: readonly Comparison[];
}

export const budgets = {
  orders: { kind: 'at least', ratio: 0.8 },
  reads: { kind: 'at least', ratio: 0.95 },
  shopping: { kind: 'at least', ratio: 0.8 },
  lists: { kind: 'at least', ratio: 0.8 },
  hits: { kind: 'at most', ratio: 1.05 },
  experiment: { kind: 'at most', ratio: 1.2 },
  startup: { kind: 'at most', ratio: 1.5 },
  restart: { kind: 'at most', ratio: 1.5 },
  // Failover must not get slower. Its duration varies widely between leader kills, so 20 % is tolerated.
  failover: { kind: 'at most', ratio: 1.2 },
} as const satisfies Record<string, Budget>;
