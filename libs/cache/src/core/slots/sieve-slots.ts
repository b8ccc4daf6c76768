import { invariant } from '../invariant.js';
import type { Evicted, Slots } from './slots.js';

/**
 * A node of the doubly linked queue. `older` points towards the oldest entry, and `newer` towards the end at which
 * entries are inserted.
 */
interface QueueNode<K, V> {
  readonly key: K;
  value: V;
  /** True if the entry has been used since the eviction pointer (`hand`) last passed it. */
  used: boolean;
  older: QueueNode<K, V> | undefined;
  newer: QueueNode<K, V> | undefined;
}

/**
 * The SIEVE eviction algorithm. Entries form a queue in insertion order. A pointer, called the hand, moves from the
 * oldest entry to the newest and then wraps around. It skips entries that have been used since it last passed, and
 * evicts the first entry that has not.
 *
 * Using an entry only sets a flag and does not move it. Entries that are requested only once are evicted quickly, even
 * if many of them arrive together.
 *
 * Source: Y. Zhang et al., "SIEVE is Simpler than LRU: an Efficient Turn-Key Eviction Algorithm for Web Caches", NSDI
 * 2024.
 */
export class SieveSlots<K, V> implements Slots<K, V> {
  private readonly places = new Map<K, QueueNode<K, V>>();
  private oldest: QueueNode<K, V> | undefined;
  private newest: QueueNode<K, V> | undefined;
  /** The next candidate for eviction. If it is undefined, the search starts at the oldest entry. */
  private hand: QueueNode<K, V> | undefined;

  /** @param capacity - The maximum number of entries. With 0, nothing is stored. */
  constructor(readonly capacity: number) {
    invariant(
      Number.isSafeInteger(capacity) && capacity >= 0,
      `capacity must be a non-negative integer, got ${capacity}`,
    );
  }

  get size(): number {
    return this.places.size;
  }

  touch(key: K): V | undefined {
    const place = this.places.get(key);
    if (place === undefined) return undefined;
    place.used = true;
    return place.value;
  }

  peek(key: K): V | undefined {
    return this.places.get(key)?.value;
  }

  /** Stores the value. Replacing a value keeps the entry's position in the queue, and counts as a use. */
  set(key: K, value: V): Evicted<K, V> | undefined {
    if (this.capacity === 0) return undefined;
    const known = this.places.get(key);
    if (known !== undefined) {
      known.value = value;
      known.used = true;
      return undefined;
    }
    const evicted = this.places.size === this.capacity ? this.evictOne() : undefined;
    const place: QueueNode<K, V> = { key, value, used: false, older: this.newest, newer: undefined };
    if (this.newest === undefined) this.oldest = place;
    else this.newest.newer = place;
    this.newest = place;
    this.places.set(key, place);
    return evicted;
  }

  delete(key: K): boolean {
    const place = this.places.get(key);
    if (place !== undefined) this.remove(place);
    return place !== undefined;
  }

  clear(): void {
    this.places.clear();
    this.oldest = undefined;
    this.newest = undefined;
    this.hand = undefined;
  }

  /**
   * Iterates over the entries, oldest first. The Map's insertion order is the queue's order, because nodes never move.
   */
  *entries(): IterableIterator<[K, V]> {
    for (const [key, { value }] of this.places) yield [key, value];
  }

  private evictOne(): Evicted<K, V> | undefined {
    let candidate = this.hand ?? this.oldest;
    while (candidate?.used === true) {
      candidate.used = false;
      candidate = candidate.newer ?? this.oldest;
    }
    if (candidate === undefined) return undefined;
    this.hand = candidate;
    this.remove(candidate);
    return { key: candidate.key, value: candidate.value };
  }

  private remove(place: QueueNode<K, V>): void {
    if (this.hand === place) this.hand = place.newer;
    if (place.older === undefined) this.oldest = place.newer;
    else place.older.newer = place.newer;
    if (place.newer === undefined) this.newest = place.older;
    else place.newer.older = place.older;
    this.places.delete(place.key);
  }
}
