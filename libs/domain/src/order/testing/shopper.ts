import type { OrderRequest, PlaceOrderResult } from '@toystore/contracts';
import { until } from '@toystore/harness';
import type { ScriptedGroup, ScriptedReplica } from './scripted-group.js';

/** The timeout of `untilGone`. It is long, so that broken code reaches it but a slow machine does not. */
const waitTimeoutMs = 30_000;

/** The responses after which a shopper does not retry. */
export type FinalResult = Extract<
  PlaceOrderResult,
  { kind: 'placed' | 'unknown_product' | 'insufficient_stock' | 'key_reused' }
>;

/**
 * Sends the order to the current leader, and retries under the same key until the response is final, as the frontend
 * does for its shoppers. A leader that crashes during a request never responds, so the order is then sent to the next
 * leader.
 */
export async function shop(group: ScriptedGroup, order: OrderRequest): Promise<FinalResult> {
  for (let attempts = 0; attempts < 500; attempts++) {
    const target = group.leader;
    if (target === undefined) {
      await soon();
      continue;
    }
    const result = await Promise.race([target.place(order), untilGone(group, target)]);
    switch (result.kind) {
      case 'placed':
      case 'unknown_product':
      case 'insufficient_stock':
      case 'key_reused':
        return result;
      default:
        await soon();
    }
  }
  throw new Error(`The order of ${order.key} got no final response in 500 attempts.`);
}

export function untilSessionIsOpen({ service }: ScriptedReplica): Promise<void> {
  return until('the session is open', () => service.leadership.sales?.isOpen === true);
}

async function untilGone(group: ScriptedGroup, target: ScriptedReplica): Promise<{ kind: 'gone' }> {
  const giveUpAt = performance.now() + waitTimeoutMs;
  while (group.leader === target && target.isAlive) {
    // Give up on a leader that never responds. Polling forever would hide the bug and outlive the test.
    if (performance.now() > giveUpAt)
      throw new Error(`${target.id} is the leader and has not responded for ${waitTimeoutMs} ms.`);
    await soon();
  }
  // A deposed leader can still get a valid outcome from the log, so give it a moment to respond.
  await soon();
  return { kind: 'gone' };
}

export function soon(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 1));
}
