import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionFailedError, DeadlineExceededError, StoreClient } from '@toystore/contracts';
import { metStall } from './stalls.js';

/** The kinds of response after which the same request may be retried. */
export const retryableKinds: ReadonlySet<string> = new Set([
  'unavailable',
  'no_leader',
  'overloaded',
  'outcome_unknown',
]);
const timeoutMs = 60_000;

/** A client that retries a request, with the same key, only if it failed during a stall of the test machine. */
export class StallTolerantClient extends StoreClient {
  override product(...args: Parameters<StoreClient['product']>): ReturnType<StoreClient['product']> {
    return retryAfterStall(() => super.product(...args));
  }

  override order(...args: Parameters<StoreClient['order']>): ReturnType<StoreClient['order']> {
    return retryAfterStall(() => super.order(...args));
  }

  override placeOrder(order: Parameters<StoreClient['placeOrder']>[0]): ReturnType<StoreClient['placeOrder']> {
    return retryAfterStall(() => super.placeOrder(order));
  }
}

async function retryAfterStall<T extends { readonly kind: string }>(send: () => Promise<T>): Promise<T> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await sleep(100)) {
    const sentAtMs = performance.now();
    const isFinal = (): boolean => sentAtMs > deadlineMs || !metStall(sentAtMs);
    try {
      const result = await send();
      if (!retryableKinds.has(result.kind) || isFinal()) return result;
    } catch (error) {
      const isRetryable = error instanceof DeadlineExceededError || error instanceof ConnectionFailedError;
      if (!isRetryable || isFinal()) throw error;
    }
  }
}
