import { priceCentsMax } from '../money/price.js';
import type { OrderRequest } from '../orders/order-content.js';
import { headerNames } from '../routes.js';

/** The highest unit price in cents that each order of a batch accepts. An order without an entry accepts any price. */
export type MaxPrices = readonly (number | undefined)[];

const maxPrice = /^[0-9]{0,10}$/;

/** Unit prices have at most ten digits, so that those of the largest batch fit into a request's 16 KiB of headers. */
export function maxPricesOf(orders: readonly Pick<OrderRequest, 'quantity' | 'maxCostCents'>[]): MaxPrices {
  if (orders.every(({ maxCostCents }) => maxCostCents === undefined)) return [];
  return orders.map(({ quantity, maxCostCents }) =>
    maxCostCents === undefined ? undefined : Math.min(Math.floor(maxCostCents / quantity), priceCentsMax),
  );
}

/** Writes the `Max-Prices` header of a batch, such as `4699,,2599`. */
export function writeMaxPrices(maxPrices: MaxPrices): Record<string, string> {
  return maxPrices.length === 0 ? {} : { [headerNames.maxPrices]: maxPrices.join(',') };
}

/** Parses an optional `Max-Prices` header. Returns `undefined` unless it has one entry for each order. */
export function parseMaxPrices(header: string | undefined, orderCount: number): MaxPrices | undefined {
  if (header === undefined) return [];
  const entries = header.split(',');
  if (entries.length !== orderCount || !entries.every((entry) => maxPrice.test(entry))) return undefined;
  return entries.map((entry) => (entry === '' ? undefined : Number(entry)));
}
