import type { Scheduler } from '../calls/scheduler.js';
import { collectionOf, isGroup, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { heartbeatMs, type OpenChange } from './messages.js';

/**
 * How long the registration of a collection is valid: from sending one heartbeat until the response to the next is
 * expected.
 */
const trustedMs = heartbeatMs + 100;
/** The duration below which a write counts as fast. For a slower write, the wait for the leader is negligible. */
const quickMsMax = 25;
const idleMsMax = 60_000;
const collectionsMax = 64;

interface StandingNote {
  readonly id: string;
  usedAt: number;
  trustedUntil: number;
  /** The moving average of the duration of writes to the collection. */
  writeMs: number;
}

/**
 * Tracks the collections in which this instance has recently made fast writes. Heartbeats report each collection as an
 * open write (a standing note), so the leader invalidates the collection if the instance crashes. The next write to
 * that collection therefore does not have to wait until the leader has registered it.
 */
export class StandingNotes {
  private readonly byCollection = new Map<CacheKey, StandingNote>();

  /** @param clock - A clock that never runs slow. */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly nextId: () => string,
    public isEnabled: boolean,
  ) {}

  get open(): readonly OpenChange[] {
    return [...this.byCollection].map(([collection, { id }]) => ({ id, keys: [collection] }));
  }

  /**
   * Returns the expected duration of a write to the keys. Returns undefined if a key's collection is not currently
   * registered with the leader, in which case the write must wait for its own registration.
   */
  expectedMs(keys: readonly CacheKey[]): number | undefined {
    if (!this.isEnabled || keys.length === 0) return undefined;
    const now = this.clock.now();
    let writeMs = 0;
    for (const key of keys) {
      const note = this.byCollection.get(wholeCollection(collectionOf(key)));
      if (note === undefined || now >= note.trustedUntil) return undefined;
      writeMs = Math.max(writeMs, note.writeMs);
    }
    return writeMs;
  }

  wrote(keys: readonly CacheKey[], tookMs: number): void {
    // Ignore writes that name a group. Any load may turn out to belong to a group, so suspending caching for a group
    // would prevent all loads from being stored.
    if (!this.isEnabled || keys.some(isGroup)) return;
    const usedAt = this.clock.now();
    const isQuick = tookMs < quickMsMax;
    // Cap the measured duration, so that one stall does not distort the moving average for many later writes.
    const writeMs = Math.min(tookMs, quickMsMax);
    for (const collection of new Set(keys.map((key) => wholeCollection(collectionOf(key))))) {
      const note = this.byCollection.get(collection);
      if (note !== undefined) {
        if (isQuick) note.usedAt = usedAt;
        note.writeMs += (writeMs - note.writeMs) / 4;
      } else if (isQuick && this.byCollection.size < collectionsMax) {
        this.byCollection.set(collection, { id: this.nextId(), usedAt, trustedUntil: -Infinity, writeMs });
      }
    }
  }

  /** Renews the registrations in `open`, after a leader has responded to the heartbeat that carried them. */
  heartbeatAcknowledged(open: readonly OpenChange[], sentAt: number): void {
    const ids = new Set(open.map(({ id }) => id));
    for (const note of this.byCollection.values()) if (ids.has(note.id)) note.trustedUntil = sentAt + trustedMs;
  }

  /**
   * Removes the notes of idle collections, or all notes if standing notes are disabled. Returns their IDs, so that the
   * leader can delete them too.
   */
  takeIdle(): readonly string[] {
    const now = this.clock.now();
    const idle = [...this.byCollection].filter(([, { usedAt }]) => !this.isEnabled || now - usedAt >= idleMsMax);
    for (const [collection] of idle) this.byCollection.delete(collection);
    return idle.map(([, { id }]) => id);
  }

  /**
   * Drops all standing notes without ending them. They no longer appear in heartbeats, so the leader invalidates their
   * collections as it would after a crash.
   */
  abandon(): void {
    this.byCollection.clear();
  }
}
