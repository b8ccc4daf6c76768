import type { OrderRule } from '../checks/order-rule.js';
import type { ProtocolPoint } from '../store/protocol-points.js';
import type { StoreEvent } from '../store/store-events.js';
import type { OrderFaultKind } from './order-fault.js';

/** The statistics of one simulation run. They are deterministic: the same `OrderPlan` gives the same values. */
export interface OrderReport {
  readonly seed: number;
  readonly traceDigest: string;
  readonly events: number;
  readonly virtualMs: number;
  readonly placed: number;
  readonly refused: number;
  readonly reads: number;
  /** The number of order requests that got no definite response. */
  readonly unanswered: number;
  readonly faults: ReadonlyMap<OrderFaultKind, number>;
  readonly points: ReadonlyMap<ProtocolPoint, number>;
  readonly happened: ReadonlyMap<StoreEvent, number>;
}

export interface OrderFailure {
  readonly rule: OrderRule;
  readonly detail: string;
  /** Virtual ms since the shoppers started. */
  readonly atMs: number;
}

export interface PlanOutcome {
  readonly report: OrderReport;
  /** The guarantee that the simulation run violated, or undefined if all of them held. */
  readonly failure: OrderFailure | undefined;
  /** The events of the run, one per line. Empty unless they were requested. */
  readonly sequence: readonly string[];
}
