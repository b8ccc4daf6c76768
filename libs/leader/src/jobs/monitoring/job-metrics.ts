import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { GroupConfig } from '../../group/options/parse-group-options.js';
import type { Clock } from '../../primitives/clock.js';
import type { GroupJobs } from '../group-jobs.js';
import type { JobOutcome, JobStatus } from '../job-views.js';

// The label is `name` because Prometheus uses the label `job` for its scrape targets.
const labelNames = ['group', 'node', 'name'];
const buckets = [0.01, 0.1, 1, 10, 60, 600, 3600];
const outcomes: readonly JobOutcome[] = ['done', 'failed', 'interrupted', 'missed'];
/** The job history counts at most 1000 missed runs in a row. For a longer gap, the runs metric grows by this much. */
const uncountedTimes = 1000;
const runsName = 'leader_job_runs_total';

type WatchedGroup = { readonly config: GroupConfig; readonly jobs: GroupJobs; readonly clock: Clock };
type Labels = Record<'group' | 'node' | 'name', string>;
type Visit = (labels: Labels, job: JobStatus, now: number) => void;

/**
 * The Prometheus metrics of jobs whose runs are recorded in the replicated log. The gauges are read from that log, so
 * they survive restarts and leader changes.
 */
export class JobMetrics {
  private readonly groups = new Set<WatchedGroup>();
  private readonly runs: Counter;
  private readonly rejections: Counter;
  private readonly lateness: Histogram;
  private readonly duration: Histogram;
  private scraped: readonly Parameters<Visit>[] | undefined;

  /**
   * Returns the metrics of a registry. Applications that share a registry also share the metrics, and labels
   * distinguish them.
   */
  static of(registry: Registry): JobMetrics {
    return (
      (registry.getSingleMetric(runsName) as { owner?: JobMetrics } | undefined)?.owner ?? new JobMetrics(registry)
    );
  }

  private constructor(private readonly registry: Registry) {
    const registers = [registry];
    this.runs = new Counter({
      name: runsName,
      help: 'Scheduled runs whose final outcome this node recorded as leader',
      labelNames: [...labelNames, 'outcome'],
      registers,
      // Initialize every series to 0, because Prometheus's `increase()` would otherwise miss a job's first failure.
      collect: () =>
        this.forEachJob((labels) => outcomes.forEach((outcome) => this.runs.inc({ ...labels, outcome }, 0))),
    });
    Object.assign(this.runs, { owner: this });
    this.rejections = new Counter({
      name: 'leader_job_requests_rejected_total',
      help: 'Stored job requests that this node rejected as leader',
      labelNames,
      registers,
      collect: () => this.forEachJob((labels) => this.rejections.inc(labels, 0)),
    });
    const histogram = (name: string, help: string): Histogram =>
      new Histogram({ name, help, labelNames, buckets, registers });
    this.lateness = histogram(
      'leader_job_lateness_seconds',
      'Delay from the due time to the start of the first attempt',
    );
    this.duration = histogram(
      'leader_job_duration_seconds',
      'Duration of each attempt, from the call of the method until it settled',
    );
    this.gauge(
      'leader_job_last_success_timestamp_seconds',
      'Unix time of the last success on any node, or 0 if there was none',
      ({ lastSuccessAt }) => (lastSuccessAt?.getTime() ?? 0) / 1000,
    );
    this.gauge(
      'leader_job_failing',
      '1 while the last outcome is failed, interrupted, or missed without a pause or stop; for a handler, while any schedule is failing',
      ({ failing = false }) => Number(failing),
    );
    this.gauge('leader_job_paused', '1 while the job is paused, else 0', ({ paused }) => Number(paused));
    this.gauge(
      'leader_job_longest_wait_seconds',
      "How long the oldest due run of a handler's schedules has been waiting to start, or 0",
      ({ schedules }, now) => schedules && (now - (schedules.waitingSince?.getTime() ?? now)) / 1000,
    );
    for (const condition of ['failing', 'running', 'waiting'] as const)
      this.gauge(
        `leader_job_schedules_${condition}`,
        `Schedules of a handler that are ${condition}`,
        ({ schedules }) => schedules?.[condition],
      );
    const unassigned: Gauge = new Gauge({
      name: 'leader_job_unassigned',
      help: '1 for each job that does not run, because the leader does not have it',
      labelNames,
      registers,
      collect: () => {
        unassigned.reset();
        for (const group of this.groups)
          for (const name of group.jobs.unassigned) unassigned.set(labelsOf(group, name), 1);
      },
    });
    this.groupGauge(
      'leader_job_schedules_used_ratio',
      'Share of the limit on pending schedules that is used',
      (jobs) => jobs.usedShare,
    );
    this.groupGauge('leader_job_requests_waiting', 'Stored job requests that no leader has applied yet', (jobs) =>
      jobs.waitingRequests(),
    );
  }

