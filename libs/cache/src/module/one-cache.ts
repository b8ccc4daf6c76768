import type { CacheConfig } from '../serving/cache-options.js';

/**
 * Thrown at startup if an application creates two caches for the same data, because a write would invalidate only one
 * of them. Call `CoherentCacheModule.forRoot` once with `isGlobal: true`, or give each cache its own `name` or
 * `subscriberId`.
 */
export class SecondCacheError extends Error {
  override readonly name = 'SecondCacheError';
  readonly code = 'cache_stands_twice';
  readonly definite = true;

  constructor(
    /** Describes the data for which two caches were registered. It appears in the message. */
    readonly of: string,
  ) {
    super(
      `CoherentCacheModule is registered twice in this application for ${of}, each time with its own options. That creates two caches, and a write would invalidate only one of them. ` +
        'Call forRoot once with isGlobal: true, or import the module that it returned wherever the cache is needed. ' +
        'If you want two separate caches, give each its own name or subscriberId.',
    );
  }
}

const caches = new WeakMap<object, Set<string>>();

/**
 * Records that the application has a cache for this data.
 *
 * @param application - An object that all modules of one application share.
 * @throws SecondCacheError if the application already has one.
 */
export function rejectSecondCache(application: object, { name, subscription }: CacheConfig): void {
  const of =
    subscription === undefined
      ? `the application's own data (name ${name})`
      : `${subscription.origin().url} (subscriberId ${subscription.subscriberId})`;
  const known = caches.getOrInsert(application, new Set());
  if (known.has(of)) throw new SecondCacheError(of);
  known.add(of);
}
