export { CoherentKeyvStore } from './cache-manager/coherent-keyv-store.js';
export { coherentCacheManagerOptions, createCoherentKeyv } from './cache-manager/installed-cache-manager.js';
export { KeyvMissingError } from './cache-manager/keyv-missing-error.js';
export type { CallAuthentication, CallAuthenticator, IncomingCall, OutgoingCall } from './calls/call-authenticator.js';
export { CacheOptionsError } from './calls/options-error.js';
export { cacheGroup, cacheKey, wholeCollection, type CacheKey } from './core/cache-key.js';
export { evictionPolicies, type EvictionPolicyName } from './core/slots/eviction.js';
export type { Evicted, EvictionPolicy, Slots } from './core/slots/slots.js';
export { compareVersions, formatVersion, type Version } from './core/version.js';
export {
  CacheInvalidationModule,
  type CacheInvalidationAsyncOptions,
  type CacheInvalidationOptions,
} from './invalidation/cache-invalidation.module.js';
export { createRawInvalidation, type RawInvalidationOptions } from './invalidation/raw-invalidation.js';
export {
  LeaseRenewer,
  /** The earlier name of `LeaseRenewer`. */
  LeaseRenewer as LeaseKeeper,
} from './lease/lease-renewer.js';
export { CachePublisherModule, type CachePublisherAsyncOptions } from './publishing/cache-publisher.module.js';
export { CachePublisher, type Acknowledged, type Committed, type MutatedKeys } from './publishing/cache-publisher.js';
export type { LeaseRecord } from './publishing/lease-record.js';
export { UnusableCacheKeyError } from './protocol/unusable-key-error.js';
export {
  PublisherNotOpenError,
  PublisherOverloadedError,
  PublisherStoppedError,
  UnusableSequenceError,
} from './publishing/publisher-errors.js';
export type { AcknowledgementMode, CachePublisherOptions } from './publishing/publisher-options.js';
export { CacheInterceptor } from './interceptor/cache.interceptor.js';
export type {
  CacheMismatch,
  CoherentCacheOptions,
  KeepingOptions,
  OwnDataCacheOptions,
} from './serving/cache-options.js';
export type { CacheExplanation, CacheStats, DatabaseExplanation } from './serving/cache-report.js';
export { FastPathRefusedError, UnknownFastRouteError } from './fast-path/fast-path-errors.js';
export { formatMinimumVersion, parseMinimumVersion } from './interceptor/minimum-version.js';
export type { PastOutcome } from './serving/past-requests.js';
export { createRawFastPath, type RawFastRoute } from './fast-path/raw-fast-path.js';
export {
  Cached,
  type CachedOptions,
  type CachedRequest,
  type RouteParams,
  type RouteQuery,
} from './interceptor/cached.decorator.js';
export { CoherentCacheModule, type CoherentCacheAsyncOptions } from './module/coherent-cache.module.js';
export {
  CacheOverloadedError,
  FillTimeoutError,
  ForeignDataError,
  UnusableGroupsError,
  UnversionedValueError,
} from './serving/cache-errors.js';
export { CoherentCache } from './serving/coherent-cache.service.js';
export type { Load, LookUp, Served } from './serving/read-through.js';
export { SecondCacheError } from './module/one-cache.js';
export { UncacheableRouteError } from './module/route-check.js';
export { InjectCache } from './module/inject-cache.decorator.js';
export {
  Absent,
  Versioned,
  absent,
  versioned,
  type CachedResult,
  type Loaded,
  type LoadedDetails,
  type Unwrapped,
} from './serving/loaded.js';
export type { HttpAnswer, HttpCall, HttpCaller } from './calls/http-caller.js';
