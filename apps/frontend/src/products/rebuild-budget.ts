import { Injectable } from '@nestjs/common';

/** Rebuilding this many toys takes about 60 ms of CPU time in the catalog and the frontend together. */
const toysPerSecond = 20_000;
/** Enough for two rebuilds of the longest list, so that no reader waits after a single write. */
const burstMs = 1000;
/** A list of up to this many toys costs about as much as any other request. */
const shortListToysMax = 250;

/**
 * Limits the rate at which long lists are rebuilt while orders are in flight. Every sale outdates every list, so a client
 * that polls one would otherwise keep the event loop busy, and orders would wait for it.
 *
 * The whole list has one budget and its pages share another, so that a client that polls all toys delays no storefront.
 * A page waits only until the rebuilds up to its own last one are paid for. A page that is read now and then therefore
 * never waits for one that is polled, and no delay is longer than the cost of all toys.
 */
@Injectable()
export class RebuildBudget {
  /** By page number. The times are those of `performance.now()`. */
  private readonly paidAtMs: Map<number | undefined, number> = new Map();
  private orderCount: number = 0;

  /** Counts an order as in flight until it settles. */
  async during<T>(order: Promise<T>): Promise<T> {
    this.orderCount += 1;
    try {
      return await order;
    } finally {
      this.orderCount -= 1;
    }
  }

  /** Records that a list was rebuilt. A rebuild that delays no order is free. */
  charge(page: number | undefined, { toyCount }: { readonly toyCount: number }): void {
    if (this.orderCount === 0 || toyCount <= shortListToysMax) return;
    const sharing = [...this.paidAtMs].filter(([other]) => (other === undefined) === (page === undefined));
    const startMs = Math.max(performance.now(), ...sharing.map(([, paidAtMs]) => paidAtMs));
    this.paidAtMs.set(page, startMs + (1000 * toyCount) / toysPerSecond);
  }

  /** How long the next read of a list must wait. */
  delayMs(page: number | undefined): number {
    return Math.max(0, (this.paidAtMs.get(page) ?? 0) - burstMs - performance.now());
  }
}
