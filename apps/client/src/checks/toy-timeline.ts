import type { History, OrderEvent, ReadEvent, RestockRule } from './history.js';
import { coveredSinceMs } from './other-shoppers.js';

/**
 * The checks compare reads and sales with earlier stock reads (baselines). These offsets select them, counting back
 * from the latest. One baseline would be sound, but older ones also reveal an error that the latest one shares.
 */
const baselineOffsets = [0, 1, 2, 4, 8, 16, 32];

/** The reads and orders of one toy, indexed by time. Events with equal times count as concurrent. */
export class ToyTimeline {
  /** Sorted by `sentMs`. */
  readonly reads: readonly ReadEvent[];
  /** Sorted by `sentMs`. */
  readonly orders: readonly OrderEvent[];
  /** The acknowledged orders, sorted by `endedMs`. */
  readonly sales: readonly OrderEvent[];
  /** The highest stock that any read showed. */
  readonly peak: number;
  /** The earliest completed read of the toy's stock. It precedes all orders of this client run. */
  readonly opening: ReadEvent | undefined;
  private readonly baselines: readonly ReadEvent[];
  private readonly allOrders: OverlapIndex;
  private readonly unplacedOrders: OverlapIndex;

  /** Only reads sent after `baselinesAfterMs` serve as baselines, with which the checks compare later events. */
  constructor(
    readonly toy: string,
    events: { reads: readonly ReadEvent[]; orders: readonly OrderEvent[]; baselinesAfterMs: number },
  ) {
    this.reads = sorted(events.reads, ({ sentMs }) => sentMs);
    this.orders = sorted(events.orders, ({ sentMs }) => sentMs);
    this.sales = sorted(this.orders.filter(isPlaced), ({ endedMs }) => endedMs);
    this.peak = this.reads.reduce((peak, { quantity }) => Math.max(peak, quantity), 0);
    this.baselines = sorted(
      this.reads.filter(({ sentMs, quantity }) => sentMs > events.baselinesAfterMs && quantity >= 0),
      ({ endedMs }) => endedMs,
    );
    this.opening = sorted(this.reads, ({ endedMs }) => endedMs).find(({ quantity }) => quantity >= 0);
    this.allOrders = new OverlapIndex(this.orders);
    this.unplacedOrders = new OverlapIndex(this.orders.filter((order) => !isPlaced(order)));
  }

  /** Returns some of the reads that ended before `ms`, the latest first. */
  baselinesBefore(ms: number): readonly ReadEvent[] {
    const count = countWhile(this.baselines, ({ endedMs }) => endedMs < ms);
    return baselineOffsets.flatMap((offset) => this.baselines[count - 1 - offset] ?? []);
  }

  /** Whether the first read ({@link opening}) is among the reads that the checks may use to prove a violation. */
  get opensWithBaseline(): boolean {
    return this.opening === this.baselines[0];
  }

  firstReadAfter(ms: number): ReadEvent | undefined {
    return this.reads[countWhile(this.reads, ({ sentMs }) => sentMs <= ms)];
  }

  lastSaleBefore(ms: number): OrderEvent | undefined {
    return this.sales[countWhile(this.sales, ({ endedMs }) => endedMs < ms) - 1];
  }

  /** Returns the sales sent after the read `baseline` ended and acknowledged no later than the order `last`. */
  salesSince(baseline: ReadEvent, last: OrderEvent): readonly OrderEvent[] {
    const from = countWhile(this.sales, ({ endedMs }) => endedMs <= baseline.endedMs);
    const to = countWhile(this.sales, ({ endedMs }) => endedMs <= last.endedMs);
    return this.sales.slice(from, to).filter(({ sentMs }) => sentMs > baseline.endedMs);
  }

  /** Returns the orders that may have reduced the stock between the earlier read `baseline` and the time `ms`. */
  ordersSince(baseline: ReadEvent, ms: number): readonly OrderEvent[] {
    return this.allOrders.overlapping(baseline.sentMs, ms);
  }

