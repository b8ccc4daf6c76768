import type { HostKind } from '../store/group-host.js';
import type { OrderGroupPlan } from '../store/group-tuning.js';
import type { Wish } from '../store/shoppers.js';
import type { TimedOrderFault } from './order-fault.js';

/** Everything about one schedule, as plain data: run it again and the same happens. Times are virtual milliseconds. */
export interface OrderPlan {
  /** Seed of what is left to chance in the run: delays, timeouts, which frontend a shopper asks. */
  readonly seed: number;
  readonly host: HostKind;
  /** Units of each product at the start. */
  readonly stock: Readonly<Record<string, number>>;
  readonly group: OrderGroupPlan;
  readonly keys: KeyPlan;
  /** Undefined: all processes are of this release. */
  readonly releases?: ReleasePlan | undefined;
  /** Undefined: the catalog is alone. */
  readonly standBys?: StandByPlan | undefined;
  /** The interval at which the leading catalog changes all prices, in ms. Undefined: prices never change. */
  readonly repriceEveryMs?: number | undefined;
  readonly shoppers: {
    /** What each shopper orders, one after the other. */
    readonly wishes: readonly (readonly Omit<Wish, 'key'>[])[];
    /** Longest pause between two orders of one shopper. */
    readonly pauseMsMax: number;
    /** The share of asks without a final answer after which a shopper leaves. */
    readonly impatience: number;
  };
  /** How long the faults last; then everything heals. */
  readonly faultsMs: number;
  /** Faults in the order of their times. */
  readonly faults: readonly TimedOrderFault[];
}

/** Which processes begin as ones of an earlier release. */
export interface ReleasePlan {
  readonly earlier: readonly string[];
  /** A process that starts again is of this release. */
  readonly upgradedByRestart: boolean;
}

/** Three catalogs, one of which leads. */
export interface StandByPlan {
  /** The setting of each, by its name, ms. They differ while it is changed on one after the other. */
  readonly leaseMs: Readonly<Record<string, number>>;
}

/** How long idempotency keys live. */
export interface KeyPlan {
  /** How long a key is remembered after its order ended, ms of log time; 25 hours in the store. */
  readonly retentionMs: number;
  /** How long a client may use a key after the first time, real ms. Log time runs a 24th fast at the most. */
  readonly clientLifeMs: number;
  /** Shoppers who come after everything is at rest, one after the other: keys expire with new log entries. */
  readonly visits: readonly { readonly afterMs: number; readonly wishes: readonly Omit<Wish, 'key'>[] }[];
}

/** Keys expire after the same time as in the store. */
export const keysOfADay: KeyPlan = { retentionMs: 25 * 3_600_000, clientLifeMs: 24 * 3_600_000, visits: [] };
