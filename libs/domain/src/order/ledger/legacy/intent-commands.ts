import type { KeyedOrder } from '@toystore/contracts';
import type { DebitOutcome, Verdict } from '../settlement.js';

/**
 * An order that was logged before the catalog was asked to deduct its stock. Only logs of release 0.1.0 contain this
 * command. The index of its log entry (the intent id) identifies the deduction at the catalog.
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
   * began to serve, and an index in its log. A stored entry may lack it.
   */
  readonly version?: string | undefined;
}

export interface IntentOutcome {
  readonly intent: number;
  readonly result: DebitOutcome;
}

/** The result of applying an `IntentCommand`. */
export type IntentResult =
  | { readonly kind: 'opened'; readonly intent: number }
  /** An identical order with this idempotency key is pending under the id `intent`. The caller waits for it. */
  | { readonly kind: 'joined'; readonly intent: number }
  | { readonly kind: 'finished'; readonly settlement: Verdict }
  /** The key was already used for a different order. */
  | { readonly kind: 'conflict' };
