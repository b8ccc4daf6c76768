import type { ShopSettings } from '@toystore/contracts';
import type { DebitRecord } from './legacy/debit-memory.js';
import type { ProductFigures } from './product-stock.js';
import type { OpenCosts, SessionContents } from './sales-sessions.js';

/** The stored form of `StockLedger`. */
export interface StockSnapshot {
  /**
   * The snapshot format. Version 2 adds the sales that may not be in the order log yet (`SalesSessions`). Version 3
   * adds operators' manual corrections, and is written only after the first correction.
   */
  readonly version: 1 | 2 | 3;
  readonly sequence: number;
  readonly loaded: boolean;
  readonly term: number;
  readonly settledThrough: number;
  /** The number of orders that were sold, by debits or in sales sessions. */
  readonly soldDebits: number;
  readonly soldDigest: string;
  readonly products: readonly ProductFigures[];
  readonly debits: readonly DebitRecord[];
  /** The longest lease duration that a cache may have been granted. Absent until one is recorded in the log. */
  readonly longestLeaseMs?: number;
  /** The sales session. Absent until the first one is opened. */
  readonly till?: SessionContents;
  /** The costs of the sales that may not be in the order log yet. Absent in snapshots from before release 0.2.0. */
  readonly openCosts?: OpenCosts;
  /** The stock counters of removed products. Present if and only if `version` is 3. */
  readonly removed?: readonly ProductFigures[];
  readonly hasDeliveries?: true;
  /** The shop settings, and the catalog's term in which they were stored. Absent in snapshots of 0.10.0 or earlier. */
  readonly settings?: { readonly term: number; readonly values: ShopSettings };
}

/** The log store verifies the checksums of snapshots, so it is sufficient to check the version. */
export function isStockSnapshot(stored: unknown): stored is StockSnapshot {
  return (
    typeof stored === 'object' &&
    stored !== null &&
    'version' in stored &&
    (stored.version === 1 || stored.version === 2 || stored.version === 3)
  );
}
