import type { ModuleRef } from '@nestjs/core';

import type { CacheKey } from '../core/cache-key.js';
import type { CacheStore } from './cache-store.js';

export const instanceStates = [
  'serving',
  'tells_only',
  'no_leader',
  'leader_unreachable',
  'awaiting_lease',
  'stopped',
] as const;

/** Whether an instance serves from its cache, and why. */
export interface InstanceStatus {
  readonly state: (typeof instanceStates)[number];
  readonly because: string;
}

export type ChangeCounts = Record<'acknowledged' | 'refused' | 'unacknowledged', number>;

/** The cache's interface to the caches of the application's other instances. */
export interface OtherInstances {
  readonly changes: {
    readonly counts: Readonly<ChangeCounts>;
    mutate<T>(keys: readonly CacheKey[], change: () => T | Promise<T>): Promise<T>;
    /** Starts to notify the other instances of a key that this cache has just invalidated. */
    dropped(key: CacheKey): void;
    /** Resolves when the other instances have invalidated every key that was passed to `dropped()` before this call. */
    acknowledged(): Promise<void>;
  };
  status(): InstanceStatus;
}

/** The result of `acrossInstances()` from `@quorumkit/cache/leader`. */
export interface AcrossInstances {
  /**
   * Returns a provider with lifecycle hooks. `CoherentCacheModule` calls this method, and applications should not.
   *
   * @internal
   */
  join(store: CacheStore, application: ModuleRef): { readonly instance: OtherInstances };
}
