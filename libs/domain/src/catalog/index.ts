export { type CorrectionOutcome, CorrectToys } from './corrections/correct-toys.js';
export { type DebitRequest, TakeDebits, type TakenDebits } from './debits/take-debits.js';
export { type ImportOutcome, ImportToys } from './import/import-toys.js';
export type { ImportPlan, Repricing } from './stock/plan-import.js';
export { CatalogEpoch } from './opening/catalog-epoch.js';
export { CatalogLeadership, hasStandBysToken } from './opening/catalog-leadership.js';
export { CatalogOpening } from './opening/catalog-opening.js';
export { type InitialStock, InitialStockError, initialStockToken } from './opening/initial-stock.js';
export { LoggedLeases } from './opening/logged-leases.js';
export {
  type CatalogStarting,
  type ProductRead,
  ReadStock,
  type StockListRead,
  type StockRead,
} from './products/read-stock.js';
export { Restock, type RestockRound } from './restock/restock.js';
export { type OpenedSession, type TakenSales, TakeSales } from './sales/take-sales.js';
export { StockInvariantError } from './stock/invariant.js';
export type { ProductFigures } from './stock/product-stock.js';
export type {
  Correction,
  DebitReply,
  DebitCommand,
  ImportCommand,
  InitialProduct,
  LeaseCommand,
  LoadCommand,
  OpenSale,
  RecordedOutcome,
  RestockCommand,
  SalesCommand,
  StockCommand,
  StockDebit,
  StockEntry,
  StockResult,
  SessionCommand,
} from './stock/stock-command.js';
export { StockLedger, type StockSnapshot } from './stock/stock-ledger.js';
export { StockStateMachine } from './stock/stock-state-machine.js';
