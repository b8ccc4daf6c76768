import { DeadlineExceededError, GroupStoppedError, NotLeaderError, type ReplicatedLog } from '@quorumkit/leader';
import { type OrderNumber, type OrderResult, ordersPerPageMax } from '@toystore/contracts';
import type { OrderStateMachine } from '../ledger/order-state-machine.js';
import type { PlacedOrder } from '../ledger/placed-orders.js';
import type { Leadership } from '../batching/leadership.js';

/** A page of consecutive orders, and whether more orders follow it. */
export interface OrderRun {
  readonly orders: readonly PlacedOrder[];
  readonly more: boolean;
}

export class FindOrder {
  constructor(
    private readonly machine: OrderStateMachine,
    private readonly log: ReplicatedLog,
    private readonly leadership: Leadership,
  ) {}

  /**
   * Looks up an order by its number on the leader. A placed order never changes, so an order that is found is returned
   * immediately. A "not found" result must be confirmed with a quorum. Otherwise a leader that was deposed without
   * noticing could deny an order that its successor has acknowledged.
   */
  async byNumber(number: OrderNumber, { deadline }: { deadline?: number | undefined } = {}): Promise<OrderResult> {
    if (!this.leadership.isServing) return this.leadership.notLeader();
    const { ledger } = this.machine;
    try {
      const order =
        ledger.findOrder(number) ??
        (await this.log.read(() => ledger.findOrder(number), {
          consistency: 'linearizable',
          ...(deadline === undefined ? {} : { deadline }),
        }));
      return order === undefined ? { kind: 'absent' } : { kind: 'order', order };
    } catch (error) {
      if (error instanceof NotLeaderError || error instanceof GroupStoppedError) return this.leadership.notLeader();
      if (error instanceof DeadlineExceededError)
        return { kind: 'unavailable', detail: 'Leadership could not be confirmed in time.', retryAfterMs: 1_000 };
      throw error;
    }
  }

  /**
   * Returns the orders with numbers greater than `number`, in ascending order. It reads this replica's applied state,
   * whether or not the replica is the leader.
   */
  after(number: number, limit: number): OrderRun {
    const { ledger } = this.machine;
    const orders = ledger.ordersFrom(number + 1, Math.min(limit, ordersPerPageMax));
    return { orders, more: number + 1 + orders.length < ledger.orderCount };
  }
}
