import type { HostKind } from '../store/group-host.js';
import type { OrderGroupPlan } from '../store/group-tuning.js';
import type { PlannedOrder } from '../store/shoppers.js';
import type { TimedOrderFault } from './order-fault.js';

/** A complete schedule as plain data. Running it again gives the same result. Times are virtual milliseconds. */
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
  /** If undefined, there is only one catalog. */
  readonly standBys?: StandByPlan | undefined;
  /** The interval at which the leading catalog changes all prices, in ms. Undefined: prices never change. */
  readonly repriceEveryMs?: number | undefined;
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

/** Three catalogs, one of which leads. */
export interface StandByPlan {
  /** The lease setting of each catalog by name, in ms. The values differ during a rolling configuration change. */
  readonly leaseMs: Readonly<Record<string, number>>;
}

/** How long idempotency keys live. */
export interface KeyPlan {
  /** How long a key is remembered after its order ended, in ms of the log's clock. The real store uses 25 hours. */
  readonly retentionMs: number;
  /** How long a client may reuse a key, in real ms. The log's clock, which expires keys, runs at most 1/24 faster. */
  readonly clientLifeMs: number;
  /** Shoppers that arrive one by one after the store is idle. Keys expire only when new entries are appended. */
  readonly visits: readonly { readonly afterMs: number; readonly wishes: readonly Omit<PlannedOrder, 'key'>[] }[];
}

/** The same key lifetimes as in the real store. */
export const keysOfADay: KeyPlan = { retentionMs: 25 * 3_600_000, clientLifeMs: 24 * 3_600_000, visits: [] };
