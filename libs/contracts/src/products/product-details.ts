/**
 * The optional fields of a product: everything except its name, price and stock. A field is a string, a number or a
 * boolean. Toy lists, the catalog and the API carry the fields as a whole, so they are listed only in this file.
 */
export class ProductDetails {}

/**
 * The first log format version that supports each field. The catalog stores the fields in this order, so add a new one
 * at the end.
 */
export const productFieldVersions: Readonly<Record<keyof ProductDetails, number>> = {};

/** The names of the optional fields. */
export function productFields(): readonly (keyof ProductDetails)[] {
  return Object.keys(productFieldVersions) as (keyof ProductDetails)[];
}

/** Copies the optional fields that a product has. Returns `undefined` if it has none. */
export function detailsOf(product: ProductDetails): ProductDetails | undefined {
  const fields = productFields().filter((field) => product[field] !== undefined);
  return fields.length === 0 ? undefined : Object.fromEntries(fields.map((field) => [field, product[field]]));
}

/** Returns the log format version that the optional fields of these products require, if they have any. */
export function versionNeededByProducts(products: readonly ProductDetails[]): number | undefined {
  const used = productFields().filter((field) => products.some((product) => product[field] !== undefined));
  return used.length === 0 ? undefined : Math.max(...used.map((field) => productFieldVersions[field]));
}
