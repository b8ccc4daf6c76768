import { Histogram, register as defaultRegistry, type Registry } from 'prom-client';

import { MetricGroup } from '../metrics/metric-group.js';
import { warnOfDefaultRegistry } from '../integrations/metrics-registry.js';

const waitHistogram = 'cache_publisher_ack_wait_seconds';

export class PublisherCounters {
  acknowledged = 0;
  retries = 0;
  voided = 0;
  renewalsRefused = 0;
  /**
   * The longest wait for acknowledgements since the process started, in ms. `runningWaitMsMax` is the same, but
   * excludes time in which this process was stalled.
   */
  waitMsMax = 0;
  runningWaitMsMax = 0;
  /** The total time in ms that writes waited for acknowledgements, excluding stalls of this process. */
  runningWaitMsTotal = 0;
  private readonly histogram: Histogram | undefined;

  constructor(metrics: Registry | false = defaultRegistry) {
    this.histogram = metrics === false ? undefined : waitHistogramOf(metrics);
  }

  observeWait({ waitedMs, stalledMs }: { readonly waitedMs: number; readonly stalledMs: number }): void {
    this.histogram?.observe(waitedMs / 1000);
    this.waitMsMax = Math.max(this.waitMsMax, waitedMs);
    this.runningWaitMsMax = Math.max(this.runningWaitMsMax, waitedMs - stalledMs);
    this.runningWaitMsTotal += waitedMs - stalledMs;
  }
}

function waitHistogramOf(registry: Registry): Histogram {
  const existing = registry.getSingleMetric(waitHistogram);
  if (existing instanceof Histogram) return existing;
  return new Histogram({
    name: waitHistogram,
    help: 'Time from the commit of a mutation to the last acknowledgement or lease expiry',
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2, 3, 5],
    registers: [registry],
  });
}

type Readings = () => { readonly subscribers: number; readonly mutationsWaiting: number };

export class PublisherMetrics extends MetricGroup {
  constructor(metrics: Registry | false | undefined, counters: PublisherCounters, readings: Readings) {
    super(metrics);
    warnOfDefaultRegistry(metrics, 'CachePublisherModule');
    this.add(
      'cache_publisher_acknowledged_total',
      'Invalidations that subscribers acknowledged',
      () => counters.acknowledged,
    );
    this.add('cache_publisher_retries_total', 'Invalidations that had to be sent again', () => counters.retries);
    this.add('cache_publisher_sessions_voided_total', 'Heartbeats of unknown or ended sessions', () => counters.voided);
    this.add(
      'cache_publisher_renewals_refused_total',
      'Heartbeats whose lease renewal was rejected because of an outstanding invalidation',
      () => counters.renewalsRefused,
    );
    this.add('cache_publisher_subscribers', 'Subscribed sessions', () => readings().subscribers);
    this.add(
      'cache_publisher_ack_wait_seconds_max',
      'Longest wait for acknowledgements since the process started',
      () => counters.waitMsMax / 1000,
    );
    this.add(
      'cache_publisher_ack_wait_running_seconds_max',
      'Longest wait for acknowledgements, excluding time in which this process was paused',
      () => counters.runningWaitMsMax / 1000,
    );
    this.add(
      'cache_publisher_ack_wait_running_seconds_total',
      'Total wait for acknowledgements, excluding time in which this process was paused',
      () => counters.runningWaitMsTotal / 1000,
    );
    this.add(
      'cache_publisher_mutations_waiting',
      'Mutations that are waiting for acknowledgements',
      () => readings().mutationsWaiting,
    );
  }
}