  /** Returns the most items that can have been sold between the earlier read `baseline` and the time `ms`. */
  soldAtMost(baseline: ReadEvent, ms: number): number {
    return this.allOrders.quantity(baseline.sentMs, ms);
  }

  /** Returns how many items the read `baseline` may count as sold although their orders were later rolled back. */
  refundable(baseline: ReadEvent): number {
    return this.unplacedOrders.quantity(baseline.sentMs, baseline.endedMs);
  }
}

export function toyTimelines(history: History, restock: RestockRule): readonly ToyTimeline[] {
  const { reads, readsOmitted, orders } = history;
  // Do not compare with stock reads from before orders by outside shoppers became detectable. Such an order could have
  // sold a toy out and caused a restock unnoticed.
  const baselinesAfterMs = restock.kind === 'never' ? -Infinity : coveredSinceMs(history);
  const byToy = new Map<string, { reads: ReadEvent[]; orders: OrderEvent[] }>();
  for (const read of reads) {
    const events = byToy.get(read.toy) ?? { reads: [], orders: [] };
    byToy.set(read.toy, events);
    events.reads.push(read);
  }
  // If later reads were not recorded, ignore orders sent after the last recorded read: no read can check them.
  const untilMs = readsOmitted > 0 ? reads.reduce((last, { endedMs }) => Math.max(last, endedMs), 0) : Infinity;
  for (const order of orders) if (order.sentMs <= untilMs) byToy.get(order.toy)?.orders.push(order);
  return [...byToy].map(([toy, events]) => new ToyTimeline(toy, { ...events, baselinesAfterMs }));
}

export function totalQuantity(orders: readonly OrderEvent[]): number {
  return orders.reduce((sum, { quantity }) => sum + quantity, 0);
}

export function isPlaced({ outcome }: OrderEvent): boolean {
  return outcome.kind === 'placed';
}

/** Finds the orders that may have changed the stock during a given time interval. */
class OverlapIndex {
  private readonly byEnd: readonly OrderEvent[];
  private readonly sentSums: readonly number[];
  private readonly endedSums: readonly number[];

  /** Expects the orders to be sorted by the time at which they were sent. */
  constructor(private readonly bySent: readonly OrderEvent[]) {
    this.byEnd = sorted(bySent, lastEffectMs);
    this.sentSums = prefixSums(bySent);
    this.endedSums = prefixSums(this.byEnd);
  }

  quantity(fromMs: number, toMs: number): number {
    return (this.sentSums[this.sentBy(toMs)] ?? 0) - (this.endedSums[this.endedBefore(fromMs)] ?? 0);
  }

  overlapping(fromMs: number, toMs: number): readonly OrderEvent[] {
    const sent = this.sentBy(toMs);
    const count = sent - this.endedBefore(fromMs);
    const found: OrderEvent[] = [];
    for (let offset = sent - 1; offset >= 0 && found.length < count; offset -= 1) {
      const order = this.bySent[offset] as OrderEvent;
      if (lastEffectMs(order) >= fromMs) found.push(order);
    }
    return found;
  }

  private sentBy(ms: number): number {
    return countWhile(this.bySent, ({ sentMs }) => sentMs <= ms);
  }

  private endedBefore(ms: number): number {
    return countWhile(this.byEnd, (order) => lastEffectMs(order) < ms);
  }
}

function lastEffectMs({ outcome, endedMs }: OrderEvent): number {
  return outcome.kind === 'unknown' ? Infinity : endedMs;
}

function prefixSums(orders: readonly OrderEvent[]): readonly number[] {
  let sum = 0;
  return [0, ...orders.map(({ quantity }) => (sum += quantity))];
}

/** Sorts by comparison, because the difference of two infinite keys is NaN. */
function sorted<T>(items: readonly T[], keyOf: (item: T) => number): readonly T[] {
  return [...items].sort((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
}

/** Returns the length of the prefix for which `holds` is true, by binary search. */
function countWhile<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
