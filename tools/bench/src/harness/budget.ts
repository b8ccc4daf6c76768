/** A limit on the ratio of two measurements, as the median over the benchmark rounds. */
export interface Budget {
  readonly kind: 'at least' | 'at most';
  readonly ratio: number;
}

export function isWithin(budget: Budget, ratio: number): boolean {
  return budget.kind === 'at least' ? ratio >= budget.ratio : ratio <= budget.ratio;
}
