import { invariant } from '../invariant.js';
import { append, Link, Slot, unlink } from './ring.js';
import type { Evicted, Slots } from './slots.js';

/**
 * A fixed-capacity container that evicts the least recently used entry. It is the cache's default {@link Slots}, and
 * you can extend it to write your own {@link EvictionPolicy}.
 *
 * A linked list holds the order. Finding the first key of a `Map` takes longer with each key that was deleted before it.
 */
export class LruSlots<K, V> implements Slots<K, V> {
  private readonly slots = new Map<K, Slot<K, V>>();
  private readonly ring = new Link();

  /** @param capacity - The maximum number of entries, as a non-negative integer. With 0, nothing is stored. */
  constructor(readonly capacity: number) {
    invariant(
      Number.isSafeInteger(capacity) && capacity >= 0,
      `capacity must be a non-negative integer, got ${capacity}`,
    );
  }

  get size(): number {
    return this.slots.size;
  }

  /** Returns the value of the key, and marks the entry as the most recently used. */
  touch(key: K): V | undefined {
    const slot = this.slots.get(key);
    if (slot === undefined) return undefined;
    unlink(slot);
    append(this.ring, slot);
    return slot.value;
  }

  /** Returns the value of the key without changing the eviction order. */
  peek(key: K): V | undefined {
    return this.slots.get(key)?.value;
  }

  /**
   * Stores the value as the most recently used entry. Returns the entry that was evicted to make room, if any, which is
   * never the one under `key`.
   */
  set(key: K, value: V): Evicted<K, V> | undefined {
    if (this.capacity === 0) return undefined;
    remove(this.slots, key);
    const oldest = this.slots.size === this.capacity ? (this.ring.newer as Slot<K, V>) : undefined;
    if (oldest !== undefined) remove(this.slots, oldest.key);
    const slot = new Slot(key, value);
    this.slots.set(key, slot);
    append(this.ring, slot);
    return oldest && { key: oldest.key, value: oldest.value };
  }

  delete(key: K): boolean {
    return remove(this.slots, key);
  }

  clear(): void {
    this.slots.clear();
    this.ring.older = this.ring.newer = this.ring;
  }

  /**
   * Iterates over the entries, starting with the least recently used. Meanwhile, any entry may be deleted, and the
   * current one may be touched.
   */
  *entries(): IterableIterator<[K, V]> {
    for (let next = this.ring.newer; next !== this.ring;) {
      const slot = next as Slot<K, V>;
      next = slot.newer;
      if (this.slots.get(slot.key) === slot) yield [slot.key, slot.value];
    }
  }
}

function remove<K, V>(slots: Map<K, Slot<K, V>>, key: K): boolean {
  const slot = slots.get(key);
  if (slot !== undefined) unlink(slot);
  return slots.delete(key);
}
