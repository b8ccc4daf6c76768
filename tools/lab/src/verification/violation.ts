/** The invariants that `verify` checks. */
export type Invariant =
  /** All orders in progress finished, the running replicas caught up, and every running process responded. */
  | 'at-rest'
  /** Every replica could be queried. */
  | 'all-checked'
  /** No running process has lost the files of its log. */
  | 'data-on-disk'
  /** initial + restocked + adjusted − sold = current ≥ 0 for every product. */
  | 'stock-conservation'
  /** While no order is in progress, the placed orders are exactly the sales that the catalog has recorded. */
  | 'orders-are-sales'
  /** Order numbers are 0, 1, 2, … without gaps. */
  | 'dense-numbers'
  /** All order replicas have the same orders and applied state, and all catalog replicas the same stock figures. */
  | 'replicas-agree'
  /** Every acknowledged order exists exactly once, with the number and content that was acknowledged. */
  | 'acknowledged-orders';

/** One violated invariant. `subject` is the product, replica or file in which it was found. */
export interface Violation {
  readonly invariant: Invariant;
  readonly subject: string;
  readonly detail: string;
}

/** Whether the finding only says that the check could not finish. It then proves nothing against the store. */
export function isUnfinished({ invariant }: Violation): boolean {
  return invariant === 'at-rest' || invariant === 'all-checked';
}
