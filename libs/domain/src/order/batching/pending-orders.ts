import { type KeyedOrder, keyedOrderOf, type SaleResult } from '@toystore/contracts';
import { placeholderFor } from '../../price-refusal/price-refusal.js';
import type { RecordedSale } from '../ledger/order-command.js';

/** An order with the highest cost that it accepts, which no log stores. */
export interface LimitedOrder extends KeyedOrder {
  readonly maxCostCents?: number | undefined;
}

/** An order that has arrived at the leader and is not in the log yet. */
export interface PendingOrder extends LimitedOrder {
  /**
   * `waiting`: the catalog has certainly deducted no stock for the order. `sent`: the catalog may have processed it.
   * `sold`: the catalog has returned its outcome. `refused`: the catalog does not accept it, and has not sold it.
   */
  stage: 'waiting' | 'sent' | 'sold' | 'refused';
  /** Set if the catalog has refused a batch with this order: the status, and whether it was the batch's only order. */
  refusal?: { readonly status: number; readonly wasAlone: boolean };
  /** The number of requests that are waiting for the order's outcome. */
  requests: number;
}

/** Items that are numbered consecutively from `first`. */
export interface Numbered<T> {
  readonly first: number;
  readonly items: readonly T[];
}

/**
 * The orders that the leader has accepted and that are not in the log yet. An order passes through three collections,
 * which are named after its stage:
 *
 * ```text
 * add() ─▶ waiting ─batch()─▶ sent ─responded()─▶ sold ─recordedThrough()─▶ the order log
 *             ▲                 │
 *             └─────────────────┘ notDelivered() or takeOver(), if the catalog has certainly not sold it
 * ```
 *
 * A request with the idempotency key of a pending order shares that order's outcome. The log does not contain the key
 * yet, so the stock would otherwise be deducted twice.
 */
export class PendingOrders {
  /** An index of the orders of all three stages, by idempotency key. */
  private readonly byKey = new Map<string, PendingOrder>();
  /** The queue for the next batches, oldest first. It is a map so that an order can be withdrawn by its key. */
  private readonly waiting = new Map<string, PendingOrder>();
  /** The batch in flight. There is at most one, and it is sent again until its outcome is known. */
  private sent: readonly PendingOrder[] = [];
  /** The number of attempts to send the batch in flight. */
  private timesSent = 0;
  /** The catalog's results, including those for orders that it rejected. Their sale numbers end at `next - 1`. */
  private sold: RecordedSale[] = [];
  /** The sale number of the first order of the batch in flight or, if there is none, of the next batch. */
  private next = 1;

  get count(): number {
    return this.byKey.size;
  }

  get unsoldCount(): number {
    return this.sent.length + this.waiting.size;
  }

  get soldCount(): number {
    return this.sold.length;
  }

  /** Whether a batch has been sent to the catalog and has no response yet. */
  get isSending(): boolean {
    return this.sent.length > 0;
  }

  /** Whether the catalog may have made sales that are not in the log yet. */
  get isSelling(): boolean {
    return this.isSending || this.sold.length > 0;
  }

  /** The idempotency keys of the queued orders, for which the catalog has certainly deducted no stock. */
  get waitingKeys(): readonly string[] {
    return [...this.waiting.keys()];
  }

  find(key: string): PendingOrder | undefined {
    return this.byKey.get(key);
  }

  add(order: LimitedOrder): PendingOrder {
    const taken: PendingOrder = { stage: 'waiting', requests: 0, ...order };
    this.byKey.set(order.key, taken);
    this.waiting.set(order.key, taken);
    return taken;
  }

  /** Removes an order that is still waiting to be sent to the catalog. */
  remove({ key }: PendingOrder): void {
    this.byKey.delete(key);
    this.waiting.delete(key);
  }

