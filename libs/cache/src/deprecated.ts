// Names that a release exported from `@quorumkit/cache` and that are not supported. They must keep working.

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
export type {
  /** @deprecated Internal, and not part of the supported API. */
  CallAuthentication,
  /** @deprecated Internal, and not part of the supported API. */
  IncomingCall,
  /** @deprecated Internal, and not part of the supported API. */
  OutgoingCall,
} from './calls/call-authenticator.js';
export {
  /** @deprecated Write the key as a string, such as `'products/tux'`. */
  cacheKey,
} from './core/cache-key.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  evictionPolicies,
  /** @deprecated Internal, and not part of the supported API. */
  type EvictionPolicyName,
} from './core/slots/eviction.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Evicted,
} from './core/slots/slots.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  compareVersions,
  /** @deprecated Internal, and not part of the supported API. */
  formatVersion,
} from './core/version.js';
export type {
  /** @deprecated Use `Parameters<typeof CacheInvalidationModule.forRootAsync>[0]`. */
  CacheInvalidationAsyncOptions,
} from './invalidation/cache-invalidation.module.js';
export type {
  /** @deprecated Use `Parameters<typeof createRawInvalidation>[1]`. */
  RawInvalidationOptions,
} from './invalidation/raw-invalidation.js';
export {
  /** @deprecated Use `LeaseRenewer`. */
  LeaseRenewer as LeaseKeeper,
} from './lease/lease-renewer.js';
export type {
  /** @deprecated Use `Parameters<typeof CachePublisherModule.forRootAsync>[0]`. */
  CachePublisherAsyncOptions,
} from './publishing/cache-publisher.module.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Acknowledged,
  /** @deprecated Internal, and not part of the supported API. */
  Committed,
  /** @deprecated Internal, and not part of the supported API. */
  MutatedKeys,
} from './publishing/cache-publisher.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  AcknowledgementMode,
} from './publishing/publisher-options.js';
export type {
  /** @deprecated Use `CoherentCacheOptions`. */
  KeepingOptions,
  /** @deprecated Use `CoherentCacheOptions`. */
  OwnDataCacheOptions,
} from './serving/cache-options.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  parseMinimumVersion,
} from './interceptor/minimum-version.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  PastOutcome,
} from './serving/past-requests.js';
export type {
  /** @deprecated Use `Parameters<typeof createRawFastPath>[1]`. */
  RawFastRoute,
} from './fast-path/raw-fast-path.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  RouteParams,
  /** @deprecated Internal, and not part of the supported API. */
  RouteQuery,
} from './interceptor/cached.decorator.js';
export type {
  /** @deprecated Use `Parameters<typeof CoherentCacheModule.forRootAsync>[0]`. */
  CoherentCacheAsyncOptions,
} from './module/coherent-cache.module.js';
export type {
  /** @deprecated Use `Parameters<CoherentCache['wrap']>[2]`. */
  LookUp,
  /** @deprecated Internal, and not part of the supported API. */
  Served,
} from './serving/read-through.js';
export {
  /** @deprecated Inject `CoherentCache` by its type. */
  InjectCache,
} from './module/inject-cache.decorator.js';
export {
  /** @deprecated Use `absent()`. */
  Absent,
  /** @deprecated Use `versioned()`. */
  Versioned,
  /** @deprecated Internal, and not part of the supported API. */
  type CachedResult,
  /** @deprecated Internal, and not part of the supported API. */
  type Loaded,
  /** @deprecated Internal, and not part of the supported API. */
  type LoadedDetails,
  /** @deprecated Internal, and not part of the supported API. */
  type Unwrapped,
} from './serving/loaded.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  HttpResponse as HttpAnswer,
  /** @deprecated Internal, and not part of the supported API. */
  HttpCall,
  /** @deprecated Internal, and not part of the supported API. */
  HttpCaller,
} from './calls/http-caller.js';
