import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type OrderRequest, StoreClient, UndiciTransport } from '@toystore/contracts';
import { randomProduct } from './bench-store.js';

export interface OrderSample {
  readonly startedAtMs: number;
  readonly acknowledgedAtMs: number;
  readonly tries: number;
}

/** Runs `measure` while the shoppers place orders. Each acknowledged order is appended to `samples`. */
export async function whileOrdering<T>(
  url: string,
  shoppers: number,
  measure: (samples: OrderSample[]) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const samples: OrderSample[] = [];
  const load = Array.from({ length: shoppers }, () => orderUntil(url, stop.signal, samples));
  try {
    return await measure(samples);
  } finally {
    stop.abort();
    await Promise.all(load);
  }
}

/** Places orders one by one on a keep-alive connection, each with a new idempotency key, until `stop` is aborted. */
async function orderUntil(url: string, stop: AbortSignal, samples: OrderSample[]): Promise<void> {
  await using transport = new UndiciTransport({ baseUrl: url, receiver: 'store', connections: 1 });
  const store = new StoreClient(transport);
  while (!stop.aborted) {
    const order = { name: randomProduct(), quantity: 1, key: randomUUID() };
    const startedAtMs = performance.now();
    for (let tries = 1; !stop.aborted; tries++) {
      if (await placed(store, order)) {
        samples.push({ startedAtMs, acknowledgedAtMs: performance.now(), tries });
        break;
      }
      await sleep(5);
    }
  }
}

async function placed(store: StoreClient, order: OrderRequest): Promise<boolean> {
  try {
    return (await store.placeOrder({ ...order, deadlineMs: 10_000 })).kind === 'placed';
  } catch {
    // The caller retries the same order, because failures are expected while processes are being killed.
    return false;
  }
}
