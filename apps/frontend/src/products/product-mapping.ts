import { detailsOf, type ProductView, type StockItem, toDecimal } from '@toystore/contracts';

export function productView(item: StockItem): ProductView {
  const { name, priceCents, quantity } = item;
  return { name, price: toDecimal(priceCents), quantity, ...detailsOf(item) };
}
