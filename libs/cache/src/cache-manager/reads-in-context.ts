import type { CacheKey } from '../core/cache-key.js';
import { callerContext, type CallerContext } from '../serving/callers.js';

/** An async context remembers at least this many of its latest reads, and at most twice as many. */
const readsMax = 10_000;

/** A call of cache-manager after which the caller may load a value and pass it to `set`. */
export interface Read {
  /** Identifies the cache that was read, because all caches share one async context. */
  readonly of: object;
  readonly key: CacheKey;
  /**
   * `refresh` is a hit in cache-manager's `wrap`, which reloads a value in the background if it is about to expire.
   * `removal` is a `del` after a miss, so that the caller's next value is newer than that miss.
   */
  readonly kind: 'miss' | 'refresh' | 'removal';
  readonly startedMs: number;
  /** The time of the read in `KeyHistory`. It is -1 if a write could go unnoticed, as it can without a lease. */
  readonly readAt: number;
  /**
   * `rejected` means that a `set` followed this read, and its value was too old to store. `settled` means that the read
   * no longer affects later calls of `set`.
   */
  state: 'open' | 'rejected' | 'settled';
}

interface Link extends CallerContext {
  readonly read: Read;
  readonly earlier: Link | undefined;
  readonly depth: number;
}

/**
 * Adds the read to the current async context, which makes it visible to all code that continues from there.
 * cache-manager does not indicate to a store which `get` a `set` belongs to, but both usually run in one context.
 */
export function rememberRead(read: Read): void {
  const latest = latestLink();
  callerContext.enterWith(linked(latest?.depth === 2 * readsMax ? shortened(latest) : latest, read));
}

/** The latest read of the key in this context, if a `set` may still follow it. */
export function latestRead(of: object, key: CacheKey): Read | undefined {
  const [latest] = readsInContext(of, key);
  return latest?.state === 'settled' ? undefined : latest;
}

/** Yields this context's reads of the key, starting with the latest. */
export function* readsInContext(of: object, key: CacheKey): Generator<Read, void> {
  for (let link = latestLink(); link !== undefined; link = link.earlier)
    if (link.read.key === key && link.read.of === of) yield link.read;
}

function latestLink(): Link | undefined {
  const context = callerContext.getStore();
  return context !== undefined && 'read' in context ? (context as Link) : undefined;
}

function linked(earlier: Link | undefined, read: Read): Link {
  return { caller: callerContext.getStore()?.caller, read, earlier, depth: (earlier?.depth ?? 0) + 1 };
}

function shortened(latest: Link): Link | undefined {
  const retained: Read[] = [];
  for (let link: Link | undefined = latest; link !== undefined && retained.length < readsMax; link = link.earlier)
    retained.push(link.read);
  return retained.reduceRight<Link | undefined>(linked, undefined);
}
