import { setTimeout as sleep } from 'node:timers/promises';
import type { AcknowledgedOrder } from './acknowledged-orders.js';
import type { StoreSnapshot } from './store-snapshot.js';
import { judgeStore, type VerifyReport } from './verify-report.js';

export interface VerifyOptions {
  /** The orders that were acknowledged to clients. Each must exist exactly as acknowledged. */
  readonly acknowledged?: readonly AcknowledgedOrder[];
  /** How long to wait for orders in progress to finish and for all replicas to catch up, in ms. Default 30000. */
  readonly restWaitMs?: number;
  /** Whether dead and paused replicas may go unchecked. By default, each such replica is reported as a violation. */
  readonly allowUnchecked?: boolean;
}

export const idleWaitMsDefault = 30_000;
const pollMs = 100;

/**
 * Waits up to `restWaitMs` for the store to become idle, then checks every invariant. A store that stays busy is
 * reported as a violation.
 */
export async function verifyStore(
  readSnapshot: () => Promise<StoreSnapshot>,
  options: VerifyOptions = {},
): Promise<VerifyReport> {
  const deadline = performance.now() + (options.restWaitMs ?? idleWaitMsDefault);
  let snapshot = await readSnapshot();
  // A process that has lost its files never catches up, so waiting cannot help.
  while (snapshot.kind === 'at-work' && snapshot.lostFiles === undefined && performance.now() < deadline) {
    await sleep(pollMs);
    snapshot = await readSnapshot();
  }
  return judgeStore(snapshot, options.acknowledged, options);
}