  watch(group: WatchedGroup): void {
    this.groups.add(group);
    group.jobs.observe({
      around: ({ job, dueAt, attempt, recorded }, call) => {
        if (!recorded) return call();
        const labels = labelsOf(group, job);
        const lateMs = group.clock.epochMs() - dueAt.getTime();
        if (attempt === 1 && !Number.isNaN(lateMs)) this.lateness.observe(labels, Math.max(0, lateMs) / 1000);
        const startedAt = group.clock.now();
        const settled = (): void => this.duration.observe(labels, (group.clock.now() - startedAt) / 1000);
        const outcome = call();
        outcome.then(settled, settled);
        return outcome;
      },
      recorded: (job, { outcome, count }) =>
        this.runs.inc({ ...labelsOf(group, job), outcome }, count ?? uncountedTimes),
      rejected: (job) => this.rejections.inc(labelsOf(group, job)),
    });
  }

  /** @param read - Returns the gauge's value for a job, or undefined to export no value for that job. */
  private gauge(name: string, help: string, read: (job: JobStatus, now: number) => number | undefined): void {
    const gauge: Gauge = new Gauge({
      name,
      help,
      labelNames,
      registers: [this.registry],
      collect: () => {
        gauge.reset();
        this.forEachJob((labels, job, now) => {
          const value = read(job, now);
          if (value !== undefined) gauge.set(labels, value);
        });
      },
    });
  }

  private groupGauge(
    name: string,
    help: string,
    read: (jobs: GroupJobs) => number | Promise<number | undefined>,
  ): void {
    const collect = async (): Promise<void> => {
      const groups = [...this.groups].filter(({ jobs }) => jobs.isUsed);
      const values = await Promise.all(groups.map(async ({ config, jobs }) => ({ config, value: await read(jobs) })));
      gauge.reset();
      for (const { config, value } of values)
        if (value !== undefined) gauge.labels(config.name, config.nodeId).set(value);
    };
    const gauge = new Gauge({ name, help, labelNames: ['group', 'node'], registers: [this.registry], collect });
  }

  /**
   * Visits only the jobs that the code still declares. Deleted jobs stay in the replicated state for weeks, and an
   * alert on such a job could never resolve.
   */
  private forEachJob(visit: Visit): void {
    if (this.scraped === undefined) {
      // Prometheus collectors run synchronously in a scrape, so compute the job summaries once for all of them.
      this.scraped = [...this.groups].flatMap((group) =>
        group.jobs.lists
          .summaries()
          .filter(({ name }) => group.jobs.declares(name))
          .map((job): Parameters<Visit> => [labelsOf(group, job.name), job, group.clock.epochMs()]),
      );
      void Promise.resolve().then(() => (this.scraped = undefined));
    }
    for (const each of this.scraped) visit(...each);
  }
}

function labelsOf({ config }: WatchedGroup, name: string): Labels {
  return { group: config.name, node: config.nodeId, name };
}
