import type { EvictionPolicyName } from '../../core/slots/eviction.js';
import { Prng } from './prng.js';

/**
 * The parameters that a seed generates: the size of the store, the quality of the network, and the faults. Durations
 * are in virtual milliseconds.
 */
export interface Scenario {
  readonly seed: number;
  readonly durationMs: number;
  readonly frontends: number;
  readonly products: number;
  readonly capacity: number;
  readonly floorsMax: number;
  readonly leaseMs: number;
  /**
   * The safety margin of a lease, set to exactly what the clock drift requires: the difference of the clock rates,
   * multiplied by the lease duration.
   */
  readonly leaseMarginMs: number;
  /** The clock rates of the data owner and the frontends. The slower clock matches the simulation's global time. */
  readonly clockRates: { readonly owner: number; readonly frontends: number };
  readonly renewGuardMs: number;
  readonly heartbeatMs: number;
  readonly maxTtlMs: number;
  readonly loss: number;
  readonly duplication: number;
  /** The fraction of duplicated messages that arrive one to three lease durations late. */
  readonly lateCopies: number;
  readonly slowMessages: number;
  readonly partitions: boolean;
  /** Whether partitions last for several lease durations. */
  readonly longCuts: boolean;
  readonly pauses: boolean;
  readonly ownerCrashes: boolean;
  readonly frontendCrashes: boolean;
  readonly readEveryMs: number;
  readonly orderEveryMs: number;
  /** Whether orders are acknowledged without waiting for the caches. */
  readonly background: boolean;
  readonly staleWhileRevalidateMs: number;
  readonly staleIfErrorMs: number;
  readonly eviction: EvictionPolicyName;
  /** Whether the application also reads values directly from the data owner, and puts them in the cache later. */
  readonly offers: boolean;
  /** The fraction of reads that request a variant of a product, such as the variant for one user. */
  readonly variants: number;
}

const leaseMs = 60;
const clockDrift = 0.1;

/**
 * Combinations of faults that random choice produces too rarely. The seed selects one theme, which overrides parts of
 * the random scenario. Every second theme is empty and overrides nothing.
 */
const themes: readonly Partial<Scenario>[] = [
  {},
  // Frontends restart during long partitions. Pauses, slow messages and late duplicates are off: all delay writes.
  {
    partitions: true,
    longCuts: true,
    frontendCrashes: true,
    pauses: false,
    lateCopies: 0,
    slowMessages: 0,
    background: false,
  },
  {},
  // Duplicated messages arrive so late that the cache's subscription has ended or the data owner has restarted.
  {
    partitions: true,
    longCuts: true,
    frontendCrashes: true,
    ownerCrashes: true,
    duplication: 1,
    lateCopies: 1,
    loss: 0,
    maxTtlMs: 100_000,
    orderEveryMs: 25,
    background: false,
  },
];

export function scenarioOf(seed: number): Scenario {
  return { ...mixOf(seed), ...themes[seed % themes.length] };
}

/**
 * About every third seed has clock rates that differ by 10%. That is far more than real clocks drift, so that the
 * safety margin for drift (`leaseMarginMs`) is a significant part of the lease.
 */
function clocksOf(seed: number): Pick<Scenario, 'leaseMarginMs' | 'clockRates'> {
  const random = new Prng(seed ^ 0xc10c);
  if (!random.chance(1 / 3)) return { leaseMarginMs: 0, clockRates: { owner: 1, frontends: 1 } };
  const fast = 1 + clockDrift;
  // Prefer the case in which the owner's clock runs fast, because the owner may then consider a lease expired too
  // early.
  const clockRates = random.chance(0.75) ? { owner: fast, frontends: 1 } : { owner: 1, frontends: fast };
  return { leaseMarginMs: clockDrift * leaseMs, clockRates };
}

function mixOf(seed: number): Scenario {
  const random = new Prng(seed);
  return {
    seed,
    durationMs: 600,
    frontends: random.integer(1, 3),
    products: random.integer(3, 11),
    capacity: random.pick([1, 3, 7]),
    floorsMax: random.pick([1, 2, 64]),
    leaseMs,
    ...clocksOf(seed),
    renewGuardMs: 15,
    heartbeatMs: 12,
    maxTtlMs: random.pick([40, 100_000]),
    loss: random.pick([0, 0.05, 0.3]),
    duplication: random.pick([0, 0.1, 0.5]),
    lateCopies: random.pick([0, 0.8]),
    slowMessages: random.pick([0, 0.1, 0.3]),
    partitions: random.chance(0.6),
    longCuts: random.chance(0.5),
    pauses: random.chance(0.4),
    ownerCrashes: random.chance(0.4),
    frontendCrashes: random.chance(0.4),
    readEveryMs: random.pick([1, 2]),
    orderEveryMs: random.pick([3, 8, 25]),
    background: random.chance(0.25),
    staleWhileRevalidateMs: random.pick([0, 80]),
    staleIfErrorMs: random.pick([0, 80]),
    eviction: random.pick(['lru', 'sieve']),
    variants: random.pick([0, 0.3]),
    offers: random.chance(0.3),
  };
}
