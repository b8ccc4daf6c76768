export { isCacheKey } from './cache-key.js';
export { LruSlots } from './slots/lru-slots.js';
export type { Entry, EntryScope } from './cache-state.js';
export type { InvalidateOutcome, RetentionOptions, MissReason } from './coherent-cache.js';
export { evictionPolicies, type EvictionPolicyName } from './slots/eviction.js';
export type { Evicted } from './slots/slots.js';
