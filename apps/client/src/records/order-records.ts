import type { OrderRequest } from '@toystore/contracts';

/** An order that is about to be sent, identified by its idempotency key. Simulated shoppers use no optional fields. */
export type IntendedOrder = Pick<OrderRequest, 'key' | 'name' | 'quantity'>;

export interface AcknowledgedOrder extends IntendedOrder {
  readonly number: number;
  /** Price × quantity as the store acknowledged it. Absent if the store reported no cost. */
  readonly cost?: number | undefined;
}

/**
 * One client's record of its orders. Real runs store it in files. Tests and runs without an output folder keep it in
 * memory.
 *
 * The file implementation guarantees that an intended order is on disk before it is sent, and an acknowledgement before
 * the next request. After a crash at any point, the orders without an outcome are pending, so that they can be resent
 * with their idempotency keys.
 */
export interface OrderRecords {
  /**
   * Returns the orders that have no outcome yet. At startup, these are the ones that an earlier run left unresolved.
   */
  pending(): readonly IntendedOrder[];
  intend(order: IntendedOrder): Promise<void>;
  /** Records that the store placed the order. */
  acknowledge(order: AcknowledgedOrder): Promise<void>;
  /** Records that the order with this key was certainly not placed. */
  giveUp(key: string): Promise<void>;
  /** Returns every acknowledged order, including those of earlier runs. */
  acknowledged(): readonly AcknowledgedOrder[];
  close(): Promise<void>;
}

export class MemoryOrderRecords implements OrderRecords {
  private readonly open = new Map<string, IntendedOrder>();
  private readonly recorded: AcknowledgedOrder[] = [];

  pending(): readonly IntendedOrder[] {
    return [...this.open.values()];
  }

  intend(order: IntendedOrder): Promise<void> {
    this.open.set(order.key, order);
    return Promise.resolve();
  }

  acknowledge(order: AcknowledgedOrder): Promise<void> {
    this.open.delete(order.key);
    this.recorded.push(order);
    return Promise.resolve();
  }

  giveUp(key: string): Promise<void> {
    this.open.delete(key);
    return Promise.resolve();
  }

  acknowledged(): readonly AcknowledgedOrder[] {
    return this.recorded;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
