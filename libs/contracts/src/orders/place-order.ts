import { IntegerProperty, MessageProperty } from '../validation/property.js';

import { OrderContent } from './order-content.js';
import { CostProperty } from './order-cost.js';
import { TimeProperty } from './order-time.js';
import { type ComputedField, type ComputedFields, computedOf } from './order-view.js';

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

  @TimeProperty()
  time?: string;
}

interface Placed extends ComputedFields {
  readonly orderNumber: number;
}

/** The body of the response to a placed order. */
export function placedView(placed: Placed): OrderPlacedView {
  // This does not compile if `OrderPlacedView` lacks a computed field of `OrderView`.
  const computed: Pick<OrderPlacedView, ComputedField> = computedOf(placed);
  return { order_number: placed.orderNumber, ...computed };
}

/** The response to `POST /orders` on the public port. */
export class OrderPlacedAnswer {
  @MessageProperty(OrderPlacedView)
  data!: OrderPlacedView;
}
