import { leaseInForce, remainingMs, type Lease } from '../core/lease.js';
import type { CacheCounters } from '../serving/cache-counters.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { invalidationOutcomes, invalidationSources } from '../serving/invalidation-tally.js';
import { instanceStates, type OtherInstances } from '../serving/other-instances.js';
import { MetricGroup } from './metric-group.js';
import { warnOfDefaultRegistry } from '../integrations/metrics-registry.js';

const requestResults = {
  hit: 'hits',
  negative_hit: 'negativeHits',
  stale_hit: 'staleHits',
  stale_on_error: 'staleOnError',
  miss: 'misses',
  collapsed: 'collapsed',
  pass: 'passes',
  bypass: 'bypasses',
  refused: 'refused',
  error: 'loadErrors',
} as const satisfies Record<string, keyof CacheCounters>;

/**
 * The reasons for emptying the cache: its first registration with the data owner, a restart of that owner, a lost
 * session or connection, DDL, and a call of `clear`.
 */
const flushReasons = {
  start: 'flushesAtStart',
  epoch: 'flushesForEpoch',
  session: 'flushesForSession',
  schema: 'flushesForSchema',
  cleared: 'flushesByHand',
} as const satisfies Record<string, keyof CacheCounters>;

const plainCounters: readonly (readonly [name: string, counter: keyof CacheCounters, help: string])[] = [
  ['cache_evictions_total', 'evictions', 'Entries evicted to make room for a more recently used one'],
  [
    'cache_stale_fills_prevented_total',
    'staleFillsPrevented',
    'Loads whose value was not stored because it may predate an invalidation',
  ],
  [
    'cache_late_joins_prevented_total',
    'lateJoinsPrevented',
    'Requests that started their own load because the load in flight predated an invalidation',
  ],
  ['cache_overtaken_total', 'overtaken', 'Loads that were invalidated while loading on every attempt'],
  [
    'cache_owner_regressions_total',
    'regressions',
    'Loads that returned an older version than the owner had acknowledged before they started, which means that the owner invalidates before it commits',
  ],
  ['cache_verified_total', 'verified', 'Hits that were loaded again to compare them (verify)'],
  ['cache_mismatches_total', 'mismatches', 'Verified hits that differed although nothing was invalidated'],
  ['cache_below_minimum_total', 'belowMinimum', 'Requests whose minimum version was newer than the cached entry'],
  ['cache_session_voids_total', 'sessionVoids', 'Sessions that the owner of the data no longer recognized'],
  ['cache_heartbeats_failed_total', 'heartbeatsFailed', 'Registrations and heartbeats without a usable response'],
];

/**
 * The values of the `state` label of `cache_lease_state`. With `in_force`, the cache serves hits. With `expired`, the
 * cache is registered, but its lease was not renewed in time. With `asked`, it is registering.
 */
const leaseStates = ['in_force', 'expired', 'asked', 'none'] as const;

function leaseState(lease: Lease, now: number): (typeof leaseStates)[number] {
  if (lease.kind !== 'held') return lease.kind;
  return leaseInForce(lease, now) ? 'in_force' : 'expired';
}

/** The metrics of one cache. */
export class CacheMetrics extends MetricGroup {
  constructor({ config, counters, invalidations, state, scheduler, instances }: CacheRuntime) {
    super(config.metrics, { cache: config.name });
    warnOfDefaultRegistry(config.metrics, 'CoherentCacheModule');
    const read = (names: Readonly<Record<string, keyof CacheCounters>>): Record<string, number> =>
      Object.fromEntries(Object.entries(names).map(([label, counter]) => [label, counters[counter]]));

    this.addByLabel('cache_requests_total', 'Requests by how they were served', 'result', () => read(requestResults));
    this.addLabelled('cache_invalidations_total', 'Invalidations by source and outcome', ['source', 'outcome'], () =>
      invalidationSources.flatMap((source) =>
        invalidationOutcomes.map((outcome) => ({
          labels: { source, outcome },
          value: invalidations.of(source, outcome),
        })),
      ),
    );
    this.addByLabel('cache_flushes_total', 'Times the cache was emptied', 'reason', () => read(flushReasons));
    for (const [name, counter, help] of plainCounters) this.add(name, help, () => counters[counter]);

    this.addByLabel('cache_lease_state', '1 for the current state of the lease', 'state', () =>
      currentAmong(leaseStates, leaseState(state.lease, scheduler.now())),
    );
    this.add('cache_entries', 'Cached entries', () => state.values.size);
    this.add('cache_negative_entries', 'Cached not-found results', () => state.absences.size);
    this.add('cache_private_entries', 'Cached entries of private routes', () => state.privates.size);
    this.add(
      'cache_bytes',
      'Estimated memory of shared and private entries',
      () => state.bytes.shared + state.bytes.private,
    );
    this.add('cache_floors', 'Keys whose latest invalidation is tracked individually', () => state.floors.byKey.size);
    this.add(
      'cache_fills_in_flight',
      'Loads in flight, including those that timed out and are still running',
      () => state.fillsInFlight,
    );
    this.add(
      'cache_lease_remaining_seconds',
      'Time for which the cache may still serve hits unless the owner renews the lease',
      () => remainingMs(state.lease, scheduler.now()) / 1000,
    );
    if (instances !== undefined) this.addInstanceMetrics(instances);
  }

  private addInstanceMetrics(instances: OtherInstances): void {
    this.addByLabel(
      'cache_instance_state',
      '1 for the current state of this instance: serving, or the reason why it does not cache',
      'state',
      () => currentAmong(instanceStates, instances.status().state),
    );
    this.addByLabel(
      'cache_changes_total',
      'Writes on this instance, by whether the leader confirmed them',
      'outcome',
      () => instances.changes.counts,
    );
  }
}

/** Maps the current state to 1, and every other state to 0. */
function currentAmong(states: readonly string[], current: string): Record<string, number> {
  return Object.fromEntries(states.map((state) => [state, Number(state === current)]));
}
