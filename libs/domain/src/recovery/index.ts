export { reconcile, type Reconciliation, type StockAdjustment } from './reconcile.js';
