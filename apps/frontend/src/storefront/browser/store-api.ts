import type { OrderView, ProblemDetails, productsPerPage, ProductView, StoreAnswer } from '@toystore/contracts';
import type { Offer } from './purchase.js';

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
export type OfferResult =
  { readonly kind: 'found'; readonly offer: Offer } | { readonly kind: 'absent' | 'unreachable' };
export type LookupResult =
  | { readonly kind: 'found'; readonly order: OrderView }
  | { readonly kind: 'absent' }
  | { readonly kind: 'unreachable' };

/** This timeout exceeds the store's own deadline for an order, so that the page nearly always receives a response. */
export const orderTimeoutMs = 15_000;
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
    if (hasMore && page < pages) continue;
    // The currency is read last, so that a new price never has an old currency.
    const { currency, isUnknown } = await fetchCurrency();
    if (currency === undefined && !isUnknown) return { kind: 'unreachable' };
    return { kind: 'products', products: products.map((product) => ({ ...product, currency })), currency, hasMore };
  }
}

/** Reads the present price of one toy. */
export async function fetchOffer(name: string): Promise<OfferResult> {
  const response = await send(`products/${encodeURIComponent(name)}`, { cache: 'no-cache' }, readTimeoutMs);
  const body = response && (await jsonOf<Partial<ProblemDetails & { data: ProductView }>>(response));
  if (body?.type?.endsWith('unknown-product')) return { kind: 'absent' };
  const { currency } = await fetchCurrency();
  if (body?.data === undefined || currency === undefined) return { kind: 'unreachable' };
  return { kind: 'found', offer: { price: body.data.price, currency } };
}

/** Without a currency, `isUnknown` distinguishes a store that cannot know it from a request that failed. */
export async function fetchCurrency(): Promise<{ readonly currency: string | undefined; readonly isUnknown: boolean }> {
  const response = await send('store', { cache: 'no-cache' }, readTimeoutMs);
  const body = response?.status === 200 ? await jsonOf<Partial<StoreAnswer>>(response) : undefined;
  return { currency: body?.data?.currency, isUnknown: response?.status === 503 };
}

export async function fetchStoreTag(): Promise<string | undefined> {
  const response = await send('storefront/tag', {}, readTimeoutMs);
  return response?.status === 200 ? (await jsonOf<{ tag: string }>(response))?.tag : undefined;
}

export async function findOrder(number: string): Promise<LookupResult> {
  const response = await send(`orders/${encodeURIComponent(number)}`, {}, orderTimeoutMs);
  // A proxy may respond with a 404 of its own while the store is down.
  if (response?.status === 404 && (await jsonOf<Partial<ProblemDetails>>(response))?.type?.endsWith('order-not-found'))
    return { kind: 'absent' };
  if (response?.status !== 200) return { kind: 'unreachable' };
  const body = await jsonOf<{ data: OrderView }>(response);
  return body ? { kind: 'found', order: body.data } : { kind: 'unreachable' };
}

/**
 * Sends a request. Returns undefined if no response arrived, in which case the request may or may not have been
 * handled.
 *
 * @param path relative to the page's URL, because a proxy may serve the shop under a path prefix
 */
export async function send(path: string, init: RequestInit, timeoutMs: number): Promise<Response | undefined> {
  const headers = { ...(init.headers as Record<string, string> | undefined), 'session-id': sessionId };
  return fetch(path, { ...init, headers, signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
}

export async function jsonOf<T>(response: Response): Promise<T | undefined> {
  return (response.json() as Promise<T>).catch(() => undefined);
}
