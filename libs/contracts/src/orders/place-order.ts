import { IntegerProperty, MessageProperty } from '../validation/property.js';

import { OrderContent } from './order-content.js';
import { CostProperty } from './order-cost.js';
import { TimeProperty } from './order-time.js';
import {
  acceptedFields,
  type ComputedField,
  type ComputedFields,
  computedOf,
  includedFields,
  type IncludeQuery,
} from './order-view.js';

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

/** A placed order as the public API returns it: with only the computed fields that the query requests. */
export function publicPlacedView(placed: Placed, query: IncludeQuery): OrderPlacedView {
  return placedView(placed, includedFields(query));
}

/** A placed order with only the fields that the caller's `Log-Version` supports. The services send all fields. */
export function internalPlacedView(placed: Placed, logVersionHeader: string | undefined): OrderPlacedView {
  return placedView(placed, acceptedFields(logVersionHeader));
}

function placedView(placed: Placed, fields: readonly ComputedField[]): OrderPlacedView {
  // This does not compile if `OrderPlacedView` lacks a computed field of `OrderView`.
  const computed: Pick<OrderPlacedView, ComputedField> = computedOf(placed, fields);
  return { order_number: placed.orderNumber, ...computed };
}

/** The response to `POST /orders` on the public port. */
export class OrderPlacedAnswer {
  @MessageProperty(OrderPlacedView)
  data!: OrderPlacedView;
}
