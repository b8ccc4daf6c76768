import { logVersionMin, logVersionWithCorrections, versionNeededBy } from '@toystore/contracts';
import { checked, type ProductFigures, stockOf } from '../catalog/stock/product-stock.js';
import type { OpenSale, StockCommand, StockResult } from '../catalog/stock/stock-command.js';
import type { StockLedger } from '../catalog/stock/stock-ledger.js';
import type { OrderCommand } from '../order/ledger/order-command.js';
import type { OrderLedger } from '../order/ledger/order-ledger.js';

/** The state that was read from a stopped member. */
export interface RecoveredState<Ledger, Command> {
  readonly ledger: Ledger;
  /** Applies a command as the next log entry, and returns its result. `needs` is the log version that it requires. */
  apply(command: Command, needs?: number): unknown;
}

type Orders = RecoveredState<OrderLedger, OrderCommand>;
type Stock = RecoveredState<StockLedger, StockCommand>;

export interface StockAdjustment {
  readonly name: string;
  /** The units that were added to the toy's `adjusted` figure. They are negative for `lost-orders`. */
  readonly units: number;
  /**
   * - `lost-orders`: the catalog sold these units, but the order log lacks their orders. The stock is unchanged.
   * - `lost-restock`: the orders contain more units than the catalog had. The stock is now 0.
   * - `lost-toy`: the catalog lacks the toy. It now counts as removed.
   */
  readonly reason: 'lost-orders' | 'lost-restock' | 'lost-toy';
}

export interface Reconciliation {
  /** The orders that only the catalog had in full, and that were added to the order log. */
  readonly ordersRecovered: number;
  /** The orders that the catalog has counted, but that neither log contains in full. */
  readonly ordersLost: number;
  /** The orders that the catalog lacked, and that were deducted from the stock. */
  readonly ordersDeducted: number;
  readonly adjustments: readonly StockAdjustment[];
}

/**
 * Makes the states of a stopped order replica and a stopped catalog consistent, although their logs may end at different
 * sales. Afterwards, the catalog's sales are exactly the placed orders.
 *
 * The order log takes precedence, because it contains only sales that the catalog had committed, whereas the catalog's
 * last entries may never have been committed. No order is removed or renumbered, and no stock is increased.
 */
export function reconcile(orders: Orders, stock: Stock): Reconciliation {
  const logged = orders.ledger.orderCount;
  settleIntents(orders, stock);
  recordOpenSales(orders, stock.ledger);
  const surplus = stock.ledger.soldDebits - orders.ledger.orderCount;
  return {
    ordersRecovered: orders.ledger.orderCount - logged,
    ordersLost: Math.max(0, surplus),
    ordersDeducted: Math.max(0, -surplus),
    adjustments: alignStock(stock, orders.ledger),
  };
}

/** Settles the orders that release 0.1.0 logged before their sale, as a new leader would. */
function settleIntents(orders: Orders, stock: Stock): void {
  const debits = orders.ledger.legacy.openIntents().map(({ intent, name, quantity }) => ({ intent, name, quantity }));
  if (debits.length === 0) return;
  // A catalog that is ahead has forgotten these debits. It executes them again, and `alignStock` books the difference.
  stock.ledger.restore({ ...stock.ledger.snapshot(), settledThrough: 0 });
  const debit = { kind: 'debit', term: stock.ledger.term, settledThrough: 0, debits } as const;
  const { answers } = stock.apply(debit) as Extract<StockResult, { kind: 'debited' }>;
  const outcomes = answers.flatMap(({ intent, outcome }) => (outcome === 'settled' ? [] : { intent, result: outcome }));
  orders.apply({ kind: 'outcomes', outcomes });
}

/** Records the sales that the catalog still stores, if they continue the order log. */
function recordOpenSales(orders: Orders, stock: StockLedger): void {
  const { till, openCosts = [] } = stock.snapshot();
  const salesThrough = orders.ledger.salesThrough ?? 0;
  // After a gap, the sales would get other order numbers than their shoppers have received.
  if (till === undefined || till.recordedThrough > salesThrough) return;
  const recordedCount = salesThrough - till.recordedThrough;
  const isLogged = ({ key, fingerprint }: OpenSale): boolean =>
    orders.ledger.lookup(key, fingerprint).kind !== 'unknown';
  // If the logs disagree about a sale, the catalog's entry was never committed, and neither were its later ones.
  if (till.open.some((sale, offset) => isLogged(sale) !== offset < recordedCount)) return;
  const sales = till.open
    .map((sale, offset) => ({ ...sale, ...(openCosts[offset] != null && { costCents: openCosts[offset] }) }))
    .slice(recordedCount);
  if (sales.length === 0) return;
  const needs = Math.max(logVersionMin, ...sales.map((sale) => versionNeededBy(sale)));
  orders.apply({ kind: 'sales', first: salesThrough + 1, sales }, needs);
}

/** Sets the catalog's record of sales to that of the order log, and returns the adjustments that conserve the stock. */
function alignStock(stock: Stock, orders: OrderLedger): readonly StockAdjustment[] {
  const { ledger } = stock;
  const ordered = new Map(orders.soldByProduct().map(({ name, quantity }) => [name, quantity]));
  const known = new Set([...ledger.list(), ...ledger.listRemoved()].map(({ name }) => name));
  const unknown = [...ordered.keys()]
    .filter((name) => !known.has(name))
    .map((name) => stockOf({ name, quantity: 0, priceCents: 0 }, ledger.sequence));
  const adjustments: StockAdjustment[] = [];
  const align = (product: ProductFigures): ProductFigures => {
    const { name, adjusted = 0 } = product;
    const sold = ordered.get(name) ?? 0;
    const current = Math.max(0, product.current - Math.max(0, sold - product.sold));
    const units = current + sold - (product.current + product.sold);
    if (units === 0) return checked({ ...product, sold, current });
    adjustments.push({
      name,
      units,
      reason: units < 0 ? 'lost-orders' : known.has(name) ? 'lost-restock' : 'lost-toy',
    });
    return checked({ ...product, sold, current, adjusted: adjusted + units });
  };
  const products = ledger.list().map(align);
  const removed = [...ledger.listRemoved(), ...unknown].map(align);
  const isAdjusted = adjustments.length > 0;
  if (isAdjusted) stock.apply({ kind: 'version', version: logVersionWithCorrections }, logVersionWithCorrections);

  const snapshot = ledger.snapshot();
  const recordedThrough = orders.salesThrough ?? 0;
  ledger.restore({
    ...snapshot,
    ...(isAdjusted && { version: 3 }),
    // A catalog that was not loaded would add its initial toys on top of the removed ones.
    loaded: snapshot.loaded || isAdjusted,
    soldDebits: orders.orderCount,
    soldDigest: orders.soldDigest,
    products,
    removed,
    till: { till: snapshot.till?.till ?? Math.min(1, recordedThrough), recordedThrough, open: [] },
    openCosts: [],
  });
  return adjustments;
}
