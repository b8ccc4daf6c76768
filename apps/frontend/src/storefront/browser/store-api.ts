import type { OrderPlacedAnswer, OrderView, ProblemDetails, productsPerPage, ProductView } from '@toystore/contracts';
import type { Purchase, PurchaseResult } from './purchase.js';

/** The number of toys in a full page of `GET /products`. */
export const toysPerPage: typeof productsPerPage = 1_000;

export type ShelfResult =
  | { readonly kind: 'products'; readonly products: readonly ProductView[]; readonly hasMore: boolean }
  | { readonly kind: 'unreachable' };
export type LookupResult =
  | { readonly kind: 'found'; readonly order: OrderView }
  | { readonly kind: 'absent' }
  | { readonly kind: 'unreachable' };

/** This timeout exceeds the store's own deadline for an order, so that the page nearly always receives a response. */
const orderTimeoutMs = 15_000;
const readTimeoutMs = 5_000;

/** Identifies this tab in the store's request log. */
const sessionId = `web-${randomKey().slice(0, 12)}`;

export function randomKey(): string {
  // crypto.randomUUID is not used, because browsers provide it only on HTTPS and localhost.
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export async function fetchShelf(pages: number): Promise<ShelfResult> {
  const products: ProductView[] = [];
  for (let page = 1; ; page++) {
    const response = await send(`products?page=${page}`, { cache: 'no-cache' }, readTimeoutMs);
    const body = response?.status === 200 ? await jsonOf<{ data: ProductView[] }>(response) : undefined;
    if (!response || !body) return { kind: 'unreachable' };
    products.push(...body.data);
    const hasMore = response.headers.get('link')?.includes('rel="next"') ?? false;
    if (!hasMore || page === pages) return { kind: 'products', products, hasMore };
  }
}

export async function fetchStoreTag(): Promise<string | undefined> {
  const response = await send('storefront/tag', {}, readTimeoutMs);
  return response?.status === 200 ? (await jsonOf<{ tag: string }>(response))?.tag : undefined;
}

export async function findOrder(number: string): Promise<LookupResult> {
  const response = await send(`orders/${encodeURIComponent(number)}?include=cost,time`, {}, orderTimeoutMs);
  // A proxy may respond with a 404 of its own while the store is down.
  if (response?.status === 404 && (await jsonOf<Partial<ProblemDetails>>(response))?.type?.endsWith('order-not-found'))
    return { kind: 'absent' };
  if (response?.status !== 200) return { kind: 'unreachable' };
  const body = await jsonOf<{ data: OrderView }>(response);
  return body ? { kind: 'found', order: body.data } : { kind: 'unreachable' };
}

export async function placeOrder({ key, ...order }: Purchase): Promise<PurchaseResult> {
  const response = await send(
    'orders?include=cost,time',
    {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key },
      body: JSON.stringify(order),
    },
    orderTimeoutMs,
  );
  if (!response) return { kind: 'unknown' };
  if (response.status === 200) {
    const body = await jsonOf<OrderPlacedAnswer>(response);
    if (!body) return { kind: 'unknown' };
    return { kind: 'placed', orderNumber: body.data.order_number, cost: body.data.cost, time: body.data.time };
  }
  const problem = await jsonOf<ProblemDetails>(response);
  const type = problem?.type ?? '';
  if (response.status === 503 || response.status === 429) {
    const why = response.status === 429 ? 'overloaded' : type.endsWith('no-leader') ? 'no_leader' : 'unavailable';
    return { kind: 'not_placed', why, retryAfterMs: retryAfterMs(response) };
  }
  if (response.status >= 500) return { kind: 'unknown' };
  return {
    kind: 'refused',
    reason: type.endsWith('insufficient-stock')
      ? 'insufficient_stock'
      : response.status === 404
        ? 'unknown_product'
        : type.endsWith('validation-failed')
          ? 'invalid'
          : 'other',
    detail: problem?.detail ?? `status ${response.status}`,
  };
}

/**
 * Sends a request. Returns undefined if no response arrived, in which case the request may or may not have been
 * handled.
 *
 * @param path relative to the page's URL, because a proxy may serve the shop under a path prefix
 */
async function send(path: string, init: RequestInit, timeoutMs: number): Promise<Response | undefined> {
  const headers = { ...(init.headers as Record<string, string> | undefined), 'session-id': sessionId };
  return fetch(path, { ...init, headers, signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
}

async function jsonOf<T>(response: Response): Promise<T | undefined> {
  return (response.json() as Promise<T>).catch(() => undefined);
}

function retryAfterMs(response: Response): number {
  const seconds = Number(response.headers.get('retry-after'));
  return Number.isFinite(seconds) && seconds > 0 ? Math.min(seconds, 30) * 1000 : 1000;
}
