import { invariant } from '../invariant.js';
import { append, Link, Slot, unlink } from './ring.js';
import type { Evicted, Slots } from './slots.js';

class Place<K, V> extends Slot<K, V> {
  /** True if the entry has been used since the eviction pointer (`hand`) last passed it. */
  used = false;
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
  private readonly places = new Map<K, Place<K, V>>();
  private readonly ring = new Link();
  /** The next candidate for eviction. If it is the start of the ring, the search starts at the oldest entry. */
  private hand = this.ring;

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
    const place = new Place(key, value);
    append(this.ring, place);
    this.places.set(key, place);
    return evicted;
  }

  delete(key: K): boolean {
    const place = this.places.get(key);
    if (place === undefined) return false;
    if (this.hand === place) this.hand = place.newer;
    unlink(place);
    return this.places.delete(key);
  }

  clear(): void {
    this.places.clear();
    this.hand = this.ring.older = this.ring.newer = this.ring;
  }

  /**
   * Iterates over the entries, oldest first. The Map's insertion order is the queue's order, because nodes never move.
   */
  *entries(): IterableIterator<[K, V]> {
    for (const [key, { value }] of this.places) yield [key, value];
  }

  private evictOne(): Evicted<K, V> {
    for (; ; this.hand = this.hand.newer) {
      if (this.hand === this.ring) continue;
      const place = this.hand as Place<K, V>;
      if (!place.used) break;
      place.used = false;
    }
    const { key, value } = this.hand as Place<K, V>;
    this.delete(key);
    return { key, value };
  }
}
