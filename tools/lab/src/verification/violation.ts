/** The invariants that `verify` checks. */
export type Invariant =
  /** The store became idle, and every running process responded. */
  | 'at-rest'
  /** Every replica could be queried. */
  | 'all-checked'
  /** initial + restocked + adjusted − sold = current ≥ 0 for every product. */
  | 'stock-conservation'
  /** In an idle store, the placed orders are exactly the sales that the catalog has recorded. */
  | 'orders-are-sales'
  /** Order numbers are 0, 1, 2, … without gaps. */
  | 'dense-numbers'
  /** Every replica has the same orders and the same applied state, and every catalog has the same stock accounts. */
  | 'replicas-agree'
  /** Every acknowledged order exists exactly once, with the number and content that was acknowledged. */
  | 'acknowledged-orders';

/** One violated invariant. `subject` is the product, replica or file in which it was found. */
export interface Violation {
  readonly invariant: Invariant;
  readonly subject: string;
  readonly detail: string;
}
