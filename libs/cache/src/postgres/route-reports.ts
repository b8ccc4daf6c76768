import { Logger } from '@nestjs/common';

import { baseOf, type CacheKey } from '../core/cache-key.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import type { DatabaseExplanation } from '../serving/cache-report.js';
import type { CachingBlocker } from './catalog.js';
import { anyTable } from './dependencies.js';
import type { HitRate, PauseReason } from './hit-rate.js';
import type { Probation } from './probation.js';

/**
 * The maximum number of routes whose cache statistics are kept separately. Further routes are counted together. An
 * application exceeds the limit only if its route names are derived from data.
 */
export const routesMax = 1000;
const warningsPerRouteMax = 5;
const keysMax = 10_000;

export interface RouteReport {
  readonly route: string;
  /** For each table that the route's entries have depended on, how many of them its writes have invalidated. */
  readonly invalidations: Map<string, number>;
  readonly uncached: Map<CachingBlocker['reason'], number>;
  readonly logged: Set<string>;
  pause?: { readonly hitRate: HitRate; readonly because: string };
  suspicion?: { readonly probation: Probation; readonly because: string };
}

interface LastLoad {
  readonly report: RouteReport;
  readonly tables: readonly string[];
  readonly blocker: CachingBlocker | undefined;
}

/** Records the outcomes of each route's loads, for `explain`, the metrics and the log. */
export class RouteReports {
  readonly routes = new Map<string, RouteReport>();
  private readonly logger = new Logger('CoherentCache');
  private readonly lastLoads = new LruSlots<CacheKey, LastLoad>(keysMax);

  loaded(key: CacheKey, route: string, tables: readonly string[], blocker: CachingBlocker | undefined): RouteReport {
    const report = this.reportOf(route);
    this.lastLoads.set(baseOf(key), { report, tables, blocker });
    if (blocker === undefined) for (const table of tables) report.invalidations.getOrInsert(table, 0);
    // An outage or a restart is not a fault of the route. `LogFollower` reports failed polls.
    else if (blocker.reason !== 'unknown_server') this.uncached(route, blocker);
    return report;
  }

  uncached(route: string, blocker: CachingBlocker): void {
    const report = this.reportOf(route);
    this.warn(report, blocker);
    report.uncached.set(blocker.reason, (report.uncached.get(blocker.reason) ?? 0) + 1);
  }

  warn({ route, logged }: RouteReport, { because }: CachingBlocker): void {
    if (logged.has(because) || logged.size >= warningsPerRouteMax) return;
    logged.add(because);
    this.logger.warn(`${route} is not cached, because ${because}`);
  }

  /**
   * Warns the first time that a low hit rate pauses a route's caching. It does nothing if the cause is uncacheable
   * results, because those have a warning of their own.
   */
  paused(report: RouteReport, hitRate: HitRate, reason: PauseReason, headers: readonly string[]): void {
    if (reason.isUncacheable) return;
    const because = `only ${Math.round(100 * reason.hitRate)} % of its requests were hits: ${causeOf(reason, headers)}`;
    if (report.pause === undefined)
      this.logger.warn(`${report.route} is not cached for now, because ${because}. The cache tries again occasionally`);
    report.pause = { hitRate, because };
  }

  /** Warns the first time that a route is put on probation. */
  onProbation(report: RouteReport, probation: Probation, because: string): void {
    if (report.suspicion === undefined)
      this.logger.warn(
        `${report.route} is not cached for now, because ${because}. Caching resumes if the result stays the same. A query without ORDER BY can cause this, so add one if it is missing`,
      );
    report.suspicion = { probation, because };
  }

  explain(key: CacheKey, now: number): DatabaseExplanation {
    const { report, tables = [], blocker } = this.lastLoads.peek(baseOf(key)) ?? {};
    const invalidatedBy = [...(report?.invalidations ?? [])]
      .filter(([, count]) => count > 0)
      .map(([table, count]) => ({ table, count }))
      .sort((a, b) => b.count - a.count);
    const pause = report?.pause?.hitRate.isPaused(now) === true ? report.pause : undefined;
    const suspicion = report?.suspicion?.probation.isRunning === true ? report.suspicion : undefined;
    return { route: report?.route, tables, invalidatedBy, notCachedBecause: (blocker ?? pause ?? suspicion)?.because };
  }

  private reportOf(name: string): RouteReport {
    const route = this.routes.size < routesMax || this.routes.has(name) ? name : 'other';
    return this.routes.getOrInsert(route, { route, invalidations: new Map(), uncached: new Map(), logged: new Set() });
  }
}

function causeOf({ table }: PauseReason, headers: readonly string[]): string {
  if (headers.length > 0)
    return `the header ${headers.join(' or ')} differs between requests that could otherwise share an entry. If no response depends on it, name it in \`ignoreHeaders\``;
  if (table === anyTable) return 'its queries cannot be tracked, so every write invalidates it. Declare its `tables`';
  if (table !== undefined) return `${table} is written too often. Invalidate such data by key, or do not cache it`;
  return 'its entries expire or are evicted before they are requested again. Raise `ttlMs` or `capacity`, or do not cache it';
}
