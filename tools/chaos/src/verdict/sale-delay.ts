import type { Outage } from '../faults/outage.js';

/** An acknowledged sale as its shopper saw it. Times are `performance.now()`. */
export interface SaleSample {
  /** When the order was first sent. */
  readonly sentAtMs: number;
  readonly acknowledgedAtMs: number;
  /** The names of all frontends that the order was sent to. */
  readonly via: readonly string[];
}

/** The catalog's settings that bound how long an unreachable frontend can delay a sale. */
export interface LeaseTimes {
  readonly leaseMs: number;
  readonly renewGuardMs: number;
}

export interface SaleDelay {
  /** Sales during which no fault was active. */
  readonly undisturbed: { readonly sales: number; readonly worstMs: number };
  /** Sales whose own request path was healthy while caches were down, paused or partitioned from the catalog. */
  readonly besideCaches: { readonly sales: number; readonly worstMs: number };
  /** The latency limit for sales during which only a cache was unreachable (`besideCaches`). */
  readonly boundMs: number;
  readonly violations: readonly string[];
}

/**
 * How long after a fault has ended sales still count as affected by it, in ms. Queues must drain, and after a catalog
 * restart the earlier leases must expire.
 */
const aftermathMs = 5_000;
/** The default extra latency that a sale is allowed for slow processes and disks on a busy machine, in ms. */
export const saleSlackMsDefault = 1_000;

/**
 * Checks that an unreachable cache did not delay a sale for longer than its lease. Only sales that had nothing else to
 * wait for count: no other kind of fault was active, and their own frontend was healthy.
 *
 * The bound is `leaseMs + renewGuardMs + max(slackMs, slowest sale without faults)`. `renewGuardMs` is how long the
 * catalog still renews the lease of a cache that has not acknowledged an invalidation.
 */
export function judgeSaleDelay(
  sales: readonly SaleSample[],
  outages: readonly Outage[],
  { leaseMs, renewGuardMs, slackMs = saleSlackMsDefault }: LeaseTimes & { readonly slackMs?: number | undefined },
): SaleDelay {
  const undisturbed: number[] = [];
  const besideCaches: SaleSample[] = [];
  for (const sale of sales) {
    const during = outages.filter((outage) => isDuring(sale, outage));
    if (during.length === 0) undisturbed.push(tookMs(sale));
    else if (during.every((outage) => concernsCachesOnly(outage, sale))) besideCaches.push(sale);
  }
  const undisturbedWorstMs = worstOf(undisturbed);
  const boundMs = Math.round(leaseMs + renewGuardMs + Math.max(slackMs, undisturbedWorstMs));
  return {
    undisturbed: { sales: undisturbed.length, worstMs: Math.round(undisturbedWorstMs) },
    besideCaches: { sales: besideCaches.length, worstMs: Math.round(worstOf(besideCaches.map(tookMs))) },
    boundMs,
    violations: besideCaches
      .filter((sale) => tookMs(sale) > boundMs)
      .map(
        (sale) =>
          `A sale through ${sale.via.join(', ')} took ${Math.round(tookMs(sale))} ms although only caches were unreachable; at most ${boundMs} ms are guaranteed.`,
      ),
  };
}

function worstOf(times: readonly number[]): number {
  return times.reduce((worst, time) => Math.max(worst, time), 0);
}

function tookMs({ sentAtMs, acknowledgedAtMs }: SaleSample): number {
  return acknowledgedAtMs - sentAtMs;
}

function isDuring({ sentAtMs, acknowledgedAtMs }: SaleSample, { fromMs, untilMs }: Outage): boolean {
  return sentAtMs < untilMs + aftermathMs && acknowledgedAtMs > fromMs;
}

/** Whether the outage affects this sale only through a cache, because it hit a frontend that the sale did not use. */
function concernsCachesOnly({ fault, names }: Outage, { via }: SaleSample): boolean {
  const isOnPath = via.some((name) => names.includes(name));
  switch (fault.kind) {
    case 'kill':
    case 'pause':
      return fault.victim === 'frontend' && !isOnPath;
    case 'suffer':
      return false;
    case 'cut':
      // Ordering needs no link from frontend to catalog, so a partition between them affects only the cache.
      if (fault.victim === 'frontend') return fault.from === 'catalog' || !isOnPath;
      return fault.victim === 'catalog' && fault.from === 'frontends';
  }
}
