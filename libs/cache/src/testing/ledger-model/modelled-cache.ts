import type { CacheKey } from '../../core/cache-key.js';
import type { PendingInvalidation } from '../../core/cache-session.js';
import type { Session } from '../../core/session.js';

/** The owner's response to a heartbeat, together with the time at which the heartbeat was sent. */
export interface ModelledResponse {
  readonly sentAt: number;
  readonly leaseMs: number;
  readonly invalidations: readonly PendingInvalidation[];
}

/**
 * The simplest possible model of a cache. While its lease is valid, it loads every key immediately and stores the
 * result. It shares no code with the real cache.
 */
export class ModelledCache {
  readonly held = new Map<CacheKey, number>();
  /** Identifies the data owner's run (`epoch`) and this subscription (`grant`). Undefined until the owner responds. */
  granted: { readonly epoch: number; readonly grant: number } | undefined;
  acknowledge: readonly PendingInvalidation[] = [];
  private ordinal = 0;
  private leaseUntil = -Infinity;

  constructor(
    readonly id: string,
    readonly instance: string,
  ) {}

  get session(): Session {
    return { instance: this.instance, ordinal: this.ordinal };
  }

  beginSession(): void {
    this.ordinal += 1;
    this.held.clear();
    this.granted = undefined;
    this.acknowledge = [];
    this.leaseUntil = -Infinity;
  }

  take(response: ModelledResponse): void {
    for (const { key, sequence } of response.invalidations) this.invalidate(key, sequence);
    this.acknowledge = response.invalidations;
    if (response.leaseMs > 0) this.leaseUntil = Math.max(this.leaseUntil, response.sentAt + response.leaseMs);
  }

  invalidate(key: CacheKey, sequence: number): void {
    if ((this.held.get(key) ?? Infinity) < sequence) this.held.delete(key);
  }

  mayServe(now: number): boolean {
    return now < this.leaseUntil;
  }

  /** Loads the keys that are not cached. `sequence` is the sequence number of the data owner's latest write. */
  load(keys: readonly CacheKey[], sequence: number): void {
    for (const key of keys) this.held.getOrInsert(key, sequence);
  }
}
