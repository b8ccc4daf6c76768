import { FlagProperty, IntegerProperty, ListProperty, MessageProperty } from '../validation/property.js';

import { acceptsCosts } from './log-version.js';
import { contentOf, OrderContent } from './order-content.js';
import { CostProperty, type OrderQuery } from './order-cost.js';

/** The maximum number of orders in one page of `GET /orders?after=N`. */
export const ordersPerPageMax = 1000;

/** A placed order. The internal `GET /orders/:number` returns it without a `data` wrapper. */
export class OrderView extends OrderContent {
  @IntegerProperty({ example: 0 })
  number!: number;

  @CostProperty()
  cost?: number;
}

/** The order as the public API returns it: with its cost only if the query requests it. */
export function publicOrderView(order: OrderView, { include }: OrderQuery): OrderView {
  const { number, cost } = order;
  return { number, ...contentOf(order), ...(include === 'cost' && cost !== undefined && { cost }) };
}

/** The order as a replica returns it: with only the fields that the caller's release (`Log-Version`) supports. */
export function internalOrderView(order: OrderView, logVersionHeader: string | undefined): OrderView {
  const { number, cost } = order;
  const content = contentOf(order, { version: Number(logVersionHeader ?? 0) });
  return { number, ...content, ...(acceptsCosts(logVersionHeader) && cost !== undefined && { cost }) };
}

/** The response to `GET /orders/:number` on the public port. */
export class OrderAnswer {
  @MessageProperty(OrderView)
  data!: OrderView;
}

/**
 * The response to the internal `GET /orders?after=N`: the orders with a number greater than N, in ascending order. It
 * is a readable view of what a replica receives when it catches up.
 */
export class OrdersPage {
  @ListProperty(OrderView, { countMax: ordersPerPageMax })
  orders!: OrderView[];

  @IntegerProperty({ description: 'last log index known to be committed' })
  commitIndex!: number;

  @IntegerProperty({ description: 'last log index that these orders include' })
  appliedIndex!: number;

  @FlagProperty({ description: 'whether more orders follow this page' })
  more!: boolean;
}
