import { type KeyedOrder, keyedOrderOf, type SaleResult } from '@toystore/contracts';
import type { RecordedSale } from '../ledger/order-command.js';

/** An order between its arrival and its place in the log. */
export interface PendingOrder extends KeyedOrder {
  /** `asked`: the catalog may have sold; `waiting`: it has certainly not. */
  stage: 'waiting' | 'asked' | 'sold';
  /** Requests that wait for its outcome. */
  requests: number;
}

/** Numbered without gaps from `first`. */
export interface Numbered<T> {
  readonly first: number;
  readonly items: readonly T[];
}

/**
 * The orders that a leader has taken and the log does not have yet: waiting to be sold, asked for, or sold and waiting to be
 * recorded. Whoever asks under a key that is here joins that order: it would be sold twice otherwise, because the log
 * knows nothing of it.
 */
export class PendingOrders {
  private readonly byKey = new Map<string, PendingOrder>();
  private readonly waiting = new Map<string, PendingOrder>();
  private asked: readonly PendingOrder[] = [];
  private timesAsked = 0;
  private sold: RecordedSale[] = [];
  /** The number of the first order that is asked for, or is next. */
  private next = 1;

  get count(): number {
    return this.byKey.size;
  }

  get unsoldCount(): number {
    return this.asked.length + this.waiting.size;
  }

  get soldCount(): number {
    return this.sold.length;
  }

  /** The catalog was asked for orders and has not answered. */
  get isAsking(): boolean {
    return this.asked.length > 0;
  }

  /** Something may be sold that the log does not have. */
  get isSelling(): boolean {
    return this.isAsking || this.sold.length > 0;
  }

  /** Keys of which the catalog certainly knows nothing. */
  get waitingKeys(): readonly string[] {
    return [...this.waiting.keys()];
  }

  find(key: string): PendingOrder | undefined {
    return this.byKey.get(key);
  }

  add(order: KeyedOrder): PendingOrder {
    const taken: PendingOrder = { stage: 'waiting', requests: 0, ...order };
    this.byKey.set(order.key, taken);
    this.waiting.set(order.key, taken);
    return taken;
  }

  /** Takes back an order that is still waiting. */
  remove({ key }: PendingOrder): void {
    this.byKey.delete(key);
    this.waiting.delete(key);
  }

  /**
   * A session is open, and `open` is everything that was sold at earlier ones and that the log may lack. It is pending from now
   * on, whoever has taken it; what was asked for and is not there was not sold, and waits again.
   */
  takeOver({ first, items }: Numbered<RecordedSale>, recordedThrough: number): void {
    this.sold = items.slice(Math.max(0, recordedThrough + 1 - first));
    this.next = first + items.length;
    for (const sale of this.sold) {
      const known = this.byKey.get(sale.key) ?? { ...sale, stage: 'sold', requests: 0 };
      known.stage = 'sold';
      this.byKey.set(sale.key, known);
    }
    this.waitAgain();
  }

  /** The catalog certainly did not get the batch this time. If it did not get it earlier either, it has sold nothing of it. */
  notDelivered(): void {
    if (this.timesAsked === 1) this.waitAgain();
  }

  /** What was asked for waits again, before the rest, unless it was sold or recorded meanwhile. */
  private waitAgain(): void {
    const orders = [...this.asked, ...this.waiting.values()];
    this.asked = [];
    this.waiting.clear();
    for (const order of orders) {
      if (order.stage === 'sold' || this.byKey.get(order.key) !== order) continue;
      order.stage = 'waiting';
      this.waiting.set(order.key, order);
    }
  }

  /** What the catalog is to be asked: the batch that it has not answered, as it was, or the next one, oldest first. */
  batch(countMax: number): Numbered<PendingOrder> {
    if (this.asked.length === 0) {
      const batch: PendingOrder[] = [];
      for (const order of this.waiting.values()) {
        if (batch.length === countMax) break;
        batch.push(order);
      }
      for (const order of batch) {
        this.waiting.delete(order.key);
        order.stage = 'asked';
      }
      this.asked = batch;
      this.timesAsked = 0;
    }
    this.timesAsked += 1;
    return { first: this.next, items: this.asked };
  }

  /** The catalog has answered the batch. */
  answered(results: readonly SaleResult[]): void {
    this.asked.forEach((order, offset) => {
      const result = results[offset];
      if (result === undefined) throw new RangeError(`the catalog gave no outcome for order ${offset} of a batch`);
      order.stage = 'sold';
      const { outcome, costCents } = result;
      this.sold.push({ ...keyedOrderOf(order), outcome, ...(costCents !== undefined && { costCents }) });
    });
    this.next += this.asked.length;
    this.asked = [];
  }

  /** What the log is to have next. */
  unrecorded(countMax: number): Numbered<RecordedSale> {
    return { first: this.next - this.sold.length, items: this.sold.slice(0, countMax) };
  }

  /** The log has every sale up to this number. */
  recordedThrough(number: number): void {
    const first = this.next - this.sold.length;
    this.sold.splice(0, Math.max(0, number + 1 - first));
  }

  /** The order has its outcome in the applied state. */
  settle(key: string): void {
    this.byKey.delete(key);
    this.waiting.delete(key);
  }
}
