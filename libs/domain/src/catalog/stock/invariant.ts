/**
 * An invariant of the stock is violated. The process must exit, because continuing could sell stock that does not
 * exist.
 */
export class StockInvariantError extends Error {
  override readonly name = 'StockInvariantError';
}

export function invariant(condition: boolean, why: string): asserts condition {
  if (!condition) throw new StockInvariantError(why);
}
