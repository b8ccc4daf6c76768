// Unsupported names that an earlier release exported from `@quorumkit/cache/core`. They must keep working.

export {
  /** @deprecated Internal, and not part of the supported API. */
  baseOf,
  /** @deprecated Import it from `@quorumkit/cache`. */
  cacheGroup,
  /** @deprecated Write the key as a string, such as `'products/tux'`. */
  cacheKey,
  /** @deprecated Internal, and not part of the supported API. */
  collectionOf,
  /** @deprecated Internal, and not part of the supported API. */
  isEntryKey,
  /** @deprecated Internal, and not part of the supported API. */
  isGroup,
  /** @deprecated Internal, and not part of the supported API. */
  isVariant,
  /** @deprecated Internal, and not part of the supported API. */
  isWholeCollection,
  /** @deprecated Internal, and not part of the supported API. */
  nameOf,
  /** @deprecated Internal, and not part of the supported API. */
  variantOf,
  /** @deprecated Import it from `@quorumkit/cache`. */
  wholeCollection,
  /** @deprecated Import it from `@quorumkit/cache`. */
  type CacheKey,
} from './cache-key.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  beginSession,
  /** @deprecated Internal, and not part of the supported API. */
  endSession,
  /** @deprecated Internal, and not part of the supported API. */
  flush,
  /** @deprecated Internal, and not part of the supported API. */
  forecast,
  /** @deprecated Internal, and not part of the supported API. */
  takeGrant,
  /** @deprecated Internal, and not part of the supported API. */
  applyLeaseResponse as takeLeaseAnswer,
  /** @deprecated Internal, and not part of the supported API. */
  type Forecast,
  /** @deprecated Internal, and not part of the supported API. */
  type LeaseResponse as LeaseAnswer,
  /** @deprecated Internal, and not part of the supported API. */
  type LeaseResponseOutcome as LeaseAnswerOutcome,
  /** @deprecated Internal, and not part of the supported API. */
  type PendingInvalidation,
} from './cache-session.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  createCache,
  /** @deprecated Internal, and not part of the supported API. */
  type CacheLimits,
  /** @deprecated Internal, and not part of the supported API. */
  type CoherentCacheState,
} from './cache-state.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  failFill,
  /** @deprecated Internal, and not part of the supported API. */
  fill,
  /** @deprecated Internal, and not part of the supported API. */
  forget,
  /** @deprecated Internal, and not part of the supported API. */
  invalidate,
  /** @deprecated Internal, and not part of the supported API. */
  joinSuffices,
  /** @deprecated Internal, and not part of the supported API. */
  offer,
  /** @deprecated Internal, and not part of the supported API. */
  serve,
  /** @deprecated Internal, and not part of the supported API. */
  serveHeld,
  /** @deprecated Internal, and not part of the supported API. */
  serveOnError,
  /** @deprecated Internal, and not part of the supported API. */
  settleLane,
  /** @deprecated Internal, and not part of the supported API. */
  type FillDecision,
  /** @deprecated Use `RetentionOptions`. */
  type RetentionOptions as KeepTerms,
  /** @deprecated Internal, and not part of the supported API. */
  type LoadResult,
  /** @deprecated Internal, and not part of the supported API. */
  type ServeDecision,
} from './coherent-cache.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  attemptsMax,
  /** @deprecated Internal, and not part of the supported API. */
  type FillTicket,
} from './fill-ticket.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  emptyFloors,
  /** @deprecated Internal, and not part of the supported API. */
  floorOf,
  /** @deprecated Internal, and not part of the supported API. */
  raiseFloor,
  /** @deprecated Internal, and not part of the supported API. */
  raiseGlobalFloor,
  /** @deprecated Internal, and not part of the supported API. */
  type Floors,
} from './floors.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  leaseInForce,
  /** @deprecated Internal, and not part of the supported API. */
  remainingMs,
  /** @deprecated Internal, and not part of the supported API. */
  type Grant,
  /** @deprecated Internal, and not part of the supported API. */
  type Lease,
} from './lease.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  openLedger,
  /** @deprecated Internal, and not part of the supported API. */
  type LedgerLimits,
  /** @deprecated Internal, and not part of the supported API. */
  type SubscriberFacts,
  /** @deprecated Internal, and not part of the supported API. */
  type SubscriberLedger,
} from './ledger-state.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  SieveSlots,
} from './slots/sieve-slots.js';
export type {
  /** @deprecated Import it from `@quorumkit/cache`. */
  EvictionPolicy,
  /** @deprecated Import it from `@quorumkit/cache`. */
  Slots,
} from './slots/slots.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  formatSession,
  /** @deprecated Internal, and not part of the supported API. */
  parseSession,
  /** @deprecated Internal, and not part of the supported API. */
  supersedes,
  /** @deprecated Internal, and not part of the supported API. */
  type Session,
} from './session.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  acknowledge,
  /** @deprecated Internal, and not part of the supported API. */
  adoptWaiting,
  /** @deprecated Internal, and not part of the supported API. */
  announce,
  /** @deprecated Internal, and not part of the supported API. */
  recordResponder as answeredAs,
  /** @deprecated Internal, and not part of the supported API. */
  heartbeat,
  /** @deprecated Internal, and not part of the supported API. */
  nextLedgerDeadline,
  /** @deprecated Internal, and not part of the supported API. */
  retryDelivery,
  /** @deprecated Internal, and not part of the supported API. */
  subscribe,
  /** @deprecated Internal, and not part of the supported API. */
  takeDeliveries,
  /** @deprecated Internal, and not part of the supported API. */
  takeReleased,
  /** @deprecated Internal, and not part of the supported API. */
  unsubscribe,
  /** @deprecated Internal, and not part of the supported API. */
  type Announcement,
  /** @deprecated Internal, and not part of the supported API. */
  type Delivery,
  /** @deprecated Internal, and not part of the supported API. */
  type Heartbeat,
  /** @deprecated Internal, and not part of the supported API. */
  type HeartbeatDecision,
  /** @deprecated Internal, and not part of the supported API. */
  type SubscribeDecision,
} from './subscriber-ledger.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  compareVersions,
  /** @deprecated Internal, and not part of the supported API. */
  formatVersion,
  /** @deprecated Internal, and not part of the supported API. */
  newerOf,
  /** @deprecated Import it from `@quorumkit/cache`. */
  type Version,
} from './version.js';
