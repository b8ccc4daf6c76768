import type { ProductDetails, RepricedToy } from '@toystore/contracts';
import type { ProductFigures } from './product-stock.js';
import type { ImportPlan, InitialProduct, UpdatedToy } from './stock-command.js';

/**
 * Compares a toy list with the existing products. New products are added with their listed quantity, and existing
 * products may get a new price and new values of the optional `fields`.
 *
 * An import never changes the stock of an existing product, because there may have been sales and restocks since the
 * list was written. It never removes a product, because orders for it may be in flight.
 */
export function planImport(
  products: { readonly find: (name: string) => ProductFigures | undefined; readonly count: number },
  list: readonly InitialProduct[],
  fields: readonly (keyof ProductDetails)[] = [],
): ImportPlan {
  const added: InitialProduct[] = [];
  const repriced: RepricedToy[] = [];
  const updated: UpdatedToy[] = [];
  for (const toy of list) {
    const { name, priceCents } = toy;
    const existing = products.find(name);
    if (existing === undefined) {
      added.push(toy);
      continue;
    }
    if (existing.priceCents !== priceCents)
      repriced.push({ name, fromCents: existing.priceCents, toCents: priceCents });
    if (fields.some((field) => existing.details?.[field] !== toy[field])) {
      const listed = Object.fromEntries(fields.map((field) => [field, toy[field]]));
      updated.push({ name, details: { ...existing.details, ...listed } });
    }
  }
  const known = list.length - added.length;
  const unchanged = known - new Set([...repriced, ...updated].map(({ name }) => name)).size;
  return { added, repriced, ...(updated.length > 0 && { updated }), unchanged, unlisted: products.count - known };
}
