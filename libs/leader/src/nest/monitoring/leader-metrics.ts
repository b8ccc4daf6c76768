import { statfs } from 'node:fs/promises';
import { Counter, Gauge, Histogram, type Registry, register as defaultRegistry } from 'prom-client';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { ReplicaObserver } from '../../group/runtime/replica-observer.js';
import { stepDownReasons } from '../../group/runtime/step-down-reason.js';
import { JobMetrics } from '../../jobs/monitoring/job-metrics.js';

const labelNames = ['group', 'node'] as const;
const seconds = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5];

type Described = { readonly name: string; readonly help: string };
/** A gauge's value, or undefined if the metric does not apply to the group. */
type Reading = number | undefined;
/** A gauge to which each application that shares the registry adds a reader for its own groups. */
type SharedGauge = Gauge & { readonly readers?: (() => Promise<void>)[] };

/** Prometheus metrics of all groups of a process, labelled by group and node. */
export class LeaderMetrics {
  private readonly groups: HostedGroup[] = [];
  private readonly changes: Counter;
  private readonly stepDowns: Counter;
  private readonly elections: Counter;
  private readonly proposals: Counter;
  private readonly commitLatency: Histogram;
  private readonly persistLatency: Histogram;
  private readonly batchEntries: Histogram;
  private readonly snapshots: Histogram;
  private readonly dropped: Counter;
  private readonly rollbacks: Counter;
  private readonly jobs: JobMetrics;

  constructor(registry: Registry = defaultRegistry) {
    const registers = [registry];
    // Applications in one process that share a registry also share the metrics, and labels distinguish them.
    const once = <M>(name: string, make: () => M): M => (registry.getSingleMetric(name) as M | undefined) ?? make();
    const counter = (metric: Described, extra: readonly string[] = []): Counter =>
      once(metric.name, () => new Counter({ ...metric, labelNames: [...labelNames, ...extra], registers }));
    const histogram = (metric: Described, buckets: number[]): Histogram =>
      once(metric.name, () => new Histogram({ ...metric, buckets, labelNames: [...labelNames], registers }));

    this.changes = counter({ name: 'leader_changes_total', help: 'Number of leader changes that this node observed' });
    this.stepDowns = counter(
      { name: 'leader_step_downs_total', help: 'Number of times that this node stopped being the leader, by reason' },
      ['reason'],
    );
    this.elections = counter({
      name: 'leader_elections_total',
      help: 'Number of times that this node became a candidate',
    });
    this.proposals = counter({ name: 'leader_proposals_total', help: 'Proposals made on this node, by outcome' }, [
      'outcome',
    ]);
    this.commitLatency = histogram(
      { name: 'leader_commit_latency_seconds', help: 'Time from a proposal to its applied result' },
      seconds,
    );
    this.persistLatency = histogram(
      { name: 'leader_log_fsync_seconds', help: 'Time from passing a batch to the log store until it is durable' },
      seconds,
    );
    this.batchEntries = histogram(
      { name: 'leader_log_batch_entries', help: 'Number of entries in each batch passed to the log store' },
      [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024],
    );
    this.snapshots = histogram(
      {
        name: 'leader_snapshot_seconds',
        help: 'Time spent serializing the state as JSON, which blocks the event loop of this node',
      },
      seconds,
    );
    this.dropped = counter(
      { name: 'leader_peer_messages_dropped_total', help: 'Peer messages that could not be delivered or decoded' },
      ['peer'],
    );
    this.rollbacks = counter(
      {
        name: 'leader_follower_rollbacks_total',
        help: 'Number of times that this node, as leader, found a follower missing acknowledged entries because its disk was rolled back',
      },
      ['peer'],
    );
    this.gauges(registry);
    this.jobs = JobMetrics.of(registry);
  }

  watch(group: HostedGroup): void {
    this.groups.push(group);
    this.jobs.watch(group);
  }

  observer({ config }: HostedGroup): ReplicaObserver {
    const labels = { group: config.name, node: config.nodeId };
    const commitLatency = this.commitLatency.labels(labels);
    const persistLatency = this.persistLatency.labels(labels);
    const batchEntries = this.batchEntries.labels(labels);
    let leader: string | undefined;
    // Prometheus's `increase` would miss the first step-down of a series that begins at 1.
    for (const reason of stepDownReasons) this.stepDowns.inc({ ...labels, reason }, 0);
    return {
      steppedDown: (reason) => this.stepDowns.inc({ ...labels, reason }),
      trace: (event) => {
        if (event.kind === 'electionStarted') this.elections.inc(labels);
        if (event.kind === 'followerRegressed') this.rollbacks.inc({ ...labels, peer: event.peer });
      },
      status: (status) => {
        if (status.leader === undefined || status.leader === leader) return;
        leader = status.leader;
        this.changes.inc(labels);
      },
      persisted: (durationMs, { entries }) => {
        persistLatency.observe(durationMs / 1000);
        if (entries.length > 0) batchEntries.observe(entries.length);
      },
      proposalEnded: (outcome, durationMs) => {
        this.proposals.inc({ ...labels, outcome });
        if (outcome === 'committed') commitLatency.observe(durationMs / 1000);
      },
      snapshotTaken: (durationMs) => this.snapshots.labels(labels).observe(durationMs / 1000),
      messageDropped: ({ peer }) => this.dropped.inc({ ...labels, peer }),
    };
  }

