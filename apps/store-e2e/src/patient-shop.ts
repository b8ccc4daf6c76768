import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionFailedError, DeadlineExceededError, StoreClient } from '@toystore/contracts';
import { metStall } from './stalls.js';

/** The kinds of response after which the same request may be retried. */
export const passing: ReadonlySet<string> = new Set(['unavailable', 'no_leader', 'overloaded', 'outcome_unknown']);
const patienceMs = 60_000;

/** A client that retries a request, with the same key, only if it failed during a stall of the test machine. */
export class PatientShop extends StoreClient {
  override product(...asked: Parameters<StoreClient['product']>): ReturnType<StoreClient['product']> {
    return patiently(() => super.product(...asked));
  }

  override order(...asked: Parameters<StoreClient['order']>): ReturnType<StoreClient['order']> {
    return patiently(() => super.order(...asked));
  }

  override placeOrder(order: Parameters<StoreClient['placeOrder']>[0]): ReturnType<StoreClient['placeOrder']> {
    return patiently(() => super.placeOrder(order));
  }
}

async function patiently<T extends { readonly kind: string }>(ask: () => Promise<T>): Promise<T> {
  for (const deadlineMs = performance.now() + patienceMs; ; await sleep(100)) {
    const sentAtMs = performance.now();
    const isFinal = (): boolean => sentAtMs > deadlineMs || !metStall(sentAtMs);
    try {
      const answer = await ask();
      if (!passing.has(answer.kind) || isFinal()) return answer;
    } catch (error) {
      const isPassing = error instanceof DeadlineExceededError || error instanceof ConnectionFailedError;
      if (!isPassing || isFinal()) throw error;
    }
  }
}
