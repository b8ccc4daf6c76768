import { FlagProperty, IntegerProperty, ListProperty, MessageProperty, OneOfProperty } from '../validation/property.js';

import { type FieldList, fieldLists } from './field-list.js';
import { acceptsCosts } from './log-version.js';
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

/** The computed fields of an order. Any of them may be missing, because earlier releases did not record it. */
export type ComputedFields = { readonly [Field in ComputedField]?: OrderView[Field] | undefined };

/** What each computed field is, in the order of responses and of the columns of `orders.csv`. Add a new one at the end. */
const descriptions: Readonly<Record<ComputedField, string>> = {
  cost: 'the cost of the order',
  time: 'the time of the order',
};

export const computedFields = Object.keys(descriptions) as readonly ComputedField[];

/** Copies those of the computed `fields` that an order has. */
export function computedOf(
  order: ComputedFields,
  fields: readonly ComputedField[] = computedFields,
): Pick<OrderView, ComputedField> {
  const found: Partial<Record<ComputedField, unknown>> = {};
  for (const field of fields) if (order[field] !== undefined) found[field] = order[field];
  return found as Pick<OrderView, ComputedField>;
}

/** The query of `POST /orders` and `GET /orders/:number` on the public port. */
export class IncludeQuery {
  @OneOfProperty(fieldLists(computedFields), {
    optional: true,
    description: computedFields.map((field) => `\`${field}\` adds ${descriptions[field]} to the response`).join('; '),
  })
  readonly include?: FieldList<ComputedField>;
}

/** The computed fields of a public response: those that the query requests. */
export function includedFields({ include }: IncludeQuery): readonly ComputedField[] {
  const requested = include?.split(',') ?? [];
  return computedFields.filter((field) => requested.includes(field));
}

/** The computed fields of an internal response. A caller that accepts costs ignores any field that it does not know. */
export function acceptedFields(logVersionHeader: string | undefined): readonly ComputedField[] {
  return acceptsCosts(logVersionHeader) ? computedFields : [];
}

/** The order as the public API returns it: with only the computed fields that the query requests. */
export function publicOrderView(order: OrderView, query: IncludeQuery): OrderView {
  return { number: order.number, ...contentOf(order), ...computedOf(order, includedFields(query)) };
}

/** The order with only the fields that the caller's `Log-Version` supports. The services send all fields. */
export function internalOrderView(order: OrderView, logVersionHeader: string | undefined): OrderView {
  const content = contentOf(order, { version: Number(logVersionHeader ?? 0) });
  return { number: order.number, ...content, ...computedOf(order, acceptedFields(logVersionHeader)) };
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
