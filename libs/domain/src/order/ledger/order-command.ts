import type { KeyedOrder } from '@toystore/contracts';
import type { VersionCommand } from '../../upgrade/log-version.js';

/**
 * The commands of the replicated order log. Later releases read the same entries, so fields may be added but never
 * renamed.
 */
export type OrderCommand = SalesCommand | VersionCommand | IntentCommand | OutcomesCommand;

/**
 * An order that was logged before the catalog was asked to deduct its stock. Only earlier releases write this command.
 * The index of its log entry (the intent id) identifies the deduction at the catalog.
 */
export interface IntentCommand extends KeyedOrder {
  readonly kind: 'intent';
}

/** The outcomes that the catalog returned for one batch of orders that were logged as `IntentCommand`s. */
export interface OutcomesCommand {
  readonly kind: 'outcomes';
  readonly outcomes: readonly IntentOutcome[];
  /**
   * The version of the catalog's data after these outcomes, as `<epoch>;<sequence>`: the term in which the catalog
   * began to serve, and an index in its log. It is absent in entries from earlier releases.
   */
  readonly version?: string | undefined;
}

export interface IntentOutcome {
  readonly intent: number;
  readonly result: DebitOutcome;
}

/**
 * Records orders that the catalog has already processed. The catalog numbered these sales consecutively from `first`.
 */
export interface SalesCommand {
  readonly kind: 'sales';
  readonly first: number;
  readonly sales: readonly RecordedSale[];
  /** The catalog's version after these sales. */
  readonly version?: string | undefined;
}

export interface RecordedSale extends KeyedOrder {
  readonly outcome: DebitOutcome;
  /** Price × quantity at the time of sale. Earlier releases ignore this field, so it needs no new log format. */
  readonly costCents?: number;
}

export type RejectionReason = 'insufficient_stock' | 'unknown_product';

export type DebitOutcome = 'sold' | RejectionReason;

/** The final outcome of an order. Only the first outcome that is applied for an order counts. */
export type Settlement =
  | {
      readonly kind: 'placed';
      readonly number: number;
      /** The catalog's version after the sale. */ readonly version?: string | undefined;
    }
  | { readonly kind: 'refused'; readonly reason: RejectionReason };

/** The result of applying a command, which is returned to the replica that proposed it. */
export type OrderCommandResult =
  | { readonly kind: 'opened'; readonly intent: number }
  /** An identical order with this idempotency key is pending under the id `intent`. The caller waits for it. */
  | { readonly kind: 'joined'; readonly intent: number }
  | { readonly kind: 'finished'; readonly settlement: Settlement }
  /** The key was already used for a different order. */
  | { readonly kind: 'conflict' }
  | { readonly kind: 'settled'; readonly count: number };

/**
 * The part of a committed entry that the ledger depends on. `time` is the log time in ms since the Unix epoch, which
 * never decreases.
 */
export interface OrderEntry {
  readonly index: number;
  readonly time: number;
  readonly command: OrderCommand;
}
