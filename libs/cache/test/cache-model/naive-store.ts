import type { CacheKey } from '../../src/core/cache-key.js';
import type { Version } from '../../src/core/version.js';

/**
 * The state of one key in the service that owns the data. `change` is the number of the write that produced it, counted
 * across restarts of that service.
 */
export interface KeyState {
  readonly change: number;
  readonly present: boolean;
}

export const initialState: KeyState = { change: 0, present: true };

/**
 * A reference model of the values that a cache read may return. It records the writes to the source data, and uses none
 * of the cache's own mechanisms.
 */
export class NaiveStore {
  changes = 0;
  /** The data owner's version: `epoch` counts its restarts, and the sequence counts writes from 0 in each epoch. */
  epoch = 1;
  sequence = 0;
  readonly states = new Map<CacheKey, KeyState>();
  /** Per key, the latest write whose invalidation the cache has acknowledged, or the writer has stopped waiting for. */
  readonly acknowledged = new Map<CacheKey, number>();
  /** The cached keys in a plain array, starting with the least recently used. */
  recency: CacheKey[] = [];

  change(present: boolean, ...changed: readonly CacheKey[]): Change {
    this.changes += 1;
    this.sequence += 1;
    for (const key of changed) this.states.set(key, { change: this.changes, present });
    return { change: this.changes, version: this.version() };
  }

  version(): Version {
    return { epoch: this.epoch, sequence: this.sequence };
  }

  restart(): void {
    this.epoch += 1;
    this.sequence = 0;
  }
}

export interface Change {
  readonly change: number;
  readonly version: Version;
}
