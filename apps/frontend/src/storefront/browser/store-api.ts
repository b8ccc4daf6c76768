import type {
  OrderPlacedAnswer,
  OrderView,
  ProblemDetails,
  productsPerPage,
  ProductView,
  StoreAnswer,
} from '@toystore/contracts';
import type { Offer, Purchase, PurchaseResult, RejectionReason } from './purchase.js';

/** The number of toys in a full page of `GET /products`. */
export const toysPerPage: typeof productsPerPage = 1_000;

/** A toy with the currency of its price, which is undefined while the store does not report it. */
export type Toy = ProductView & { readonly currency: string | undefined };

export type ShelfResult =
  | {
      readonly kind: 'products';
      readonly products: readonly Toy[];
      readonly currency: string | undefined;
      readonly hasMore: boolean;
    }
  | { readonly kind: 'unreachable' };
export type LookupResult =
  | { readonly kind: 'found'; readonly order: OrderView }
  | { readonly kind: 'absent' }
  | { readonly kind: 'unreachable' };

/** This timeout exceeds the store's own deadline for an order, so that the page nearly always receives a response. */
const orderTimeoutMs = 15_000;
const readTimeoutMs = 5_000;

const rejectionReasons: Readonly<Record<string, RejectionReason>> = {
  'urn:toystore:problem:insufficient-stock': 'insufficient_stock',
  'urn:toystore:problem:unknown-product': 'unknown_product',
  'urn:toystore:problem:price-too-high': 'price_too_high',
  'urn:toystore:problem:validation-failed': 'invalid',
};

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
    if (hasMore && page < pages) continue;
    // The currency is read last, so that a new price never has an old currency.
    const { currency, isUnknown } = await fetchCurrency();
    if (currency === undefined && !isUnknown) return { kind: 'unreachable' };
    return { kind: 'products', products: products.map((product) => ({ ...product, currency })), currency, hasMore };
  }
}

/** Without a currency, `isUnknown` distinguishes a store that cannot know it from a request that failed. */
async function fetchCurrency(): Promise<{ readonly currency: string | undefined; readonly isUnknown: boolean }> {
  const response = await send('store', { cache: 'no-cache' }, readTimeoutMs);
  const body = response?.status === 200 ? await jsonOf<Partial<StoreAnswer>>(response) : undefined;
  return { currency: body?.data?.currency, isUnknown: response?.status === 503 };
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

export async function placeOrder(
  { key, offer, ...order }: Purchase,
  { mayBePlaced }: { readonly mayBePlaced?: boolean } = {},
): Promise<PurchaseResult> {
  // `Max-Cost` has no currency, so the store cannot notice that the shopper saw another one.
  const { currency } = await fetchCurrency();
  if (currency === undefined) return { kind: 'not_placed', why: 'unavailable', retryAfterMs: 1000 };
  // Without a price in this currency, the shopper has agreed to no cost. The store still returns an order that it has
  // already placed, and otherwise responds with its price.
  const maxCost = offer?.currency === currency ? costOf(offer, order.quantity) : '0';
  // Only the card of release 0.10.0, which a rolling upgrade can mix with this file, starts a purchase without a price.
  const limit: Record<string, string> = offer === undefined && mayBePlaced !== true ? {} : { 'max-cost': maxCost };
  const response = await send(
    'orders?include=cost,time',
    {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key, ...limit },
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
  const problem = await jsonOf<ProblemDetails & { readonly price?: number }>(response);
  const type = problem?.type ?? '';
  if (response.status === 503 || response.status === 429) {
    const why = response.status === 429 ? 'overloaded' : type.endsWith('no-leader') ? 'no_leader' : 'unavailable';
    return { kind: 'not_placed', why, retryAfterMs: retryAfterMs(response) };
  }
  if (response.status >= 500) return { kind: 'unknown' };
  return {
    kind: 'refused',
    reason: rejectionReasons[type] ?? 'other',
    detail: problem?.detail ?? `status ${response.status}`,
    offer: problem?.price === undefined ? undefined : { price: problem.price, currency },
  };
}

/** Multiplies in cents, because a product of decimal fractions can be slightly too low. */
function costOf({ price }: Offer, quantity: number): string {
  return ((Math.round(price * 100) * quantity) / 100).toFixed(2);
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
