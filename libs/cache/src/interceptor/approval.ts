import type { CacheKey } from '../core/cache-key.js';
import { heldUnder, type Approval, type Entry } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';

/** A request waits no longer for the pipeline of another, because that may in turn be waiting for it. */
const approvalMsMax = 1_000;

/** Resolves with whether the request that loaded the entry lets others use it. */
export async function isApproved(runtime: CacheRuntime, key: CacheKey, { approval }: Entry<unknown>): Promise<boolean> {
  if (approval === undefined) return true;
  if (approval.isGiven === undefined)
    await new Promise<void>((resolve) =>
      approval.waiting.push(resolve, runtime.scheduler.after(approvalMsMax, resolve)),
    );
  // The entry may have been stored after its request had ended.
  if (approval.isGiven === false) decide(runtime, key, approval, false);
  return approval.isGiven === true;
}

/** Tells the waiting requests whether they may use the entry, and removes it if they may not. */
export function decide({ state }: CacheRuntime, key: CacheKey, approval: Approval, isGiven: boolean): void {
  approval.isGiven = isGiven;
  for (const wake of approval.waiting.splice(0)) wake();
  if (!isGiven && heldUnder(state, key)?.approval === approval) remove(state, key);
}
