import type { Reconciliation, StockAdjustment } from '@toystore/domain/recovery';
import { counted } from '../counted.js';
import type { OfflineExportReport } from '../moving/export-offline.js';

/** Describes what an offline export was made from, what it changed, and what it may lack. */
export function offlineExportLines(report: OfflineExportReport): readonly string[] {
  const { lastOrder, sources, unreadable } = report;
  return [
    `It was read from ${[sources.orders, sources.catalog].filter(Boolean).join(' and ')}.`,
    ...unreadable.map(({ folder, problem }) => `${folder} was skipped: ${problem}.`),
    ...(sources.catalog === null ? [] : reconciliationLines(report)),
    `${lastOrder === null ? 'Orders' : `The last order has number ${lastOrder}. Later orders`} may have been acknowledged by members that are not in this folder, and so may later changes to toys, prices and stock.`,
    'The last orders may include some whose shoppers received no confirmation.',
    ...(report.problems ?? []),
  ];
}

/** Describes what an export has changed to make the orders and the stock consistent. */
export function reconciliationLines(reconciliation: Partial<Reconciliation>): readonly string[] {
  const { ordersRecovered, ordersLost, ordersDeducted, adjustments = [] } = reconciliation;
  return [
    ...(ordersRecovered ? [`Recovered from the catalog: ${counted(ordersRecovered, 'order')}.`] : []),
    ...(ordersLost
      ? [`LOST: ${counted(ordersLost, 'later order')} that the catalog has counted, but no longer stores.`]
      : []),
    ...(ordersDeducted
      ? [`Deducted from the stock: ${counted(ordersDeducted, 'order')} that the catalog lacked.`]
      : []),
    ...adjustments.map(adjustmentLine),
  ];
}

function adjustmentLine({ name, units, reason }: StockAdjustment): string {
  const explanations: Readonly<Record<StockAdjustment['reason'], string>> = {
    'lost-orders': 'for lost orders. These units stay out of stock',
    'lost-restock': 'because more was ordered than the catalog had. Its stock is 0',
    'lost-toy':
      'because the catalog lacks this toy. It is not for sale until you import it with toys import --bring-back',
  };
  return `Adjusted ${JSON.stringify(name)} by ${units > 0 ? '+' : ''}${units} ${explanations[reason]}.`;
}
