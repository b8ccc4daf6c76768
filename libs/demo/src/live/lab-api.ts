import type { ClusterView, ExplanationView, ProductView } from '@toystore/contracts';

/**
 * The timeout of the page's requests. It is longer than the time for which the frontend waits for the members' status.
 */
const timeoutMs = 2_500;
/** The timeout of the page's product requests, which imitate a shopper and so wait longer than status requests. */
const shopperTimeoutMs = 10_000;

/** The outcome of a product request, taken from the response headers. */
export interface ProductProbe {
  readonly status: number;
  readonly cacheStatus: string;
  readonly quantity: number | undefined;
}

/** Resolves to undefined if the frontend does not respond. */
export async function fetchCluster(): Promise<ClusterView | undefined> {
  return dataOf<ClusterView>(await send('lab/cluster'));
}

export async function fetchExplanation(name: string): Promise<ExplanationView | undefined> {
  return dataOf<ExplanationView>(await send(`lab/explain/${encodeURIComponent(name)}`));
}

/** Fetches the names of all toys, bypassing the cache. */
export async function fetchToyNames(): Promise<readonly string[] | undefined> {
  return (await dataOf<ProductView[]>(await send('products')))?.map(({ name }) => name);
}

/** Requests a toy as a shopper would. `no-store` bypasses the browser cache. */
export async function probeProduct(name: string): Promise<ProductProbe | undefined> {
  const response = await send(`products/${encodeURIComponent(name)}`, shopperTimeoutMs);
  if (response === undefined) return undefined;
  return {
    status: response.status,
    cacheStatus: response.headers.get('cache-status') ?? 'not from the cache',
    quantity: (await dataOf<ProductView>(response))?.quantity,
  };
}

/** @param path relative to the page's folder, because a proxy may serve the shop under a path prefix */
async function send(path: string, limitMs = timeoutMs): Promise<Response | undefined> {
  return fetch(path, { cache: 'no-store', signal: AbortSignal.timeout(limitMs) }).catch(() => undefined);
}

async function dataOf<T>(response: Response | undefined): Promise<T | undefined> {
  if (response?.status !== 200) return undefined;
  const body = await (response.json() as Promise<{ data: T }>).catch(() => undefined);
  return body?.data;
}
