import { detailsOf, type ProductDetails, productFields, type StockItem } from '@toystore/contracts';
import { invariant } from './invariant.js';
import type { InitialProduct } from './stock-command.js';

/** One product's price and stock counters. `initial`, `restocked`, `sold`, `current` and `adjusted` count units. */
export interface ProductFigures {
  readonly name: string;
  readonly priceCents: number;
  readonly initial: number;
  readonly restocked: number;
  readonly sold: number;
  readonly current: number;
  /** The log index of the last entry that changed `current`. */
  readonly changedAt: number;
  /** Net units added by stock corrections. Absent until the first, so that stored state digests stay valid. */
  readonly adjusted?: number;
  /** The optional fields. Absent if the product has none, so that stored state digests stay valid. */
  readonly details?: ProductDetails;
}

export function stockOf(item: InitialProduct, index: number): ProductFigures {
  const { name, quantity, priceCents } = item;
  const counters = { initial: quantity, restocked: 0, sold: 0, current: quantity, changedAt: index };
  return checked(withDetails({ name, priceCents, ...counters }, item));
}

/** The product as the catalog serves it, without its counters. */
export function itemOf({ name, current, priceCents, details }: ProductFigures): StockItem {
  return { name, quantity: current, priceCents, ...details };
}

/** Replaces the product's optional fields with those of `source`. */
export function withDetails(
  { details: _replaced, ...figures }: ProductFigures,
  source: ProductDetails,
): ProductFigures {
  const details = detailsOf(source);
  return details === undefined ? figures : { ...figures, details };
}

/**
 * Returns the product after the sale, or undefined if the stock is insufficient. An order is never partially filled.
 */
export function sell(product: ProductFigures, quantity: number, index: number): ProductFigures | undefined {
  invariant(Number.isSafeInteger(quantity) && quantity > 0, `a sale of ${quantity} units of ${product.name}`);
  if (quantity > product.current) return undefined;
  return checked({ ...product, sold: product.sold + quantity, current: product.current - quantity, changedAt: index });
}

/** Returns the product restocked to `level`, or undefined if it is not out of stock or `level` is not positive. */
export function restock(product: ProductFigures, level: number, index: number): ProductFigures | undefined {
  if (product.current > 0 || level <= 0) return undefined;
  const added = level - product.current;
  return checked({ ...product, restocked: product.restocked + added, current: level, changedAt: index });
}

/** Changes the price. Earlier sales keep the price at which they were made. */
export function reprice(product: ProductFigures, priceCents: number): ProductFigures {
  return { ...product, priceCents };
}

/** Sets the stock, and records the difference as an adjustment. */
export function adjust(product: ProductFigures, quantity: number, index: number): ProductFigures {
  if (quantity === product.current) return product;
  const adjusted = (product.adjusted ?? 0) + quantity - product.current;
  return checked({ ...product, adjusted, current: quantity, changedAt: index });
}

/**
 * Restores a removed product that is imported again. It keeps its earlier figures, because its earlier orders still
 * exist.
 */
export function reinstate(removed: ProductFigures, item: InitialProduct, index: number): ProductFigures {
  const { quantity, priceCents } = item;
  const counters = { initial: removed.initial + quantity, current: quantity, changedAt: index };
  return checked(withDetails({ ...removed, priceCents, ...counters }, item));
}

/**
 * Asserts that stock is conserved: the current stock equals the units added minus the units sold, and is not negative.
 */
export function checked(product: ProductFigures): ProductFigures {
  const { name, initial, restocked, adjusted = 0, sold, current } = product;
  invariant(
    initial + restocked + adjusted - sold === current && current >= 0,
    `stock of ${name} is not conserved: ${initial} initial + ${restocked} restocked + ${adjusted} adjusted - ${sold} sold != ${current}`,
  );
  return product;
}

/** A snapshot states only the highest log version that it needs, so a delivery hides the version of a fork's field. */
export function rejectUnknownFields(products: readonly ProductFigures[]): void {
  const known: readonly string[] = productFields();
  const unknown = products.flatMap(({ details = {} }) => Object.keys(details)).find((field) => !known.includes(field));
  if (unknown !== undefined)
    throw new Error(
      `The stored products have the field ${unknown}, which this build lacks. Nothing was changed. Start a build that declares the field.`,
    );
}
