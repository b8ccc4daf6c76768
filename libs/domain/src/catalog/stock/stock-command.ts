import type { KeyedOrder, ProductDetails, RepricedToy, SaleResult, ShopSettings, StockItem } from '@toystore/contracts';
import type { VersionCommand } from '../../upgrade/log-version.js';

/**
 * The commands of the catalog's log. Later releases read the same entries, so kinds and fields may be added, but never
 * renamed or given a different meaning. A release that does not know a kind stops at that entry and leaves the log
 * unchanged.
 */
export type StockCommand =
  | LoadCommand
  | DebitCommand
  | SessionCommand
  | SalesCommand
  | RestockCommand
  | LeaseCommand
  | ImportCommand
  | CorrectCommand
  | DeliverCommand
  | VersionCommand
  | SettingsCommand;

/**
 * Loads the initial stock. Only the first such command has an effect: after it, the log is the source of truth, not the
 * stock file.
 */
export interface LoadCommand {
  readonly kind: 'load';
  readonly products: readonly InitialProduct[];
}

export type InitialProduct = Readonly<StockItem>;

/**
 * A batch of stock decrements (debits) from the order service's leader in `term`. That leader will never again send a
 * debit whose id is at or below `settledThrough`.
 */
export interface DebitCommand {
  readonly kind: 'debit';
  readonly term: number;
  readonly settledThrough: number;
  readonly debits: readonly StockDebit[];
}

export interface StockDebit {
  readonly intent: number;
  readonly name: string;
  readonly quantity: number;
}

/**
 * Opens the session in which the order leader of `term` sends its orders, and closes all earlier sessions. The entry's
 * log index is the session number.
 */
export interface SessionCommand {
  readonly kind: 'till';
  readonly term: number;
}

/** Sells stock to orders that are not yet in the order log. The sales are numbered consecutively from `first`. */
export interface SalesCommand {
  readonly kind: 'sales';
  readonly term: number;
  readonly till: number;
  readonly first: number;
  /** The order service's log contains every sale up to this sequence number. */
  readonly recordedThrough: number;
  readonly orders: readonly KeyedOrder[];
}

/** An order that the catalog has processed, with its outcome. The order log may not contain it yet. */
export interface OpenSale extends KeyedOrder {
  readonly outcome: RecordedOutcome;
  /** Price × quantity at the time of sale. Absent if nothing was sold, or if restored from an older snapshot format. */
  readonly costCents?: number;
}

/** Restocks each of these products to `level`, if it is out of stock when the command is applied. */
export interface RestockCommand {
  readonly kind: 'restock';
  readonly names: readonly string[];
  readonly level: number;
}

/**
 * Adds new toys and updates prices from a list. Existing stock and products that are not in the list are unchanged. It
 * brings back every removed product that it contains, so the leader leaves out those that must stay removed.
 */
export interface ImportCommand {
  readonly kind: 'import';
  readonly products: readonly InitialProduct[];
  /**
   * The maximum number of products after the import. If it would be exceeded, nothing is imported. The log entry
   * carries the limit, because a later release may change it.
   */
  readonly productsMax: number;
  /** The optional fields for which the list has a column. Existing products keep their other fields. */
  readonly fields?: readonly (keyof ProductDetails)[] | undefined;
}

export interface UpdatedToy {
  readonly name: string;
  /** All optional fields of the product after the import. */
  readonly details: ProductDetails;
}

/** The changes that importing a toy list would make to the existing products. */
export interface ImportPlan {
  readonly added: readonly InitialProduct[];
  readonly repriced: readonly RepricedToy[];
  /** The existing products whose optional fields change. Absent if there are none. */
  readonly updated?: readonly UpdatedToy[];
  /** The number of existing products that are in the list with their current values. */
  readonly unchanged: number;
  /** The number of existing products that are not in the list. They remain in the catalog. */
  readonly unlisted: number;
}

/** An operator's manual change to one product. If a `set` omits the quantity or the price, that value is unchanged. */
export type Correction =
  | { readonly action: 'set'; readonly name: string; readonly quantity?: number; readonly priceCents?: number }
  | { readonly action: 'remove'; readonly name: string };

/**
 * Logs an operator's manual change to a product. Setting the stock twice would undo the sales in between, so this
 * command is always proposed with an idempotency key. It requires the log format version `logVersionWithCorrections`.
 */
