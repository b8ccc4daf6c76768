import type { Scheduler } from '../calls/scheduler.js';
import { collectionOf, isGroup, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { heartbeatMs, type OpenChange } from './messages.js';

/**
 * How long this instance may assume that the leader knows that it writes to a collection: from sending the heartbeat
 * that reported the collection until the response to the next one is expected.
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
   * Returns the expected duration of a write to the keys. Returns undefined unless a recent heartbeat has reported all
   * of their collections to the leader. The write must then wait until the leader has recorded it.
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

  /** Marks the collections in `open` as known to the leader, which has responded to the heartbeat listing them. */
  heartbeatAcknowledged(open: readonly OpenChange[], sentAt: number): void {
    const ids = new Set(open.map(({ id }) => id));
    for (const note of this.byCollection.values()) if (ids.has(note.id)) note.trustedUntil = sentAt + trustedMs;
  }

  /**
   * Stops tracking the collections without a recent fast write, or all collections if `isEnabled` is false. Returns the
   * IDs of their records, so that the leader can delete them too.
   */
  takeIdle(): readonly string[] {
    const now = this.clock.now();
    const idle = [...this.byCollection].filter(([, { usedAt }]) => !this.isEnabled || now - usedAt >= idleMsMax);
    for (const [collection] of idle) this.byCollection.delete(collection);
    return idle.map(([, { id }]) => id);
  }

  /**
   * Stops tracking all collections without notifying the leader. They no longer appear in heartbeats, so the leader
   * invalidates them as it would after a crash.
   */
  abandon(): void {
    this.byCollection.clear();
  }
}
