import type { RepricedToy } from '@toystore/contracts';
import type { ProductFigures } from './product-stock.js';
import type { InitialProduct } from './stock-command.js';

/** The changes that importing a toy list would make to the existing products. */
export interface ImportPlan {
  readonly added: readonly InitialProduct[];
  readonly repriced: readonly RepricedToy[];
  /** The number of existing products that are in the list with their current price. */
  readonly unchanged: number;
  /** The number of existing products that are not in the list. They remain in the catalog. */
  readonly unlisted: number;
}

/**
 * Compares a toy list with the existing products. New products are added with their listed quantity, and existing
 * products may get a new price.
 *
 * An import never changes the stock of an existing product, because there may have been sales and restocks since the
 * list was written. It never removes a product, because orders for it may be in flight.
 */
export function planImport(
  products: { readonly find: (name: string) => ProductFigures | undefined; readonly count: number },
  list: readonly InitialProduct[],
): ImportPlan {
  const added: InitialProduct[] = [];
  const repriced: RepricedToy[] = [];
  for (const toy of list) {
    const there = products.find(toy.name);
    if (there === undefined) added.push(toy);
    else if (there.priceCents !== toy.priceCents)
      repriced.push({ name: toy.name, fromCents: there.priceCents, toCents: toy.priceCents });
  }
  const known = list.length - added.length;
  return { added, repriced, unchanged: known - repriced.length, unlisted: products.count - known };
}
