import { Injectable } from '@nestjs/common';
import { InjectReplicatedLog, type ReplicatedLog } from '@quorumkit/leader';
import {
  type OrderNumber,
  type OrderPlaced,
  type OrderRequest,
  type OrdersPage,
  type OrderView,
  unreachable,
  writeRefusal,
} from '@toystore/contracts';
import { FindOrder, Leadership, PlaceOrder } from '@toystore/domain/order';
import { ProblemError } from '@toystore/service';

/** Places and finds orders on this replica. Every method reports a rejection by throwing a `ProblemError`. */
@Injectable()
export class OrdersService {
  private isStarting = (): boolean => false;

  constructor(
    private readonly placeOrder: PlaceOrder,
    private readonly findOrder: FindOrder,
    private readonly leadership: Leadership,
    @InjectReplicatedLog('orders') private readonly log: ReplicatedLog,
  ) {}

  /** While `isStarting` returns true, this replica responds to orders like a leader that does not serve yet. */
  rejectOrdersWhile(isStarting: () => boolean): void {
    this.isStarting = isStarting;
  }

  /** Resolves when the order is committed. Only the leader accepts orders. */
  async place(order: OrderRequest, deadlineMs: number): Promise<OrderPlaced> {
    if (this.isStarting()) throw ProblemError.of(writeRefusal(this.leadership.notLeader()));
    const result = await this.placeOrder.place({ deadline: performance.now() + deadlineMs, ...order });
    if (result.kind !== 'placed') throw ProblemError.of(writeRefusal(result));
    return result;
  }

  /**
   * Looks an order up by its number. Only the leader can guarantee that every acknowledged order is found, so followers
   * reject the request.
   */
  async find(number: OrderNumber, deadlineMs: number | undefined): Promise<OrderView> {
    const deadline = deadlineMs === undefined ? undefined : performance.now() + deadlineMs;
    const result = await this.findOrder.byNumber(number, { deadline });
    switch (result.kind) {
      case 'order':
        return result.order;
      case 'absent':
        throw new ProblemError('order-not-found', `There is no order ${number}.`);
      case 'not_leader':
      case 'unavailable':
        throw ProblemError.of(writeRefusal(result));
      default:
        return unreachable(result);
    }
  }

  /** The orders with a number greater than `after` that this replica has applied, whatever its role. */
  page(after: number, limit: number): OrdersPage {
    const { orders, more } = this.findOrder.after(after, limit);
    const { commitIndex, appliedIndex } = this.log;
    return { orders: [...orders], commitIndex, appliedIndex, more };
  }
}
