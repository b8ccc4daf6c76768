/**
 * The cache's event counters. They are plain numbers, so that counting adds no overhead to a hit. The metrics read them
 * when they are scraped.
 */
export class CacheCounters {
  hits = 0;
  negativeHits = 0;
  staleHits = 0;
  staleOnError = 0;
  misses = 0;
  collapsed = 0;
  passes = 0;
  bypasses = 0;
  refused = 0;
  loadErrors = 0;
  evictions = 0;
  staleFillsPrevented = 0;
  lateJoinsPrevented = 0;
  overtaken = 0;
  regressions = 0;
  belowMinimum = 0;
  sessionVoids = 0;
  flushesAtStart = 0;
  flushesForEpoch = 0;
  flushesForSession = 0;
  flushesForSchema = 0;
  flushesByHand = 0;
  heartbeatsFailed = 0;
  unversionedSetsRefused = 0;
  verified = 0;
  mismatches = 0;
}
