export { type CorrectionOutcome, CorrectToys } from './corrections/correct-toys.js';
export { TakeDebits, type TakenDebits } from './debits/take-debits.js';
export { ImportToys, type ToyImportOutcome } from './import/import-toys.js';
export { CatalogEpoch } from './opening/catalog-epoch.js';
export { CatalogLeadership, hasStandbysToken } from './opening/catalog-leadership.js';
export { CatalogOpening } from './opening/catalog-opening.js';
export { type InitialStock, InitialStockError, initialStockToken } from './opening/initial-stock.js';
export { LoggedLeases } from './opening/logged-leases.js';
export { type GivenSettings, givenSettingsToken, StoredSettings } from './opening/stored-settings.js';
export { PriceGate } from './prices/price-gate.js';
export { ReadStock } from './products/read-stock.js';
export { Restock } from './restock/restock.js';
export { type OpenedSession, type TakenSales, TakeSales } from './sales/take-sales.js';
export type { ProductFigures } from './stock/product-stock.js';
export type {
  Correction,
  Delivery,
  ImportOutcome,
  InitialProduct,
  StockCommand,
  StockResult,
} from './stock/stock-command.js';
export { StockStateMachine } from './stock/stock-state-machine.js';
