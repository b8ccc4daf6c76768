import { isGroup, isWholeCollection, type CacheKey } from '../core/cache-key.js';
import { leaseInForce, sessionOf } from '../core/lease.js';
import type { CacheRuntime } from './cache-runtime.js';

const keysMax = 10_000;

interface AwaitedSet {
  readonly since: number;
  /** Undefined: the value that is being loaded may be from before a change. */
  session: string | undefined;
}

/** `fresh`, `overtaken`: it follows a miss. `late`: by more than `fillTimeoutMs`. `unasked`: it follows none. */
export type SetVerdict = 'fresh' | 'overtaken' | 'late' | 'unasked';

/** Stands in for fill tickets where a load is a `get` that misses and a `set` some time later, as with cache-manager. */
export class AwaitedSets {
  private readonly byKey = new Map<CacheKey, AwaitedSet[]>();

  constructor(private readonly runtime: CacheRuntime) {}

  missed(key: CacheKey): void {
    const { state, scheduler, config, instances } = this.runtime;
    const since = scheduler.now();
    const awaited = this.takeRecent(key);
    const mayKeep = leaseInForce(state.lease, since) && instances?.holdOffs.covers(key) !== true;
    const session = mayKeep ? sessionOf(state.lease) : undefined;
    if (awaited.length < config.fillsInFlightMax) awaited.push({ since, session });
    this.byKey.set(key, awaited);
    if (this.byKey.size > keysMax) this.byKey.delete(this.byKey.keys().next().value as CacheKey);
  }

  overtake(key: CacheKey): void {
    const covered = isGroup(key) || isWholeCollection(key) ? [...this.byKey.values()].flat() : this.byKey.get(key);
    for (const awaited of covered ?? []) awaited.session = undefined;
  }

  /** A `set` does not say which miss it follows. So each of them counts against it, and the oldest is the last to go. */
  judge(key: CacheKey): SetVerdict {
    if (!this.byKey.has(key)) return 'unasked';
    const awaited = this.takeRecent(key);
    if (awaited.length === 0) return 'late';
    if (awaited.length > 1) this.byKey.set(key, awaited.slice(0, -1));
    const current = sessionOf(this.runtime.state.lease);
    return awaited.every(({ session }) => session !== undefined && session === current) ? 'fresh' : 'overtaken';
  }

  private takeRecent(key: CacheKey): AwaitedSet[] {
    const oldest = this.runtime.scheduler.now() - this.runtime.config.fillTimeoutMs;
    const awaited = this.byKey.get(key) ?? [];
    this.byKey.delete(key);
    return awaited.filter(({ since }) => since >= oldest);
  }
}
