import { catalogRoutes, type TransportCall } from '@toystore/contracts';

/** Whether a call deducts stock. Every order waits for such a call, so these calls use a persistent stream. */
export function isSale({ method, path }: Pick<TransportCall, 'method' | 'path'>): boolean {
  return method === 'POST' && (path === catalogRoutes.sales || path === catalogRoutes.debits);
}
