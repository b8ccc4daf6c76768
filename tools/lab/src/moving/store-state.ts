import type { StockStateMachine } from '@toystore/domain/catalog';
import type { OrderStateMachine } from '@toystore/domain/order';
import { salesViolations } from '../verification/orders-are-sales.js';
import { checkProduct, stockViolations } from '../verification/stock-conservation.js';

/** The state of a whole store in this process's memory. */
export interface StoreState {
  readonly orders: OrderStateMachine;
  readonly stock: StockStateMachine;
}

/** Runs the checks of `verify` that need no running store. Returns the first violation, or undefined if all hold. */
export function firstViolation({
  orders: { ledger: orders },
  stock: { ledger: stock },
}: StoreState): string | undefined {
  if (orders.recomputeHash() !== orders.hash) return 'The orders do not match their hash.';
  const products = [...stock.list(), ...stock.listRemoved().map((product) => ({ ...product, removed: true }))];
  const soldByProduct = [...orders.soldByProduct()];
  const audit = { replica: 'orders', orders: orders.orderCount, soldDigest: orders.soldDigest, soldByProduct };
  const [violation] = [
    ...stockViolations(products.map(checkProduct)),
    ...salesViolations(
      { products, soldDebits: stock.soldDebits, soldDigest: stock.soldDigest },
      { audit, orders: soldByProduct },
    ),
  ];
  return violation && `${violation.subject}: ${violation.detail}`;
}