  // The gauges are calculated when the metrics are scraped, and are not updated in between.
  private gauges(registry: Registry): void {
    const { groups } = this;
    const gauge = (metric: Described, read: (group: HostedGroup) => Reading | Promise<Reading>): void => {
      const shared =
        (registry.getSingleMetric(metric.name) as SharedGauge | undefined) ?? sharedGauge(metric, registry);
      shared.readers?.push(async () => {
        for (const group of groups) {
          const labels = { group: group.config.name, node: group.config.nodeId };
          const reading = await read(group);
          if (reading === undefined) shared.remove(labels);
          else shared.set(labels, reading);
        }
      });
    };
    gauge({ name: 'leader_role', help: '1 while this node leads, else 0' }, ({ election }) =>
      Number(election.state().role === 'leader'),
    );
    gauge(
      {
        name: 'leader_serving',
        help: '1 while this node leads with up-to-date state and its @OnElected methods have finished, else 0',
      },
      ({ election }) => Number(election.state().serving),
    );
    gauge({ name: 'leader_term', help: 'Current term of this node' }, ({ election }) => election.state().term);
    gauge(
      { name: 'leader_commit_index', help: 'Last index this node knows to be committed' },
      ({ election }) => election.state().commitIndex,
    );
    gauge(
      { name: 'leader_applied_index', help: 'Last index this node has applied' },
      ({ election }) => election.state().appliedIndex,
    );
    gauge(
      { name: 'leader_proposals_waiting', help: 'Number of callers waiting for the outcome of a proposal' },
      ({ replica }) => replica?.flights.size ?? 0,
    );
    gauge(
      {
        name: 'leader_backlog_bytes',
        help: 'Entries waiting to be written to disk or to be applied, whichever number is larger',
      },
      ({ replica }) => replica?.backlogBytes ?? 0,
    );
    gauge(
      { name: 'leader_disk_full', help: '1 while the log cannot be written because its storage is full, else 0' },
      ({ replica }) => Number(replica?.storeCondition === 'full'),
    );
    gauge(
      {
        name: 'leader_disk_free_bytes',
        help: 'Free space on the disk that stores the log; not reported for a log on PostgreSQL or etcd',
      },
      freeDiskBytes,
    );
    gauge(
      {
        name: 'leader_log_server_silent_seconds',
        help: 'Time since the log on PostgreSQL or etcd last advanced; a leader advances it several times per second',
      },
      logServerSilentSeconds,
    );
    gauge(
      {
        name: 'leader_log_server_loss_risk',
        help: '1 while a failover of PostgreSQL could lose acknowledged writes and acceptLoss is not set, else 0',
      },
      ({ serverRisksLoss }) => (serverRisksLoss === undefined ? undefined : Number(serverRisksLoss)),
    );
    gauge(
      {
        name: 'leader_replication_lag_entries',
        help: 'Number of entries by which the slowest follower lags, reported by the leader',
      },
      replicationLag,
    );
  }
}

function replicationLag({ replica }: HostedGroup): number {
  if (replica?.status?.role !== 'leader') return 0;
  const { lastLogIndex } = replica.running.status();
  return Math.max(0, ...replica.running.progress().map(({ matchIndex }) => lastLogIndex - matchIndex));
}

async function freeDiskBytes({ traits: { logFolder } }: HostedGroup): Promise<Reading> {
  if (logFolder === undefined) return undefined;
  try {
    const { bavail, bsize } = await statfs(logFolder);
    return bavail * bsize;
  } catch {
    // Omit the metric: the data directory does not exist before startup, and a failing disk must not fail the scrape of
    // the other metrics.
    return undefined;
  }
}

function logServerSilentSeconds({ traits, replica }: HostedGroup): Reading {
  if (traits.server === undefined) return undefined;
  return replica?.status === undefined ? Infinity : replica.running.leaderContactAgeMs() / 1000;
}

function sharedGauge(metric: Described, registry: Registry): SharedGauge {
  const readers: (() => Promise<void>)[] = [];
  const collect = async (): Promise<void> => void (await Promise.all(readers.map((reader) => reader())));
  return Object.assign(new Gauge({ ...metric, labelNames: [...labelNames], registers: [registry], collect }), {
    readers,
  });
}
