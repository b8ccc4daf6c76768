import type { CacheKey } from '../core/cache-key.js';
import type { PendingKey, SubscriberLedger } from '../core/ledger-state.js';
import type { Digests } from './messages.js';

/**
 * The digests that the leader sends with pending invalidations. The ledger merges an instance's unacknowledged
 * invalidations of one key, and the result has a digest only if they all have the same one.
 */
export class PendingDigests {
  private readonly digests = new WeakMap<PendingKey, string | undefined>();

  /** Call this immediately after each announcement. */
  announced({ sessions, sequence }: SubscriberLedger, keys: readonly CacheKey[], digests: Digests | undefined): void {
    for (const session of sessions.values())
      for (const key of keys) {
        const pending = session.pending.get(key);
        if (pending?.queued?.sequence === sequence) mergeDigest(this.digests, pending, digests?.[key]);
      }
  }

  of(pending: PendingKey): string | undefined {
    return this.digests.get(pending);
  }
}

/** Records the digest of an invalidation. If the key already has another one, or none, it ends up with none. */
export function mergeDigest<Key>(
  digests: Pick<Map<Key, string | undefined>, 'has' | 'get'> & { set(key: Key, digest: string | undefined): unknown },
  key: Key,
  digest: string | undefined,
): void {
  digests.set(key, !digests.has(key) || digests.get(key) === digest ? digest : undefined);
}
