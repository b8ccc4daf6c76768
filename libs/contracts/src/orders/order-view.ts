import { FlagProperty, IntegerProperty, ListProperty, MessageProperty } from '../validation/property.js';

import { contentOf, OrderContent } from './order-content.js';
import { CostProperty } from './order-cost.js';
import { TimeProperty } from './order-time.js';

/** The maximum number of orders in one page of `GET /orders?after=N`. */
export const ordersPerPageMax = 1000;

/** A placed order. The internal `GET /orders/:number` returns it without a `data` wrapper. */
export class OrderView extends OrderContent {
  @IntegerProperty({ example: 0 })
  number!: number;

  @CostProperty()
  cost?: number;

  @TimeProperty()
  time?: string;
}

/** A field that the store computes: each one that `OrderView` declares itself, except the number. */
export type ComputedField = Exclude<keyof OrderView, keyof OrderContent | 'number'>;

/** The computed fields of an order. Any of them may be missing, because a stored order may predate the field. */
export type ComputedFields = { readonly [Field in ComputedField]?: OrderView[Field] | undefined };

/** What each computed field is, in the order of responses and of the columns of `orders.csv`. Add a new one at the end. */
const descriptions: Readonly<Record<ComputedField, string>> = {
  cost: 'the cost of the order',
  time: 'the time of the order',
};

export const computedFields = Object.keys(descriptions) as readonly ComputedField[];

/** Copies the computed fields that an order has. */
export function computedOf(order: ComputedFields): Pick<OrderView, ComputedField> {
  const found: Partial<Record<ComputedField, unknown>> = {};
  for (const field of computedFields) if (order[field] !== undefined) found[field] = order[field];
  return found as Pick<OrderView, ComputedField>;
}

/** The order as the public lookup returns it. Anyone can count order numbers, so it has no note. */
export function publicOrderView(order: OrderView): OrderView {
  const { note: _note, ...content } = contentOf(order);
  return { number: order.number, ...content, ...computedOf(order) };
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
