import { productNameLengthMax } from '../validation/product-name.js';
import {
  FreeTextProperty,
  HexProperty,
  IntegerProperty,
  ProductNameProperty,
  TextProperty,
} from '../validation/property.js';

export const orderQuantityMax = 100_000;

/** The maximum length of an idempotency key as it is sent: 255 escaped characters and two quotes. */
const keyLengthMax = 512;

/**
 * The optional fields of an order: everything except the product name and the quantity. Every message with an order
 * inherits them, and code that forwards an order passes the whole object, so they are declared only here.
 */
export class OptionalContent {
  @FreeTextProperty({
    lengthMax: 200,
    optional: true,
    description: 'for the owner of the store; a lookup does not return it; line breaks are kept',
    example: 'Gift wrap, please',
  })
  readonly note?: string;
}

/**
 * The first log format version that supports each optional field. Hashes and files use the fields in this order, so add
 * a new one at the end.
 */
const orderFieldVersions: Readonly<Record<keyof OptionalContent, number>> = { note: 3 };

/** The content of an order. */
export class OrderContent extends OptionalContent {
  @ProductNameProperty()
  readonly name!: string;

  @IntegerProperty({ min: 1, max: orderQuantityMax, description: 'number of items to order', example: 3 })
  readonly quantity!: number;
}

/** An order with its idempotency key. Every retry uses the same key, so the order is placed at most once. */
export interface OrderRequest extends OrderContent {
  readonly key: string;
  /** The highest cost that the order accepts. It is not part of the order's content, and is never stored. */
  readonly maxCostCents?: number | undefined;
}

/** An order as the order log and the catalog store it. */
export class KeyedOrder extends OptionalContent implements OrderRequest {
  @TextProperty({
    lengthMin: 1,
    lengthMax: keyLengthMax,
    description: 'the idempotency key, as stored in the order log',
  })
  readonly key!: string;

  @HexProperty({ digits: 16, description: 'hash of the order that was sent with this key' })
  readonly fingerprint!: string;

  /** Any string is allowed, because the log may contain a name that was accepted under a different naming rule. */
  @TextProperty({ lengthMax: 2 * productNameLengthMax, example: 'tux' })
  readonly name!: string;

  @IntegerProperty({ min: 1, max: orderQuantityMax })
  readonly quantity!: number;
}

/** An order's optional fields in their stored order, each with the first log format version that supports it. */
export const optionalFields: readonly { readonly field: keyof OptionalContent; readonly since: number }[] =
  Object.entries(orderFieldVersions).map(([field, since]) => ({ field: field as keyof OptionalContent, since }));

/** Returns the optional fields of an order, or `undefined` if it has none. An empty string counts as absent. */
export function optionalContentOf(order: OptionalContent): OptionalContent | undefined {
  let content: OptionalContent | undefined;
  for (const { field } of optionalFields) {
    if (hasField(order, field)) content = { ...content, [field]: order[field] };
  }
  return content;
}

/** Returns the log format version that the optional fields of an order require, or 0 if it has none. */
export function versionNeededBy(order: OptionalContent): number {
  return optionalFields.findLast(({ field }) => hasField(order, field))?.since ?? 0;
}

function hasField(order: OptionalContent, field: keyof OptionalContent): boolean {
  return order[field] !== undefined && order[field] !== '';
}

/** Copies only the `OrderContent` fields of an object. */
export function contentOf(order: OrderContent): OrderContent {
  // This does not compile if `OrderContent` declares a field that belongs in `OptionalContent`.
  const required: Required<Omit<OrderContent, keyof OptionalContent>> = { name: order.name, quantity: order.quantity };
  return { ...required, ...optionalContentOf(order) };
}

/** Whether two orders have the same content, including their optional fields. */
export function isSameContent(one: OrderContent, other: OrderContent): boolean {
  return JSON.stringify(contentOf(one)) === JSON.stringify(contentOf(other));
}

/** Copies only the `KeyedOrder` fields of an object, in the order in which the logs store them. */
export function keyedOrderOf(order: KeyedOrder): KeyedOrder {
  return { key: order.key, fingerprint: order.fingerprint, ...contentOf(order) };
}
