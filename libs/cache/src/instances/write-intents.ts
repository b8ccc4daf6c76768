import type { Scheduler } from '../calls/scheduler.js';
import { collectionOf, isGroup, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { heartbeatMs, type OpenChange } from './messages.js';

/**
 * A heartbeat tells the leader which collections this instance writes to. The instance relies on that for this long
 * after sending it, which is until the response to the next heartbeat is expected.
 */
const trustedMs = heartbeatMs + 100;
/** Only writes faster than this gain noticeably from skipping the round trip that announces them to the leader. */
const quickMsMax = 25;
const idleMsMax = 60_000;
const collectionsMax = 64;

interface WriteIntent {
  readonly id: string;
  usedAt: number;
  trustedUntil: number;
  /** The moving average of the duration of writes to the collection. */
  writeMs: number;
}

/**
 * Saves fast writes a round trip. A write normally waits until the leader has recorded it, so that the leader can
 * invalidate its keys if this instance crashes. Instead, heartbeats report each collection with a recent fast write as
 * a write in progress (a write intent), so the next write to that collection can start immediately.
 */
export class WriteIntents {
  private readonly byCollection = new Map<CacheKey, WriteIntent>();

  /** @param clock - Must never run slow, because it decides when the leader's last confirmation has become too old. */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly nextId: () => string,
    public isEnabled: boolean,
  ) {}

  get open(): readonly OpenChange[] {
    return [...this.byCollection].map(([collection, { id }]) => ({ id, keys: [collection] }));
  }

  /**
   * Returns the expected duration of a write to the keys, provided that a recent heartbeat has told the leader that
   * this instance writes to their collections. Undefined means that the write must first be announced to the leader.
   */
  expectedMs(keys: readonly CacheKey[]): number | undefined {
    if (!this.isEnabled || keys.length === 0) return undefined;
    const now = this.clock.now();
    let writeMs = 0;
    for (const key of keys) {
      const intent = this.byCollection.get(wholeCollection(collectionOf(key)));
      if (intent === undefined || now >= intent.trustedUntil) return undefined;
      writeMs = Math.max(writeMs, intent.writeMs);
    }
    return writeMs;
  }

  wrote(keys: readonly CacheKey[], tookMs: number): void {
    // Ignore writes that invalidate a group (a tag on cache entries). Any load may turn out to belong to the group, so
    // suspending caching for it would prevent all loads from being stored.
    if (!this.isEnabled || keys.some(isGroup)) return;
    const usedAt = this.clock.now();
    const isQuick = tookMs < quickMsMax;
    // Cap the measured duration, so that one stall does not distort the moving average for many later writes.
    const writeMs = Math.min(tookMs, quickMsMax);
    for (const collection of new Set(keys.map((key) => wholeCollection(collectionOf(key))))) {
      const intent = this.byCollection.get(collection);
      if (intent !== undefined) {
        if (isQuick) intent.usedAt = usedAt;
        intent.writeMs += (writeMs - intent.writeMs) / 4;
      } else if (isQuick && this.byCollection.size < collectionsMax) {
        this.byCollection.set(collection, { id: this.nextId(), usedAt, trustedUntil: -Infinity, writeMs });
      }
    }
  }

  /** Called on a heartbeat response: the leader now knows that this instance may write to the collections in `open`. */
  heartbeatAcknowledged(open: readonly OpenChange[], sentAt: number): void {
    const ids = new Set(open.map(({ id }) => id));
    for (const intent of this.byCollection.values()) if (ids.has(intent.id)) intent.trustedUntil = sentAt + trustedMs;
  }

  /**
   * Stops announcing writes in advance for collections without a recent fast write (for all, if `isEnabled` is false).
   * Returns the ids of those announcements, so that the leader can delete them too.
   */
  takeIdle(): readonly string[] {
    const now = this.clock.now();
    const idle = [...this.byCollection].filter(([, { usedAt }]) => !this.isEnabled || now - usedAt >= idleMsMax);
    for (const [collection] of idle) this.byCollection.delete(collection);
    return idle.map(([, { id }]) => id);
  }

  /**
   * Drops this instance's advance announcements of writes without notifying the leader. They vanish from heartbeats, so
   * the leader invalidates their collections as it would after a crash.
   */
  abandon(): void {
    this.byCollection.clear();
  }
}
