import type { ProductAudit } from '@toystore/contracts';
import type { Violation } from './violation.js';

export interface ProductVerdict {
  readonly name: string;
  readonly initial: number;
  readonly restocked: number;
  readonly sold: number;
  readonly current: number;
  /** Net units added by `toys set` and `toys remove`. Absent if the stock was never corrected. */
  readonly adjusted?: number;
  /** The toy is no longer in the catalog, and is listed to account for its orders. */
  readonly removed?: boolean;
  readonly ok: boolean;
}

/** Checks that initial + restocked + adjusted − sold = current ≥ 0, and that a removed product has no stock. */
export function checkProduct(product: ProductAudit): ProductVerdict {
  const { name, initial, restocked, sold, current, adjusted, removed } = product;
  return {
    name,
    initial,
    restocked,
    sold,
    current,
    ...(adjusted !== undefined && { adjusted }),
    ...(removed && { removed }),
    ok: expectedStock(product) === current && (removed ? current === 0 : current >= 0),
  };
}

export function stockViolations(verdicts: readonly ProductVerdict[]): readonly Violation[] {
  return verdicts
    .filter(({ ok }) => !ok)
    .map((verdict) => ({ invariant: 'stock-conservation', subject: verdict.name, detail: describe(verdict) }));
}

function expectedStock({ initial, restocked, adjusted = 0, sold }: ProductAudit): number {
  return initial + restocked + adjusted - sold;
}

function describe(verdict: ProductVerdict): string {
  const { initial, restocked, adjusted, sold, current, removed } = verdict;
  if (removed && current !== 0) return `It was removed, but the stock is ${current}.`;
  const adjustment = adjusted === undefined ? '' : ` ${adjusted < 0 ? '−' : '+'} ${Math.abs(adjusted)} adjusted`;
  return `${initial} initial + ${restocked} restocked${adjustment} − ${sold} sold = ${expectedStock(verdict)}, but the stock is ${current}.`;
}
