import type { HostKind } from '../store/group-host.js';
import type { OrderGroupPlan } from '../store/group-tuning.js';
import type { PlannedOrder } from '../store/shoppers.js';
import type { TimedOrderFault } from './order-fault.js';

/** All inputs of one simulation run as plain data. The same plan gives the same result. Times are virtual ms. */
export interface OrderPlan {
  /** The seed for the random choices during the run: delays, timeouts and the frontend that a shopper uses. */
  readonly seed: number;
  readonly host: HostKind;
  /** Units of each product at the start. */
  readonly stock: Readonly<Record<string, number>>;
  readonly group: OrderGroupPlan;
  readonly keys: KeyPlan;
  /** If undefined, all processes run the current release. */
  readonly releases?: ReleasePlan | undefined;
  /** The stand-by replicas of the catalog service. If undefined, the catalog runs as a single process. */
  readonly standBys?: StandbyPlan | undefined;
  /** The interval at which the leading catalog changes all prices, in ms. Undefined: prices never change. */
  readonly repriceEveryMs?: number | undefined;
  /** The interval at which the leading catalog raises or lowers a price, in ms, without waiting for the last change. */
  readonly swingPricesEveryMs?: number | undefined;
  /** Whether an operator books deliveries and breakage during the faults. */
  readonly hasDeliveries?: boolean | undefined;
  /** Whether slowness is the only fault. The store then has its real timeouts, and no request may fail. */
  readonly isOnlySlow?: boolean;
  readonly shoppers: {
    /** The sequence of orders of each shopper. */
    readonly wishes: readonly (readonly Omit<PlannedOrder, 'key'>[])[];
    /** Longest pause between two orders of one shopper. */
    readonly pauseMsMax: number;
    /** The probability that a shopper gives up after a request without a definite response. */
    readonly impatience: number;
  };
  /** How long the faults last; then everything heals. */
  readonly faultsMs: number;
  /** Sorted by time. */
  readonly faults: readonly TimedOrderFault[];
}

/** Specifies which processes start on an earlier release. */
export interface ReleasePlan {
  readonly earlier: readonly string[];
  /** Whether a restarted process runs the current release. */
  readonly upgradedByRestart: boolean;
}

/** The settings for a run with three replicas of the catalog service: one leader and two stand-bys. */
export interface StandbyPlan {
  /** The lease setting of each catalog by name, in ms. The values differ during a rolling configuration change. */
  readonly leaseMs: Readonly<Record<string, number>>;
}

export interface KeyPlan {
  /** How long an idempotency key is kept after its order ended, in ms by log timestamps. Production uses 25 hours. */
  readonly retentionMs: number;
  /**
   * How long a client may retry with an idempotency key, in real ms. Keys expire by log timestamps, which run at most
   * 1/24 faster than real time.
   */
  readonly clientLifeMs: number;
  /** Late shoppers, arriving one by one at the idle shop. Idempotency keys expire only when entries are appended. */
  readonly visits: readonly { readonly afterMs: number; readonly wishes: readonly Omit<PlannedOrder, 'key'>[] }[];
}

/** The same idempotency key lifetimes as in production. */
export const keysOfADay: KeyPlan = { retentionMs: 25 * 3_600_000, clientLifeMs: 24 * 3_600_000, visits: [] };
