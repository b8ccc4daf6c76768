import type { StoredRow } from './core/job-record.js';
import type { AttemptReport, ReportedEnd } from './ownership/attempt-report.js';
import { AttemptReporter } from './ownership/attempt-reporter.js';
import { OtherOwners, type OwnerState } from './ownership/other-owners.js';
import { OwnAttempts } from './ownership/own-attempts.js';
import { RequestFeed, type RequestFeedPorts, type RequestSource } from './requests/request-feed.js';
import { JobScheduler } from './scheduling/job-scheduler.js';
import type { SchedulerPorts } from './scheduling/scheduler-ports.js';

export interface JobRuntimePorts extends SchedulerPorts, RequestFeedPorts {
  /** The log of job requests on PostgreSQL or etcd. Undefined if requests reach the leader directly. */
  readonly requests: RequestSource | undefined;
  /** Reports to the current leader that this process is alive, and which of its job attempts have ended. */
  send(report: AttemptReport, sent: (isDelivered: boolean) => void): void;
  probeOwner(owner: SchedulerPorts['owner'], instance: string, callback: (state: OwnerState) => void): void;
  lost(name: string, instance: string, why: string): void;
  outcomeIgnored(row: StoredRow, end: ReportedEnd): void;
}

/**
 * Runs, in one process and across terms, the jobs whose runs are recorded in the replicated log. It has a scheduler
 * while the process leads, and tracks the process's job attempts for as long as they run. It uses callbacks instead of
 * promises, so that the simulator can run it in virtual time.
 */
export class JobRuntime {
  readonly own: OwnAttempts;
  readonly others: OtherOwners;
  readonly reporter: AttemptReporter;
  private current: JobScheduler | undefined;
  private feed: RequestFeed | undefined;

  /** @param previous - The runtime that this one replaces because the server has lost writes. */
  constructor(
    private readonly ports: JobRuntimePorts,
    previous?: JobRuntime,
  ) {
    const { bootId } = ports.owner;
    const changed = (name: string): void => {
      this.current?.review(name);
      this.reporter.report();
    };
    previous?.own.suspend({ ...ports, changed });
    this.own = previous?.own ?? new OwnAttempts({ ...ports, changed });
    this.others = new OtherOwners({ ...ports, bootId, changed: (name) => this.current?.review(name) });
    this.reporter = new AttemptReporter({ ...ports, bootId }, this.own);
  }

  /** The job scheduler, or undefined while this process is not the leader. */
  get scheduler(): JobScheduler | undefined {
    return this.current;
  }

  /** Starts the scheduler. Call it when this process leads and has applied all entries of earlier terms. */
  lead(term: number): void {
    if (this.current?.term === term) return;
    this.follow(undefined);
    this.current = new JobScheduler(term, this.ports, this.own, this.others);
    const { requests } = this.ports;
    this.feed = requests && new RequestFeed(this.current, requests, this.ports);
    this.others.lead(term);
  }

  /**
   * Stops the job scheduler, if there is one, because this process is not the leader.
   *
   * @param term - The newest known term, or undefined if there is no other leader to report job outcomes to.
   */
  follow(term: number | undefined): void {
    const { current, feed } = this;
    this.current = undefined;
    this.feed = undefined;
    feed?.end();
    this.others.stopLeading();
    current?.end();
    this.reporter.follow(term);
  }
}
