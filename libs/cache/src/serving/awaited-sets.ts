import type { Scheduler } from '../calls/scheduler.js';
import { baseOf, collectionOf, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { leaseInForce, sessionOf, type Lease } from '../core/lease.js';
import type { CacheMode } from './cache-mode.js';
import type { CacheSettings } from './cache-settings.js';
import { everything } from './group-keys.js';

const keysMax = 10_000;
/**
 * The maximum number of misses older than `fillTimeoutMs` that are remembered per key. The limit is needed because many
 * misses are never followed by a `set`.
 */
const lateMissesMax = 8;
/**
 * `AwaitedSets` remembers a limited number of `get` misses. For this long after it has evicted a recent one, a `set`
 * without a known miss may belong to the evicted miss, and is treated as possibly stale.
 */
const forgottenMissMs = 60_000;

/** A call of cache-manager's `get`. If it misses, the caller may load the value and then call `set`. */
export interface Read {
  readonly key: CacheKey;
  readonly since: number;
  /** The number of invalidations that happened before this read. */
  readonly position: number;
  /**
   * The ID of the cache's subscription to invalidations when `get` was called. It is undefined if there was no valid
   * lease or another instance was writing the key, in which case the loaded value may predate a write.
   */
  readonly session: string | undefined;
}

/**
 * How a `set` relates to the earlier misses of its key:
 *
 * - `fresh`: it follows a miss, and the key has not been invalidated since that miss.
 * - `overtaken`: it follows a miss, but the key has been invalidated since that miss.
 * - `late`: it may follow a miss that happened more than `fillTimeoutMs` ago.
 * - `unasked`: it does not follow any miss.
 */
export type SetVerdict = 'fresh' | 'overtaken' | 'late' | 'unasked';

/**
 * Detects a `set` whose value was invalidated while it was loading. Clients such as cache-manager load with a `get` and
 * a separate, later `set`, so the cache cannot track their loads with a `FillTicket`.
 */
export class AwaitedSets {
  /** For each key, the misses that have not been followed by a `set` yet, oldest first. */
  private readonly misses = new Map<CacheKey, readonly Read[]>();
  /** Maps each key, collection and group (tag) to the ordinal number of its last invalidation, oldest first. */
  private readonly invalidatedAt = new Map<CacheKey, number>();
  /**
   * A `get` that precedes the invalidation with this ordinal number counts as invalidated, because the history up to
   * there has been evicted from `invalidatedAt`.
   */
  private floor = 0;
  private position = 0;
  private isUnsureUntil = -Infinity;
  /** Invalidations before the first read cannot affect a `set`, so a cache without cache-manager records none. */
  private hasReads = false;

  constructor(
    private readonly store: {
      readonly config: Pick<CacheSettings, 'fillsInFlightMax' | 'fillTimeoutMs'>;
      readonly scheduler: Scheduler;
      readonly state: { readonly lease: Lease };
    },
  ) {}

  begin(key: CacheKey, mode?: Pick<CacheMode, 'isHeldOff'>): Read {
    this.hasReads = true;
    const { state, scheduler } = this.store;
    const since = scheduler.now();
    const mayKeep = leaseInForce(state.lease, since) && mode?.isHeldOff(key) !== true;
    return { key, since, position: this.position, session: mayKeep ? sessionOf(state.lease) : undefined };
  }

  /** Records a miss, so that `evaluate` can match a later `set` with it. */
  missed(read: Read): void {
    const { late, recent } = this.take(read.key);
    if (recent.length < this.store.config.fillsInFlightMax) recent.push(read);
    this.misses.set(read.key, [...late.slice(-lateMissesMax), ...recent]);
    if (this.misses.size <= keysMax) return;
    const forgotten = this.take(this.misses.keys().next().value as CacheKey);
    if (forgotten.recent.length > 0) this.isUnsureUntil = read.since + forgottenMissMs;
  }

  overtake(key: CacheKey): void {
    if (!this.hasReads) return;
    this.position += 1;
    this.invalidatedAt.delete(key);
    this.invalidatedAt.set(key, this.position);
    if (this.invalidatedAt.size <= keysMax) return;
    const [oldest, position] = this.invalidatedAt.entries().next().value as [CacheKey, number];
    this.invalidatedAt.delete(oldest);
    this.floor = position;
  }

  /**
   * Returns true if a value loaded after this `get` may be cached: the cache has stayed subscribed to invalidations,
   * and neither the key, its collection nor any of the value's tags (`groups`) has been invalidated since.
   */
  isCurrent({ key, position, session }: Read, groups: readonly CacheKey[]): boolean {
    if (session === undefined || session !== sessionOf(this.store.state.lease) || position < this.floor) return false;
    const covering = [everything, key, baseOf(key), wholeCollection(collectionOf(key)), ...groups];
    return covering.every((name) => (this.invalidatedAt.get(name) ?? 0) <= position);
  }

  /**
   * Matches a cache-manager `set` with the `get` miss that preceded it, and forgets that miss. The result is `fresh`
   * only if the key has not been invalidated since any of its recent misses, because the `set` may belong to any of
   * them. If the matching miss is unknown, the newest one is forgotten, so that the oldest is remembered the longest.
   *
   * @param own - The miss that happened in the async context of the `set`, if there is one.
   */
  evaluate(key: CacheKey, groups: readonly CacheKey[], own: Read | undefined): SetVerdict {
    const { late, recent } = this.take(key);
    const all = [...late, ...recent];
    const followed = own ?? all.at(-1);
    const others = all.filter((read) => read !== followed);
    if (others.length > 0) this.misses.set(key, others);
    if (followed === undefined) return this.store.scheduler.now() < this.isUnsureUntil ? 'late' : 'unasked';
    if (!this.isRecent(followed)) return 'late';
    return [followed, ...recent].every((read) => this.isCurrent(read, groups)) ? 'fresh' : 'overtaken';
  }

  private take(key: CacheKey): { readonly late: Read[]; readonly recent: Read[] } {
    const reads = this.misses.get(key) ?? [];
    this.misses.delete(key);
    return { late: reads.filter((read) => !this.isRecent(read)), recent: reads.filter((read) => this.isRecent(read)) };
  }

  private isRecent({ since }: Read): boolean {
    return since >= this.store.scheduler.now() - this.store.config.fillTimeoutMs;
  }
}
