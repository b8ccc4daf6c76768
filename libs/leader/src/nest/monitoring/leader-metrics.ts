import { statfs } from 'node:fs/promises';
import { Counter, Gauge, Histogram, type Registry, register as defaultRegistry } from 'prom-client';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { ReplicaObserver } from '../../group/runtime/replica-observer.js';
import { stepDownReasons } from '../../group/runtime/step-down-reason.js';
import { JobMetrics } from '../../jobs/monitoring/job-metrics.js';

const labelNames = ['group', 'node'];
const seconds = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5];

/** A gauge's value, or undefined if the metric does not apply to the group. */
type Reading = number | undefined;
/** A gauge to which each application that shares the registry adds a reader for its own groups. */
type SharedGauge = Gauge & { readonly readers?: (() => Promise<void>)[] };

/** Prometheus metrics of all groups of a process, labelled by group and node. */
export class LeaderMetrics {
  private readonly groups: HostedGroup[] = [];
  private readonly jobs: JobMetrics;
  readonly observer: (group: HostedGroup) => ReplicaObserver;

  constructor(registry: Registry = defaultRegistry) {
    this.observer = eventMetrics(registry);
    this.gauges(registry);
    this.jobs = JobMetrics.of(registry);
  }

  watch(group: HostedGroup): void {
    this.groups.push(group);
    this.jobs.watch(group);
  }

  // The gauges are calculated when the metrics are scraped, and are not updated in between.
  private gauges(registry: Registry): void {
    const { groups } = this;
    const gauge = (name: string, help: string, read: (group: HostedGroup) => Reading | Promise<Reading>): void => {
      const shared = (registry.getSingleMetric(name) as SharedGauge | undefined) ?? sharedGauge(name, help, registry);
      shared.readers?.push(async () => {
        for (const group of groups) {
          const labels = { group: group.config.name, node: group.config.nodeId };
          const reading = await read(group);
          if (reading === undefined) shared.remove(labels);
          else shared.set(labels, reading);
        }
      });
    };
    gauge('leader_role', '1 while this node leads, else 0', ({ election }) =>
      Number(election.state().role === 'leader'),
    );
    gauge(
      'leader_serving',
      '1 while this node leads with up-to-date state and its @OnElected methods have finished, else 0',
      ({ election }) => Number(election.state().serving),
    );
    gauge('leader_term', 'Current term of this node', ({ election }) => election.state().term);
    gauge(
      'leader_commit_index',
      'Last index this node knows to be committed',
      ({ election }) => election.state().commitIndex,
    );
    gauge('leader_applied_index', 'Last index this node has applied', ({ election }) => election.state().appliedIndex);
    gauge(
      'leader_proposals_waiting',
      'Number of callers waiting for the outcome of a proposal',
      ({ replica }) => replica?.flights.size ?? 0,
    );
    gauge(
      'leader_backlog_bytes',
      'Entries waiting to be written to disk or to be applied, whichever number is larger',
      ({ replica }) => replica?.backlogBytes ?? 0,
    );
    gauge('leader_disk_full', '1 while the log cannot be written because its storage is full, else 0', ({ replica }) =>
      Number(replica?.storeCondition === 'full'),
    );
    gauge(
      'leader_disk_free_bytes',
      'Free space on the disk that stores the log; not reported for a log on PostgreSQL or etcd',
      freeDiskBytes,
    );
    gauge(
      'leader_log_server_silent_seconds',
      'Time since the log on PostgreSQL or etcd last advanced; a leader advances it several times per second',
      logServerSilentSeconds,
    );
    gauge(
      'leader_log_server_loss_risk',
      '1 while a failover of PostgreSQL could lose acknowledged writes and acceptLoss is not set, else 0',
      ({ serverRisksLoss }) => (serverRisksLoss === undefined ? undefined : Number(serverRisksLoss)),
    );
    gauge(
      'leader_replication_lag_entries',
      'Number of entries by which the slowest follower lags, reported by the leader',
      replicationLag,
    );
  }
}

/** Registers the counters and histograms, and returns a function that creates the observer of a group. */
function eventMetrics(registry: Registry): (group: HostedGroup) => ReplicaObserver {
  const registers = [registry];
  // Applications in one process that share a registry also share the metrics, and labels distinguish them.
  const once = <M>(name: string, make: () => M): M => (registry.getSingleMetric(name) as M | undefined) ?? make();
  const counter = (name: string, help: string, ...extra: string[]): Counter =>
    once(name, () => new Counter({ name, help, labelNames: [...labelNames, ...extra], registers }));
  const histogram = (name: string, help: string, buckets = seconds): Histogram =>
    once(name, () => new Histogram({ name, help, buckets, labelNames, registers }));

  const changes = counter('leader_changes_total', 'Number of leader changes that this node observed');
  const stepDowns = counter(
    'leader_step_downs_total',
    'Number of times that this node stopped being the leader, by reason',
    'reason',
  );
  const elections = counter('leader_elections_total', 'Number of times that this node became a candidate');
  const proposals = counter('leader_proposals_total', 'Proposals made on this node, by outcome', 'outcome');
  const commitLatency = histogram('leader_commit_latency_seconds', 'Time from a proposal to its applied result');
  const persistLatency = histogram(
    'leader_log_fsync_seconds',
    'Time from passing a batch to the log store until it is durable',
  );
  const batchEntries = histogram(
    'leader_log_batch_entries',
    'Number of entries in each batch passed to the log store',
    [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024],
  );
  const snapshots = histogram(
    'leader_snapshot_seconds',
    'Time spent serializing the state as JSON, which blocks the event loop of this node',
  );
  const dropped = counter(
    'leader_peer_messages_dropped_total',
    'Peer messages that could not be delivered or decoded',
    'peer',
  );
  const rollbacks = counter(
    'leader_follower_rollbacks_total',
    'Number of times that this node, as leader, found a follower missing acknowledged entries because its disk was rolled back',
    'peer',
  );

  return ({ config }) => {
    const labels = { group: config.name, node: config.nodeId };
    const commits = commitLatency.labels(labels);
    const writes = persistLatency.labels(labels);
    const batches = batchEntries.labels(labels);
    let leader: string | undefined;
    // Prometheus's `increase` would miss the first step-down of a series that begins at 1.
    for (const reason of stepDownReasons) stepDowns.inc({ ...labels, reason }, 0);
    return {
      steppedDown: (reason) => stepDowns.inc({ ...labels, reason }),
      trace: (event) => {
        if (event.kind === 'electionStarted') elections.inc(labels);
        if (event.kind === 'followerRegressed') rollbacks.inc({ ...labels, peer: event.peer });
      },
      status: (status) => {
        if (status.leader === undefined || status.leader === leader) return;
        leader = status.leader;
        changes.inc(labels);
      },
      persisted: (durationMs, { entries }) => {
        writes.observe(durationMs / 1000);
        if (entries.length > 0) batches.observe(entries.length);
      },
      proposalEnded: (outcome, durationMs) => {
        proposals.inc({ ...labels, outcome });
        if (outcome === 'committed') commits.observe(durationMs / 1000);
      },
      snapshotTaken: (durationMs) => snapshots.labels(labels).observe(durationMs / 1000),
      messageDropped: ({ peer }) => dropped.inc({ ...labels, peer }),
    };
  };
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

function sharedGauge(name: string, help: string, registry: Registry): SharedGauge {
  const readers: (() => Promise<void>)[] = [];
  const collect = async (): Promise<void> => void (await Promise.all(readers.map((reader) => reader())));
  return Object.assign(new Gauge({ name, help, labelNames, registers: [registry], collect }), { readers });
}
