/** An entry that was evicted to make room for a new one. */
export interface Evicted<K, V> {
  readonly key: K;
  readonly value: V;
}

/**
 * A fixed-capacity container for cache entries, which decides which entry to evict when it is full. Implement it to
 * write your own {@link EvictionPolicy}, and test it with `describeSlots` from `@quorumkit/cache/testing`. The built-in
 * LRU and SIEVE policies implement it too.
 *
 * All methods must be synchronous, and the container must never have more than `capacity` entries. It must not use
 * other memory that grows with the number of keys that it has seen. A ghost list of evicted keys, for example, must
 * also be bounded by `capacity`.
 */
export interface Slots<K, V> {
  /** The maximum number of entries. With 0, nothing is stored. */
  readonly capacity: number;
  readonly size: number;
  /** Returns the value of the key, and records a use of the entry. */
  touch(key: K): V | undefined;
  /** Returns the value of the key without changing the eviction order. */
  peek(key: K): V | undefined;
  /**
   * Stores the value. Returns the entry that was evicted to make room, if any, which must never be the one under `key`.
   */
  set(key: K, value: V): Evicted<K, V> | undefined;
  /** Removes the entry, and returns whether there was one. */
  delete(key: K): boolean;
  clear(): void;
  /** Iterates over each entry once, in approximate eviction order, starting with the next entry to be evicted. */
  entries(): IterableIterator<[K, V]>;
}

/**
 * Creates the {@link Slots} in which a cache stores its shared entries. Pass such a function as the `eviction` option
 * to use your own eviction policy.
 *
 * To change only the choice of the evicted entry, extend `LruSlots` from `@quorumkit/cache/core` and override `set`.
 *
 * @example
 * ```ts
 * const policy: EvictionPolicy = (capacity) => new LruSlots(capacity);
 * ```
 */
export type EvictionPolicy = <K, V>(capacity: number) => Slots<K, V>;
