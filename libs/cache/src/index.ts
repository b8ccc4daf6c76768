export type { CallAuthenticator, CallAuthentication, IncomingCall, OutgoingCall } from './calls/call-authenticator.js';
export { CacheOptionsError } from './calls/options-error.js';
export { cacheGroup, wholeCollection, type CacheKey } from './core/cache-key.js';
export type { EvictionPolicy, Slots, Evicted } from './core/slots/slots.js';
export type { Version } from './core/version.js';
export {
  CacheInvalidationModule,
  type CacheInvalidationOptions,
  type CacheInvalidationAsyncOptions,
} from './invalidation/cache-invalidation.module.js';
export { createRawInvalidation, type RawInvalidationOptions } from './invalidation/raw-invalidation.js';
export { LeaseRenewer } from './lease/lease-renewer.js';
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
export type { CachePublisherOptions, AcknowledgementMode } from './publishing/publisher-options.js';
export { CacheInterceptor } from './interceptor/cache.interceptor.js';
export type { CacheMismatch } from './serving/cache-settings.js';
export type { CoherentCacheOptions, KeepingOptions, OwnDataCacheOptions } from './serving/cache-options.js';
export type { CacheExplanation, CacheStats } from './serving/cache-report.js';
export { formatMinimumVersion } from './interceptor/minimum-version.js';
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
export {
  absent,
  versioned,
  Absent,
  Versioned,
  type Loaded,
  type LoadedDetails,
  type Unwrapped,
} from './serving/loaded.js';
export { evictionPolicies, type EvictionPolicyName } from './core/slots/eviction.js';
export type { PastOutcome } from './serving/past-requests.js';
export type { HttpResponse, HttpCall, HttpCaller } from './calls/http-caller.js';
