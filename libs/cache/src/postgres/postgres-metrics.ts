import { MetricGroup } from '../metrics/metric-group.js';
import type { CacheSettings } from '../serving/cache-settings.js';
import type { LogFollower } from './log-follower.js';
import type { RouteReport, RouteReports } from './route-reports.js';

/** Registers the metrics of a cache that follows PostgreSQL, and returns a function that removes them. */
export function registerPostgresMetrics(
  { metrics, name: cache }: CacheSettings,
  { feed, barrier }: LogFollower,
  { routes }: RouteReports,
): () => void {
  const group = new MetricGroup(metrics, { cache });
  const addPerRoute = (
    name: string,
    help: string,
    label: string,
    counts: (report: RouteReport) => ReadonlyMap<string, number>,
  ): void =>
    group.addLabelled(name, help, ['route', label], () =>
      [...routes.values()].flatMap((report) =>
        [...counts(report)].map(([key, value]) => ({ labels: { route: report.route, [label]: key }, value })),
      ),
    );
  group.add('cache_database_up', '1 if the last poll of the change log succeeded', () => Number(barrier.isUp));
  group.add('cache_database_polls_total', 'Successful polls of the change log', () => feed.polls);
  group.add(
    'cache_tables_without_trigger',
    'Watched tables whose trigger is missing or disabled',
    () => feed.catalog.withoutTrigger.length,
  );
  addPerRoute(
    'cache_table_invalidations_total',
    'Entries of a route that were removed because a table they depend on changed',
    'table',
    ({ invalidations }) => invalidations,
  );
  addPerRoute(
    'cache_uncacheable_loads_total',
    'Loads that were not cached because their tables cannot be followed',
    'reason',
    ({ uncached }) => uncached,
  );
  return () => group.onApplicationShutdown();
}
