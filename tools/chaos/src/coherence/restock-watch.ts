import { setTimeout as sleep } from 'node:timers/promises';
import { publicRoutes, UndiciTransport } from '@toystore/contracts';
import type { FrontendAddress } from '../shopping/frontend-address.js';
import { parseVersion } from '../verdict/catalog-version.js';
import type { StockBound } from '../verdict/stock-bound.js';
import type { ChangeClock } from './change-clock.js';
import { RestockEvidence, type SeenList } from './restock-evidence.js';

export interface RestockWatchOptions {
  readonly frontends: readonly FrontendAddress[];
  readonly products: readonly string[];
  readonly bound: StockBound;
  readonly changeClock: ChangeClock;
  readonly stop: AbortSignal;
}

const pollEveryMs = 40;
const deadlineMs = 500;

/**
 * Polls the product list, which frontends never cache, at each frontend in turn until it is stopped. Reports
 * acknowledged restocks to the `StockBound` checker, and resolves to their number.
 */
export async function watchRestocks(options: RestockWatchOptions): Promise<number> {
  const { frontends, bound, changeClock, stop } = options;
  const evidence = new RestockEvidence(bound);
  await using opened = new AsyncDisposableStack();
  const transports = frontends.map(({ url }) =>
    opened.use(new UndiciTransport({ baseUrl: url, receiver: 'store', connections: 1 })),
  );
  let restocks = 0;

  for (let poll = 0; !stop.aborted; poll += 1) {
    const list = await fetchProductList(transports[poll % transports.length] as UndiciTransport, options);
    for (const { name, known } of list === undefined ? [] : evidence.note(list)) {
      bound.restocked(name, known);
      changeClock.noteChange(name, performance.now());
      restocks += 1;
    }
    await sleep(pollEveryMs);
  }

  return restocks;
}

/** Returns undefined if the request fails, as it does while the frontend or the catalog has a fault. */
async function fetchProductList(
  transport: UndiciTransport,
  { bound, products }: RestockWatchOptions,
): Promise<SeenList | undefined> {
  const knownBefore = new Map(products.map((name) => [name, bound.known(name)]));
  const response = await transport
    .request({ method: 'GET', path: publicRoutes.products, deadlineMs })
    .catch(() => undefined);
  if (response?.status !== 200) return undefined;
  const { etag } = response.headers;
  const version = parseVersion(typeof etag === 'string' ? etag : undefined);
  if (version === undefined)
    throw new TypeError(`A list of products has no version: its entity tag is ${String(etag)}.`);
  const { data } = JSON.parse(response.body.toString('utf8')) as { data: { name: string; quantity: number }[] };
  const positions = new Map<string, number>();
  for (const { name, quantity } of data) {
    const known = knownBefore.get(name);
    const position = known && bound.locate(name, quantity, known);
    if (position !== undefined) positions.set(name, position);
  }
  return { version, positions };
}
