import { orderQuantityMax } from '../orders/order-content.js';
import { productNameLengthMax } from '../validation/product-name.js';
import { IntegerProperty, ListProperty, OneOfProperty, TextProperty } from '../validation/property.js';

export const debitsPerBatchMax = 4096;

/**
 * The possible outcomes of a stock decrement (debit). `settled` means that the catalog skipped it, because the order
 * service has reported that it already has the outcomes up to this id (`settledThrough`).
 */
export const debitOutcomes = ['sold', 'insufficient_stock', 'unknown_product', 'settled'] as const;
export type DebitOutcome = (typeof debitOutcomes)[number];

/**
 * One idempotent stock decrement. A log of release 0.1.0 has an entry for each order request from before its stock was
 * taken. `intent` is the index of that log entry, and identifies the decrement permanently.
 */
export class Debit {
  @IntegerProperty({ min: 1 })
  intent!: number;

  /**
   * The product name as stored in the order log. Any string is allowed, because the order may have been accepted under
   * a different naming rule. Such an order must end as `unknown_product`. Rejecting its name would fail the whole batch
   * on every retry.
   */
  @TextProperty({ lengthMax: 2 * productNameLengthMax, example: 'tux' })
  name!: string;

  @IntegerProperty({ min: 1, max: orderQuantityMax })
  quantity!: number;
}

/**
 * The body of `POST /debits`. The catalog persists all debits in one durable write. It responds with 412 if it has
 * already seen a higher term.
 */
export class DebitBatch {
  @IntegerProperty({ description: "the sending leader's term, used as the fencing token" })
  term!: number;

  @IntegerProperty({ description: 'every intent up to this one has an outcome in the order log' })
  settledThrough!: number;

  @ListProperty(Debit, { countMax: debitsPerBatchMax })
  debits!: Debit[];
}

/** The recorded outcome of one stock decrement (debit). Every retry receives the same outcome. */
export class DebitResult {
  @IntegerProperty({ min: 1 })
  intent!: number;

  @OneOfProperty(debitOutcomes)
  outcome!: DebitOutcome;

  @IntegerProperty({ description: 'price × quantity when sold, else 0' })
  costCents!: number;
}

/** The response to a batch of stock decrements (debits): one result for each, in the order of the batch. */
export class DebitResults {
  @ListProperty(DebitResult, { countMax: debitsPerBatchMax })
  results!: DebitResult[];
}
