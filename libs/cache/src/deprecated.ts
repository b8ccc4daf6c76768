// Deprecated exports of `@quorumkit/cache`. They must keep working, because a published release exported them.

export {
  /** @deprecated Use `createCoherentKeyv` of `@quorumkit/cache/cache-manager`. */
  CoherentKeyvStore,
} from './cache-manager/coherent-keyv-store.js';
export {
  /** @deprecated Import it from `@quorumkit/cache/cache-manager`. */
  coherentCacheManagerOptions,
  /** @deprecated Import it from `@quorumkit/cache/cache-manager`. */
  createCoherentKeyv,
} from './cache-manager/installed-cache-manager.js';
export {
  /** @deprecated Write the key as a string, such as `'products/tux'`. */
  cacheKey,
} from './core/cache-key.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  compareVersions,
  /** @deprecated Internal, and not part of the supported API. */
  formatVersion,
} from './core/version.js';
export {
  /** @deprecated Use `LeaseRenewer`. */
  LeaseRenewer as LeaseKeeper,
} from './lease/lease-renewer.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  parseMinimumVersion,
} from './interceptor/minimum-version.js';
export {
  /** @deprecated Inject `CoherentCache` by its type. */
  InjectCache,
} from './module/inject-cache.decorator.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  type CachedResult,
} from './serving/loaded.js';
export type {
  /** @deprecated Use `HttpResponse`. */
  HttpResponse as HttpAnswer,
} from './calls/http-caller.js';
