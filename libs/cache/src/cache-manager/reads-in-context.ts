import { AsyncLocalStorage } from 'node:async_hooks';

import type { CacheKey } from '../core/cache-key.js';
import type { AwaitedSets, Read } from '../serving/awaited-sets.js';

/** An async context remembers at least this many of its latest reads, and at most twice as many. */
const readsMax = 10_000;

export interface ReadInContext {
  /** Identifies the cache that was read, because all caches share one async context. */
  readonly of: AwaitedSets;
  readonly read: Read;
  /**
   * `refresh` is a cache hit in cache-manager's `wrap`, which reloads a value in the background if it is about to
   * expire. `removal` means that this async context has deleted the key, so its earlier reads of the key are ignored.
   */
  readonly kind: 'miss' | 'refresh' | 'removal';
  /**
   * `rejected` means that a `set` followed this read, and its value was too old to store. `settled` means that the read
   * no longer affects later calls of `set`.
   */
  state: 'open' | 'rejected' | 'settled';
}

interface Link {
  readonly entry: ReadInContext;
  readonly earlier: Link | undefined;
  readonly depth: number;
}

/**
 * The reads of the current async context. cache-manager does not indicate to a store which `get` a `set` belongs to,
 * but both run in the same async context. All caches share one `AsyncLocalStorage`, because before Node.js 24 each one
 * slows down every promise in the process.
 */
const context = new AsyncLocalStorage<Link>();

/** Adds the read to the current async context, which makes it visible to all code that continues from there. */
export function rememberRead(read: Omit<ReadInContext, 'state'>): void {
  const latest = context.getStore();
  const earlier = latest?.depth === 2 * readsMax ? shortened(latest) : latest;
  context.enterWith(linked(earlier, { ...read, state: 'open' }));
}

/** The latest read of the key in this context, if a `set` may still follow it. */
export function latestRead(of: AwaitedSets, key: CacheKey): ReadInContext | undefined {
  let link = context.getStore();
  while (link !== undefined && (link.entry.read.key !== key || link.entry.of !== of)) link = link.earlier;
  return link?.entry.kind === 'removal' || link?.entry.state === 'settled' ? undefined : link?.entry;
}

function linked(earlier: Link | undefined, entry: ReadInContext): Link {
  return { entry, earlier, depth: (earlier?.depth ?? 0) + 1 };
}

function shortened(latest: Link): Link | undefined {
  const retained: ReadInContext[] = [];
  for (let link: Link | undefined = latest; link !== undefined && retained.length < readsMax; link = link.earlier)
    retained.push(link.entry);
  return retained.reduceRight<Link | undefined>(linked, undefined);
}
