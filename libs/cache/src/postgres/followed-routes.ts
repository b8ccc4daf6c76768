import type { CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import { nextTick } from '../core/recent-changes.js';
import type { CacheStore } from '../serving/cache-store.js';
import type { CachingBlocker } from './catalog.js';
import { HitRate } from './hit-rate.js';
import { Probation } from './probation.js';
import { routesMax, type RouteReport } from './route-reports.js';

/** Without an explicit `ttlMs`, an entry is compared with a fresh load on its first hit after reaching this age. */
const checkAfterMs = 5000;
/**
 * An entry is compared with a fresh load again after `checkAfterMs` and this many hits, so that few requests pay for
 * the comparison.
 */
const hitsBetweenChecks = 10;

/** What this process has learned about a cached route, or about a key collection used with `CoherentCache.wrap`. */
export interface FollowedRoute {
  /** Every table that the route has read itself. */
  readonly tables: Set<string>;
  /** The keys of the route's loads, including some that have no entry any more. */
  readonly keys: Set<CacheKey>;
  readonly hitRate: HitRate;
  readonly probation: Probation;
  /** Whether one of the route's loads has been cacheable. */
  hasStored: boolean;
  /** The reason why the route cannot be cached, once one has been found. */
  blocker: CachingBlocker | undefined;
}

export interface Origin {
  /** False for an entry of `wrap`. */
  readonly isRoute: boolean;
  readonly route: FollowedRoute;
  readonly report: RouteReport;
  /** The logical time at which the entry's load ended. */
  readonly endedAt: number;
  /** The time from which a hit compares the entry with a fresh load, provided that `hitsUntilCheck` is not positive. */
  checkAt: number;
  hitsUntilCheck: number;
}

/** Maps each entry to its route, and each route to its entries. */
export class FollowedRoutes {
  /** The key is the `@Cached` options object of a route, or the name of a collection. */
  private readonly routes = new Map<object | string, FollowedRoute>();
  /** The route that loaded each entry, keyed by the `groups` array that the entry shares with its load's result. */
  private readonly origins = new WeakMap<readonly CacheKey[], Origin>();

  constructor(private readonly store: CacheStore) {}

  find(id: object | string): FollowedRoute | undefined {
    return this.routes.get(this.limited(id));
  }

  findOrAdd(id: object | string): FollowedRoute {
    const known = this.find(id);
    if (known !== undefined) return known;
    const hitRate = new HitRate((now) => this.countEntries(route, now));
    const route: FollowedRoute = {
      tables: new Set(),
      keys: new Set(),
      hitRate,
      probation: new Probation(),
      hasStored: false,
      blocker: undefined,
    };
    this.routes.set(this.limited(id), route);
    return route;
  }

  /** Records which route produced a load's result, before that result may be stored. */
  loaded(
    key: CacheKey,
    groups: readonly CacheKey[],
    { route, report, hasTtl, isRoute }: Pick<Origin, 'route' | 'report' | 'isRoute'> & { readonly hasTtl: boolean },
  ): void {
    const checkAt = hasTtl ? Infinity : this.store.scheduler.now() + checkAfterMs;
    route.keys.add(key);
    this.origins.set(groups, {
      isRoute,
      route,
      report,
      endedAt: nextTick(this.store.state.changes),
      checkAt,
      hitsUntilCheck: 0,
    });
  }

  originOf(entry: Entry<unknown> | undefined): Origin | undefined {
    return entry && this.origins.get(entry.groups);
  }

  hit(entry: Entry<unknown>): void {
    const origin = this.originOf(entry);
    if (origin === undefined) return;
    origin.hitsUntilCheck -= 1;
    origin.route.hitRate.hit();
  }

  isCheckDue(entry: Entry<unknown>, now: number): boolean {
    const origin = this.originOf(entry);
    return origin !== undefined && ((now >= origin.checkAt && origin.hitsUntilCheck <= 0) || isOnProbation(origin));
  }

  isOnProbation(entry: Entry<unknown>): boolean {
    const origin = this.originOf(entry);
    return origin !== undefined && isOnProbation(origin);
  }

  postponeCheck(entry: Entry<unknown>, now: number): void {
    const origin = this.originOf(entry);
    if (origin !== undefined) [origin.checkAt, origin.hitsUntilCheck] = [now + checkAfterMs, hitsBetweenChecks];
  }

  /** Removes entries of the route. That says nothing about its traffic, so they do not count against its hit rate. */
  removeEntries(
    route: FollowedRoute,
    isAffected: (entry: Entry<unknown>, origin: Origin) => boolean = () => true,
  ): void {
    const { state } = this.store;
    for (const key of route.keys) {
      const entry = heldUnder(state, key);
      const origin = this.originOf(entry);
      if (entry === undefined || origin?.route !== route || !isAffected(entry, origin)) continue;
      remove(state, key);
      route.hitRate.excuseLoss();
    }
  }

  private countEntries(route: FollowedRoute, now: number): number {
    let count = 0;
    for (const key of route.keys) {
      const entry = heldUnder(this.store.state, key);
      if (entry === undefined || this.originOf(entry)?.route !== route) route.keys.delete(key);
      else if (now < entry.revalidatedUntil) count += 1;
    }
    return count;
  }

  /**
   * Returns the key in `routes`. Collection names may be generated from data, so once there are `routesMax` records,
   * all further collections share one.
   */
  private limited(id: object | string): object | string {
    return typeof id === 'object' || this.routes.size < routesMax || this.routes.has(id) ? id : '';
  }
}

/** An entry with its own `ttlMs` is never compared, so its route's probation does not apply to it. */
function isOnProbation({ route, checkAt }: Origin): boolean {
  return route.probation.isRunning && checkAt !== Infinity;
}
