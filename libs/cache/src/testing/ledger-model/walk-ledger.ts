import { Prng } from '../prng.js';
import { LedgerModelCheck, LedgerViolation } from './ledger-model-check.js';
import type { Witness } from './witness.js';

const stepsOfWalk = 400;

/**
 * Runs one random sequence of steps against `SubscriberLedger`. Returns the violated guarantee and the step at which it
 * was violated, or undefined if all guarantees held.
 */
export function walkLedger(
  seed: number,
  witness?: Witness,
): { readonly promise: string; readonly detail: string } | undefined {
  const check = new LedgerModelCheck(new Prng(seed), witness);
  let step = 0;
  try {
    for (step = 1; step <= stepsOfWalk; step += 1) check.step();
    check.finish();
    return undefined;
  } catch (error) {
    if (!(error instanceof LedgerViolation)) throw error;
    return { promise: error.promise, detail: `seed ${seed}, step ${step}: ${error.message}` };
  }
}
