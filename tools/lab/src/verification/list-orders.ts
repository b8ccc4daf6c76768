import { createHash } from 'node:crypto';
import { ordersAfterPath, OrdersPage, type OrderView, readResult } from '@toystore/contracts';
import type { ServicePeer } from '../observation/service-peers.js';

const deadlineMs = 5_000;

/**
 * The orders of one replica, page by page: all, or those with a number greater than `after`.
 *
 * @param pages the pages that any replica has sent, by the hash of their bytes. Replicas that agree send the same
 *   bytes, which are parsed and stored once. Three copies of ten million orders would exceed the default heap.
 */
export async function listOrders(
  { orders }: ServicePeer,
  after = -1,
  pages: Map<string, OrdersPage> = new Map(),
): Promise<readonly OrderView[]> {
  const all: OrderView[] = [];
  for (;;) {
    const path = ordersAfterPath(all.at(-1)?.number ?? after);
    const result = await orders.get(path, { deadlineMs });
    if (result.kind !== 'response')
      throw new Error(result.kind === 'unavailable' ? result.detail : 'it lists orders only while it is the leader');
    const hash = createHash('sha256').update(result.response.body).digest('base64');
    const page = pages.getOrInsertComputed(hash, () => readResult(OrdersPage, result));
    all.push(...page.orders);
    if (!page.more || page.orders.length === 0) return all;
  }
}
