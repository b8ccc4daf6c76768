import type { TourResult } from '@toystore/contracts';
import { buyToy, readStock, toyOf, unfinished, until } from './tour-actions.js';
import type { TouredStore } from './toured-store.js';

/** How many toys the step buys before it gives up on an unclear result. */
const salesMax = 3;

/**
 * Sells one cached toy, and checks that no frontend would still serve its stock from before the sale. A hit alone proves
 * nothing, because another reader may already have loaded the new stock.
 */
export async function causeCacheMiss(store: TouredStore): Promise<TourResult> {
  if (!store.hasCache)
    return { ok: true, found: 'This step was skipped. The cache is off, because CACHE_CAPACITY is 0.' };
  await store.traffic.stop();
  const toy = await toyOf(store);
  for (let sales = 0; sales < salesMax; sales += 1) {
    const before = await cacheToy(store, toy);
    const { orderNumber, version: sold } = await buyToy(store, toy);
    const hits = await hitsOf(store, toy);
    const story = `${toy} was a hit. Order ${orderNumber} sold one, and`;
    const stale = hits.find(({ version }) => compareVersions(version, before) <= 0);
    if (stale !== undefined)
      return {
        ok: false,
        found: `${story} ${stale.name} would still serve version ${stale.version}, from before the sale.`,
      };
    const [hit] = hits;
    if (hit === undefined) return { ok: true, found: `${story} the next request would be a miss.` };
    if (sold !== undefined && hits.every(({ version }) => compareVersions(version, sold) >= 0))
      return {
        ok: true,
        found: `${story} another reader has already loaded the new stock: version ${hit.version} has replaced ${before}.`,
      };
    // An entry between the two versions may be correct, because a failover gives an order a later version than its sale.
  }
  throw await unfinished(
    store,
    `The versions do not show whether the cached ${toy} was loaded before or after its sale.`,
  );
}

/** Reads the toy at every frontend until it is in stock and cached, and resolves to its newest cached version. */
async function cacheToy(store: TouredStore, toy: string): Promise<string> {
  let versions: readonly string[] = [];
  await until(store, `${toy} is in stock and in the cache`, async () => {
    const stocks = await Promise.all(store.urls.map((url) => readStock(url, toy)));
    versions = (await hitsOf(store, toy)).map(({ version }) => version);
    return stocks.every((stock) => stock > 0) && versions.length > 0;
  });
  return versions.reduce((one, other) => (compareVersions(one, other) < 0 ? other : one));
}

/** Lists the frontends that would serve the toy from their cache, with the version of their entry. */
async function hitsOf(store: TouredStore, toy: string): Promise<readonly { name: string; version: string }[]> {
  const hits = [];
  for (const frontend of (await store.explain(toy)).frontends) {
    if (frontend.kind === 'silent') throw await unfinished(store, `${frontend.name} did not describe its cache.`);
    const { name, wouldServe, version } = frontend;
    if (wouldServe === 'hit' && version !== null) hits.push({ name, version });
  }
  return hits;
}

/** Compares catalog versions, which a cache writes as `3.41` and an order as `3;41`. Negative if `one` is older. */
function compareVersions(one: string, other: string): number {
  const partsOf = (version: string) => version.split(/[.;]/).map(Number) as [epoch: number, sequence: number];
  const [[epoch, sequence], [otherEpoch, otherSequence]] = [partsOf(one), partsOf(other)];
  return epoch - otherEpoch || sequence - otherSequence;
}
