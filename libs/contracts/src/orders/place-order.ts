import { IntegerProperty, MessageProperty } from '../validation/property.js';

import { acceptsCosts } from './log-version.js';
import { OrderContent } from './order-content.js';
import { CostProperty, type OrderQuery } from './order-cost.js';

/** The body of `POST /orders` on the public port. */
export class PlaceOrderBody extends OrderContent {}

/** The body of `POST /orders` on an order replica. The idempotency key and the remaining time are sent as headers. */
export class InternalOrderBody extends PlaceOrderBody {}

/** The number of a placed order. The internal `POST /orders` returns it without a `data` wrapper. */
export class OrderPlacedView {
  @IntegerProperty({ description: 'numbers start at 0 and have no gaps', example: 0 })
  order_number!: number;

  @CostProperty()
  cost?: number;
}

interface Placed {
  readonly orderNumber: number;
  readonly cost?: number | undefined;
}

/** A placed order as the public API returns it: with its cost only if the query requests it. */
export function publicPlacedView({ orderNumber, cost }: Placed, { include }: OrderQuery): OrderPlacedView {
  return placedView(orderNumber, include === 'cost' ? cost : undefined);
}

/** Builds the leader's response for a placed order. Omits the cost if the caller's `Log-Version` is too old for it. */
export function internalPlacedView(
  { orderNumber, cost }: Placed,
  logVersionHeader: string | undefined,
): OrderPlacedView {
  return placedView(orderNumber, acceptsCosts(logVersionHeader) ? cost : undefined);
}

function placedView(orderNumber: number, cost: number | undefined): OrderPlacedView {
  return cost === undefined ? { order_number: orderNumber } : { order_number: orderNumber, cost };
}

/** The response to `POST /orders` on the public port. */
export class OrderPlacedAnswer {
  @MessageProperty(OrderPlacedView)
  data!: OrderPlacedView;
}
