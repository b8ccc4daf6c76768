import type { Scheduler } from '../calls/scheduler.js';
import { collectionOf, isGroup, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { heartbeatMs, type OpenChange } from './messages.js';

/** From one heartbeat to the answer to the next. */
const trustedMs = heartbeatMs + 100;
/** Beside a slower write, the wait for a note does not matter. */
const quickMsMax = 25;
const idleMsMax = 60_000;
const collectionsMax = 64;

interface StandingNote {
  readonly id: string;
  usedAt: number;
  trustedUntil: number;
  /** A moving average over the collection's changes. */
  writeMs: number;
}

/**
 * The collections that this instance has changed lately. Heartbeats name each as an open change, so the leader invalidates
 * it if the instance dies, and the next change in it need not wait for a note of its own.
 */
export class StandingNotes {
  private readonly byCollection = new Map<CacheKey, StandingNote>();

  /** @param clock A clock that is never slow. */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly nextId: () => string,
    public isEnabled: boolean,
  ) {}

  get open(): readonly OpenChange[] {
    return [...this.byCollection].map(([collection, { id }]) => ({ id, keys: [collection] }));
  }

  /** How long a change of the keys is likely to write. Undefined: it has to wait for its own note. */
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
    // Any load may turn out to belong to a group, so a hold-off for one would keep the whole cache from filling.
    if (!this.isEnabled || keys.some(isGroup)) return;
    const usedAt = this.clock.now();
    const isQuick = tookMs < quickMsMax;
    // One stall must not decide about the next hundred changes.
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

  /** A leader has answered a heartbeat that named `open`. */
  heard(open: readonly OpenChange[], sentAt: number): void {
    const ids = new Set(open.map(({ id }) => id));
    for (const note of this.byCollection.values()) if (ids.has(note.id)) note.trustedUntil = sentAt + trustedMs;
  }

  /** Returns the ids of the notes that the leader may forget. */
  takeIdle(): readonly string[] {
    const now = this.clock.now();
    const idle = [...this.byCollection].filter(([, { usedAt }]) => !this.isEnabled || now - usedAt >= idleMsMax);
    for (const [collection] of idle) this.byCollection.delete(collection);
    return idle.map(([, { id }]) => id);
  }

  /** The leader hears no more of these notes, and invalidates their collections as it does after a death. */
  abandon(): void {
    this.byCollection.clear();
  }
}
