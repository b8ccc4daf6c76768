import type { KeyedOrder } from '@toystore/contracts';
import type { VersionCommand } from '../../upgrade/log-version.js';
import type { IntentCommand, IntentResult, OutcomesCommand } from './legacy/intent-commands.js';
import type { DebitOutcome, Settlement, Verdict } from './settlement.js';

export type { DebitOutcome, RejectionReason, Settlement, Verdict } from './settlement.js';

/**
 * The commands of the replicated order log. Later releases read the same entries, so fields may be added but never
 * renamed.
 */
export type OrderCommand = SalesCommand | VersionCommand | IntentCommand | OutcomesCommand;

/**
 * Records orders that the catalog has already processed. The catalog numbered these sales consecutively from `first`.
 */
export interface SalesCommand {
  readonly kind: 'sales';
  readonly first: number;
  readonly sales: readonly RecordedSale[];
  /** The catalog's version after these sales. */
  readonly version?: string | undefined;
  /**
   * The time on the leader's wall clock, in ms since the Unix epoch. Log time is not a date, because it skips downtime.
   * Entries from before release 0.9.0 lack this field.
   */
  readonly recordedAt?: number;
}

export interface RecordedSale extends KeyedOrder {
  readonly outcome: DebitOutcome;
  /** Price × quantity at the time of sale. Entries from before release 0.2.0 lack this field. */
  readonly costCents?: number;
}

/** The result of applying a command, which is returned to the replica that proposed it. */
export type OrderCommandResult = { readonly kind: 'settled'; readonly count: number } | IntentResult;

/** An order that received its outcome in the applied entry. */
export interface SettledOrder {
  /** The id under which the order's sale enters the digest of sales. */
  readonly digestId: number;
  readonly key: string;
  readonly fingerprint: string;
  readonly settlement: Settlement;
}

export interface Applied {
  readonly result: OrderCommandResult;
  readonly settled: readonly SettledOrder[];
}

/** What an entry says about all the orders that it settles. */
export interface SettlementFacts {
  /** The entry's log time. */
  readonly time: number;
  /** The catalog's version after these orders. */
  readonly version: string | undefined;
  readonly recordedAt?: number | undefined;
}

export type KeyLookup =
  | { readonly kind: 'unknown' }
  /** Release 0.1.0 has logged the order as an intent, which has no outcome yet. */
  | { readonly kind: 'open'; readonly intent: number }
  | { readonly kind: 'finished'; readonly settlement: Verdict }
  | { readonly kind: 'conflict' };

/**
 * The part of a committed entry that the ledger depends on. `time` is the log time in ms since the Unix epoch, which
 * never decreases.
 */
export interface OrderEntry {
  readonly index: number;
  readonly time: number;
  readonly command: OrderCommand;
}