export interface CorrectCommand {
  readonly kind: 'correct';
  readonly correction: Correction;
  /** The limit on the number of removed products. The log entry carries it, because a later release may change it. */
  readonly removedMax: number;
}

/** Adds units to a product's stock, or removes them if `units` is negative. It may also set the price. */
export interface Delivery {
  readonly action: 'add';
  readonly name: string;
  readonly units: number;
  readonly priceCents?: number;
}

/** Logs a delivery, with an idempotency key. It requires the log format version `logVersionWithDeliveries`. */
export interface DeliverCommand {
  readonly kind: 'deliver';
  readonly delivery: Delivery;
  /** The highest stock after the delivery. The log entry carries it, because a later release may change it. */
  readonly quantityMax: number;
}

export type CorrectionVerdict =
  | {
      readonly kind: 'corrected';
      readonly before: InitialProduct;
      /** The product after the correction. Absent if the correction removed it. */
      readonly after?: InitialProduct;
      /** True if no manual correction of any product has taken effect before. For a delivery, only deliveries count. */
      readonly first: boolean;
    }
  /** Nothing changed, because a delivery would take the `stock` below 0 or above its limit. */
  | { readonly kind: 'out_of_range'; readonly stock: number }
  /** Nothing changed: the product never existed, was removed earlier, or the limit on removed products is reached. */
  | { readonly kind: 'unknown' | 'removed' | 'too_many_removed' };

/**
 * Records an upper bound on the duration of all cache leases from now on. The next catalog process waits this long
 * before it acknowledges a sale.
 */
export interface LeaseCommand {
  readonly kind: 'lease';
  readonly longestMs: number;
}

/**
 * Stores shop settings, and keeps those that it omits. It shares the kind of a `VersionCommand`, because stored logs
 * contain it in this form.
 */
export interface SettingsCommand {
  readonly kind: 'version';
  readonly settings: ShopSettings;
}

export type RecordedOutcome = 'sold' | 'insufficient_stock' | 'unknown_product';

export interface DebitReply {
  readonly intent: number;
  /**
   * `settled` means that this request did not decrement the stock, and that no earlier outcome can be returned. The
   * debit's id is either too old or was already used for a different product or quantity.
   */
  readonly outcome: RecordedOutcome | 'settled';
  readonly costCents: number;
}

export type StockResult =
  | { readonly kind: 'loaded'; readonly first: boolean }
  | { readonly kind: 'debited'; readonly answers: readonly DebitReply[] }
  /** Opened a session (`till`) for selling. `open` has the sales that the order log may lack, numbered from `first`. */
  | { readonly kind: 'till'; readonly till: number; readonly first: number; readonly open: readonly OpenSale[] }
  /** A batch of sales was processed. `results` repeats `outcomes`, and adds the cost of each sale. */
  | { readonly kind: 'sold'; readonly outcomes: readonly RecordedOutcome[]; readonly results: readonly SaleResult[] }
  /** Nothing was sold: a later `SessionCommand` has superseded the sender, or the sale numbers are out of sequence. */
  | { readonly kind: 'closed' }
  /** Nothing was executed, because the catalog has seen a newer leader of the order service, whose term is `term`. */
  | { readonly kind: 'fenced'; readonly term: number }
  | { readonly kind: 'restocked'; readonly names: readonly string[] }
  | { readonly kind: 'imported'; readonly plan: ImportPlan }
  /** The import would result in `count` products, which exceeds the limit. Nothing was imported. */
  | { readonly kind: 'too_many'; readonly count: number }
  /**
   * The log stores this result under the idempotency key. `correction` lets the caller detect a key that is reused for
   * a different correction.
   */
  | { readonly kind: 'correction'; readonly correction: Correction | Delivery; readonly verdict: CorrectionVerdict }
  | { readonly kind: 'lease-recorded' }
  | { readonly kind: 'version-recorded' };

export type ImportOutcome = Extract<StockResult, { kind: 'imported' | 'too_many' }>;

/** The fields of a committed log entry that the stock ledger needs to apply it. */
export interface StockEntry {
  readonly index: number;
  /** The term of the catalog that proposed the entry. */
  readonly term?: number;
  readonly command: StockCommand;
}