  /**
   * Adopts the sales that the catalog returned when this leader opened a session with it. They are all the earlier
   * sales that may be missing from the order log, and they become pending here, whichever leader accepted them. An
   * order that was sent but is not among them was not sold, and returns to the queue.
   */
  takeOver({ first, items }: Numbered<RecordedSale>, recordedThrough: number): void {
    this.sold = items.slice(Math.max(0, recordedThrough + 1 - first));
    this.next = first + items.length;
    for (const sale of this.sold) {
      const known = this.byKey.get(sale.key) ?? { ...sale, stage: 'sold', requests: 0 };
      known.stage = 'sold';
      this.byKey.set(sale.key, known);
    }
    this.requeueBatch();
  }

  /**
   * Records that the latest attempt certainly did not reach the catalog. If it was the batch's only attempt, nothing
   * was sold, and the orders return to the queue.
   */
  notDelivered(): void {
    if (this.timesSent === 1) this.requeueBatch();
  }

  /** Records that the catalog has refused the batch in flight, which stays in flight until the next `takeOver`. */
  refused(status: number): void {
    for (const order of this.sent) order.refusal = { status, wasAlone: this.sent.length === 1 };
  }

  /** Removes the waiting orders that the catalog has refused alone, and returns their keys. */
  removeRefused(): readonly string[] {
    const refused = [...this.waiting.values()].filter(({ refusal }) => refusal?.wasAlone === true);
    for (const order of refused) {
      this.remove(order);
      order.stage = 'refused';
    }
    return refused.map(({ key }) => key);
  }

  /**
   * Moves the orders of the batch in flight to the front of the queue, except those that have been sold or recorded in
   * the meantime.
   */
  private requeueBatch(): void {
    const orders = [...this.sent, ...this.waiting.values()];
    this.sent = [];
    this.waiting.clear();
    for (const order of orders) {
      if (order.stage === 'sold' || this.byKey.get(order.key) !== order) continue;
      order.stage = 'waiting';
      this.waiting.set(order.key, order);
    }
  }

  /**
   * Returns the batch to send to the catalog. If the previous batch has no response yet, it is returned unchanged.
   * Otherwise a new batch is formed from the oldest waiting orders.
   */
  batch(countMax: number): Numbered<PendingOrder> {
    if (this.sent.length === 0) {
      const batch: PendingOrder[] = [];
      for (const order of this.waiting.values()) {
        if (batch.length === countMax) break;
        batch.push(order);
        // The orders of a refused batch lead the queue. Each is sent alone, to find those that the catalog refuses.
        if (order.refusal !== undefined) break;
      }
      for (const order of batch) {
        this.waiting.delete(order.key);
        order.stage = 'sent';
      }
      this.sent = batch;
      this.timesSent = 0;
    }
    this.timesSent += 1;
    return { first: this.next, items: this.sent };
  }

  /** Stores the catalog's results for the batch in flight. */
  responded(results: readonly SaleResult[]): void {
    this.sent.forEach((order, offset) => {
      const result = results[offset];
      if (result === undefined) throw new RangeError(`the catalog gave no outcome for order ${offset} of a batch`);
      order.stage = 'sold';
      const { outcome, costCents, refusedPriceCents } = result;
      const logged = refusedPriceCents === undefined ? keyedOrderOf(order) : placeholderFor(order, refusedPriceCents);
      this.sold.push({ ...logged, outcome, ...(costCents !== undefined && { costCents }) });
    });
    this.next += this.sent.length;
    this.sent = [];
  }

  /** Returns the oldest sales that the log lacks, for its next entry. */
  unrecorded(countMax: number): Numbered<RecordedSale> {
    return { first: this.next - this.sold.length, items: this.sold.slice(0, countMax) };
  }

  /** Drops the sales up to this number, which the log now contains. */
  recordedThrough(number: number): void {
    const first = this.next - this.sold.length;
    this.sold.splice(0, Math.max(0, number + 1 - first));
  }

  /** Removes an order whose outcome has been applied to the ledger. */
  settle(key: string): void {
    this.byKey.delete(key);
    this.waiting.delete(key);
  }
}
