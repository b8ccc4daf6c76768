/**
 * An invariant of the ledger is violated. The process must exit, because continuing could break a guarantee to a
 * shopper.
 */
export class LedgerInvariantError extends Error {
  override readonly name = 'LedgerInvariantError';
}

export function invariant(condition: boolean, why: string): asserts condition {
  if (!condition) throw new LedgerInvariantError(why);
}
