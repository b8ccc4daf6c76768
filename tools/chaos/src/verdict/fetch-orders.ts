import { setTimeout as sleep } from 'node:timers/promises';
import { type OrderView, StoreClient, UndiciTransport } from '@toystore/contracts';
import type { OrderRecord } from '../shopping/order-record.js';

const deadlineMs = 15_000;
/** A busy machine can respond slowly, and a timeout here would discard the results of a long run. */
const readTimeoutMs = 300_000;
const retryMs = 200;
const connections = 8;

/**
 * Reads the orders back through the public API, as a shopper would. It requests the first `count` order numbers, and
 * continues up to the highest acknowledged number if that is greater.
 */
export async function fetchOrders(
  url: string,
  { records, count }: { readonly records: readonly OrderRecord[]; readonly count: number },
): Promise<OrderView[]> {
  await using transport = new UndiciTransport({ baseUrl: url, receiver: 'store', connections });
  const client = new StoreClient(transport, { sessionId: 'chaos-verdict' });
  const stored: OrderView[] = [];
  const numbers = Array.from({ length: Math.max(count, highestNumber(records) + 1) }, (_, number) => number);
  const workers = Array.from({ length: connections }, async () => {
    for (let number = numbers.pop(); number !== undefined; number = numbers.pop()) {
      const order = await readOrder(client, number);
      if (order !== undefined) stored.push(order);
    }
  });
  await Promise.all(workers);
  return stored;
}

/** Returns undefined only if the store responds that the order does not exist. */
async function readOrder(client: StoreClient, number: number): Promise<OrderView | undefined> {
  const giveUpAt = performance.now() + readTimeoutMs;
  for (;;) {
    try {
      const response = await client.order(number, { deadlineMs });
      if (response.kind === 'order') return response.order;
      if (response.kind === 'absent') return undefined;
      if (performance.now() > giveUpAt) throw new Error(`Order ${number} cannot be read: ${response.detail}`);
    } catch (error) {
      if (performance.now() > giveUpAt) throw error;
    }
    await sleep(retryMs);
  }
}

function highestNumber(records: readonly OrderRecord[]): number {
  return records.reduce(
    (highest, record) => (record.kind === 'acknowledged' ? Math.max(highest, record.number) : highest),
    -1,
  );
}
