import type { CacheKey } from '../core/cache-key.js';
import type { PendingKey, SubscriberLedger } from '../core/ledger-state.js';
import type { Digests } from './messages.js';

/** The latest invalidation of a key for one instance. */
interface Latest {
  readonly digest: string | undefined;
  readonly sequence: number;
  /** The sequence of the latest unacknowledged invalidation that does not have this digest, or 0. */
  otherSequence: number;
}

/**
 * The digests that the leader sends with pending invalidations. The ledger merges an instance's unacknowledged
 * invalidations of one key, and the result has a digest only if they all have the same one.
 */
export class PendingDigests {
  private readonly latest = new WeakMap<PendingKey, Latest>();

  /** Call this immediately after each announcement. */
  announced({ sessions, sequence }: SubscriberLedger, keys: readonly CacheKey[], digests: Digests | undefined): void {
    for (const session of sessions.values())
      for (const key of keys) {
        const pending = session.pending.get(key);
        if (pending?.queued?.sequence !== sequence) continue;
        const [digest, before] = [digests?.[key], this.latest.get(pending)];
        const otherSequence = (before?.digest === digest ? before?.otherSequence : before?.sequence) ?? 0;
        this.latest.set(pending, { digest, sequence, otherSequence });
      }
  }

  /** A busy key is always pending. Without this, one write would turn all later loads into plain invalidations. */
  acknowledged(pending: PendingKey | undefined, sequence: number): void {
    const latest = pending && this.latest.get(pending);
    if (latest !== undefined && sequence >= latest.otherSequence) latest.otherSequence = 0;
  }

  of(pending: PendingKey): string | undefined {
    const latest = this.latest.get(pending);
    return latest?.otherSequence === 0 ? latest.digest : undefined;
  }
}
