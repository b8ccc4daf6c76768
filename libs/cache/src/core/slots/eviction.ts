import { LruSlots } from './lru-slots.js';
import { SieveSlots } from './sieve-slots.js';
import type { EvictionPolicy } from './slots.js';

/** The built-in eviction policies, by name. A custom policy is passed as a function instead. */
export const evictionPolicies = Object.freeze({
  lru: <K, V>(capacity: number) => new LruSlots<K, V>(capacity),
  sieve: <K, V>(capacity: number) => new SieveSlots<K, V>(capacity),
}) satisfies Record<string, EvictionPolicy>;

/** The name of a built-in eviction policy. */
export type EvictionPolicyName = keyof typeof evictionPolicies;
