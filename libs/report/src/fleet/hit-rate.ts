import type { RunReport } from './fleet-report.js';

/** Formats the percentage of a run's queries that the store's cache served. */
export function hitRate({ cache }: RunReport): string {
  return cache === undefined ? '–' : `${Math.round((100 * cache.hits) / (cache.hits + cache.misses))}%`;
}
