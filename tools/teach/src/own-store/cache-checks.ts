import { setTimeout as sleep } from 'node:timers/promises';
import { Failed, NotChecked, type Trial } from './trial.js';

/** How long each attempt waits for a hit. One miss proves nothing: the machine may be busy, or a lease may have ended. */
const patiencesMs = [250, 500, 1000, 2000];
/** The time that a resumed catalog has to renew leases. */
const resumeMs = 20;

export async function cache(trial: Trial): Promise<string> {
  const [name] = trial.file.items;
  await trial.until(`No repeated read of ${name} succeeded without the catalog`, async () => {
    await trial.stockOf(name);
    return isHit(trial, name, 1000);
  });
  return `${name} was read while the catalog was paused.`;
}

/** After any sequence of reads, an LRU cache of size N contains the last N different items. */
export async function lruEviction(trial: Trial): Promise<string> {
  const { items } = trial.file;
  const { hits: size, missing } = await cachedAfter(trial, items, items.length);
  if (missing === undefined)
    throw new NotChecked(`All ${size} items fit into the cache. List more, or make it smaller.`);
  if (size === 0) throw new Failed(`${missing} was read last, but is not in the cache.`);
  if (size === 1) throw new NotChecked('The cache holds one item, so it has no choice of what to evict.');
  for (let shift = 0; shift < Math.min(items.length, 6); shift++) {
    const all = [...items.slice(shift), ...items.slice(0, shift)];
    const [evicted, oldest] = [all[0], all.at(-size)] as [string, string];
    // A cache that counts reads would keep the first item, and a FIFO cache would evict the oldest after its hit.
    for (const reads of [
      [...all, oldest, evicted],
      [evicted, evicted, evicted, ...all],
    ]) {
      const { missing: lost } = await cachedAfter(trial, reads, size);
      if (lost !== undefined)
        throw new Failed(`The cache holds ${size} items, but evicted ${lost}, one of the last ${size} that were read.`);
    }
  }
  return `The cache holds the ${size} items that were read most recently.`;
}

/** Makes the reads, and probes up to `count` items, the latest first, until one misses. Returns the best attempt. */
async function cachedAfter(
  trial: Trial,
  reads: readonly string[],
  count: number,
): Promise<{ hits: number; missing: string | undefined }> {
  const latest = [...new Set(reads.toReversed())].slice(0, count);
  let best = 0;
  for (const patienceMs of patiencesMs) {
    // The previous pause may have ended a lease, without which nothing is cached.
    await cache(trial);
    trial.events.clear();
    trial.log('The cache still contains items from earlier reads, which are not shown.');
    for (const name of reads) await trial.stockOf(name);
    let hits = 0;
    while (hits < count && (await isHit(trial, latest[hits] as string, patienceMs))) hits++;
    best = Math.max(best, hits);
    if (best === count) break;
  }
  return { hits: best, missing: latest[best] };
}

async function isHit(trial: Trial, name: string, patienceMs: number): Promise<boolean> {
  const { read, result } = await trial.whileCatalogIsPaused(async () => {
    const read = trial.read(name);
    return { read, result: await Promise.race([read, sleep(patienceMs, undefined, { ref: false })]) };
  });
  trial.log(`${name} was a ${result?.kind === 'product' ? 'hit' : 'miss'}.`);
  // A miss fills the cache, which must not happen during the next reads.
  await Promise.all([read, sleep(resumeMs)]);
  return result?.kind === 'product';
}
