import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { OrderContent, OrderRequest, TrafficSettings } from '@toystore/contracts';
import { arrivedAfter, isOrder } from './arrivals.js';
import { FrontendPool } from './frontend-pool.js';
import { ShoppingRecord } from './shopping-record.js';

/** The value of `AcknowledgedOrder.source` for the orders of the simulated shoppers. */
export const shoppersName = 'the shoppers';

export interface AcknowledgedOrder extends OrderContent {
  readonly number: number;
  readonly source: string;
}

/** How often due requests are sent. Each poll sends all that are due, so late timers do not lower the rate. */
const arrivalPollMs = 5;
/**
 * The maximum number of orders in flight, and of reads. Requests that are due beyond it are skipped. The two are counted
 * separately, so that orders that wait for a leader do not stop the reads.
 */
const inFlightMax = 128;
const retryDelayMs = 25;
const callDeadlineMs = 12_000;
const soldOutMs = 2_000;
/** The outcomes after which an order is retried with the same key. All others are final. */
const retryableOutcomes: ReadonlySet<string> = new Set(['outcome_unknown', 'no_leader', 'unavailable', 'overloaded']);

/**
 * Simulated shoppers that send requests at a constant rate, regardless of the store's latency. An order without a final
 * outcome is retried with the same key, at any frontend. The shoppers stop after the requested duration.
 */
export class Shopping {
  readonly acknowledged: AcknowledgedOrder[] = [];
  readonly record: ShoppingRecord;
  readonly startedAtMs = performance.now();
  /** Resolves when the traffic has ended and every request has completed or timed out. Never rejects. */
  readonly finished: Promise<void>;
  private readonly frontends: FrontendPool;
  private readonly stop = new AbortController();
  private readonly giveUp = new AbortController();
  private readonly orders = new Set<Promise<void>>();
  private readonly reads = new Set<Promise<void>>();
  private readonly soldOutAtMs = new Map<string, number>();
  private toys: readonly string[] = [];

  constructor(
    urls: readonly string[],
    readonly wish: TrafficSettings,
  ) {
    this.record = new ShoppingRecord(this.startedAtMs);
    if (wish.orderShare > 0) this.record.expectOrders(this.startedAtMs);
    this.frontends = new FrontendPool(urls, { inFlightMax: 2 * inFlightMax, signal: this.giveUp.signal });
    this.finished = this.shop();
  }

  get remainingMs(): number {
    if (this.stop.signal.aborted) return 0;
    return Math.max(0, Math.round(this.endsAtMs - performance.now()));
  }

  /** Whether the simulated shoppers are still sending new requests. */
  get isOpen(): boolean {
    return this.remainingMs > 0;
  }

  get isAbandoned(): boolean {
    return this.giveUp.signal.aborted;
  }

  /** Stops sending new requests, and lets those in flight complete. */
  close(): void {
    this.stop.abort();
    this.record.end(Math.min(performance.now(), this.endsAtMs));
  }

  /** Stops sending new requests, and aborts those in flight. */
  abandon(): void {
    this.close();
    this.giveUp.abort();
  }

  private get endsAtMs(): number {
    return this.startedAtMs + this.wish.seconds * 1_000;
  }

  private async shop(): Promise<void> {
    let arrived = 0;
    while (this.isOpen) {
      if (this.toys.length === 0) this.toys = await this.fetchToys();
      const due = arrivedAfter(performance.now() - this.startedAtMs, this.wish);
      for (; arrived < due; arrived += 1) {
        const inFlight = isOrder(arrived, this.wish) ? this.orders : this.reads;
        if (inFlight.size >= inFlightMax || this.toys.length === 0) continue;
        const visit = inFlight === this.orders ? this.order() : this.queryProduct();
        inFlight.add(visit);
        void visit.finally(() => inFlight.delete(visit));
      }
      await sleep(arrivalPollMs);
    }
    this.close();
    await Promise.all([...this.orders, ...this.reads]);
    await this.frontends.close();
  }

  private async fetchToys(): Promise<readonly string[]> {
    const response = await this.frontends.send((shop, signal) => shop.products({ deadlineMs: 2_000, signal }));
    return response?.kind === 'products' ? response.products.map(({ name }) => name) : [];
  }

  private async queryProduct(): Promise<void> {
    const toy = this.anyToy();
    const response = await this.frontends.send((shop, signal) =>
      shop.product(toy, { deadlineMs: callDeadlineMs, signal }),
    );
    if (response?.kind === 'product') this.record.queried(performance.now());
  }

  private async order(): Promise<void> {
    const sentAtMs = performance.now();
    let request: OrderRequest = { name: this.anyToy(), quantity: 1, key: randomUUID() };
    while (!this.giveUp.signal.aborted && performance.now() - sentAtMs < callDeadlineMs) {
      const response = await this.frontends.send((shop, signal) =>
        shop.placeOrder({ ...request, deadlineMs: callDeadlineMs, signal }),
      );
      if (response?.kind === 'placed') {
        this.acknowledged.push({ ...request, number: response.orderNumber, source: shoppersName });
        this.record.acknowledged({ sentAtMs, atMs: performance.now() });
        return;
      }
      if (response?.kind === 'insufficient_stock') {
        // A rejection for insufficient stock is final, so the shopper tries another toy as a new order.
        this.soldOutAtMs.set(request.name, performance.now());
        if (this.toys.length === 0) return;
        request = { name: this.anyToy(), quantity: 1, key: randomUUID() };
      } else if (response?.kind === 'unknown_product') {
        // The toy was removed from the catalog, which is not a failure of the store.
        this.toys = this.toys.filter((name) => name !== request.name);
        if (this.toys.length === 0) return;
        request = { name: this.anyToy(), quantity: 1, key: randomUUID() };
      } else if (response !== undefined && !retryableOutcomes.has(response.kind)) break;
      await sleep(retryDelayMs);
    }
    this.record.notPlaced();
  }

  /** Picks a random toy, preferring those that have not recently been sold out. */
  private anyToy(): string {
    const sinceMs = performance.now() - soldOutMs;
    const offered = this.toys.filter((name) => (this.soldOutAtMs.get(name) ?? -Infinity) < sinceMs);
    const toys = offered.length > 0 ? offered : this.toys;
    return toys[Math.floor(Math.random() * toys.length)] as string;
  }
}
