import type { GroupElection } from '../../src/group/election/group-election.js';
import type { GroupExtension } from '../../src/group/runtime/group-extension.js';
import type { GroupReplica } from '../../src/group/runtime/group-replica.js';
import { GroupJobs } from '../../src/jobs/group-jobs.js';
import { ScheduledJobs } from '../../src/jobs/nest/scheduled-jobs.js';
import type { ScheduledInterval } from '../../src/jobs/nest/scheduled-method.js';
import { OwnerProbe } from '../../src/jobs/reports/owner-probe.js';
import type { ReportChannel } from '../../src/jobs/reports/report-channel.js';
import { DirectRequests } from '../../src/jobs/requests/direct-requests.js';
import type { Clock } from '../../src/primitives/clock.js';

export interface PlacedJob extends Partial<ScheduledInterval> {
  readonly name: string;
  /** The members that declare the job. By default, all do. */
  readonly on?: readonly string[];
}

interface Host {
  readonly id: string;
  readonly clock: Clock;
  readonly election: GroupElection;
  readonly replica: () => GroupReplica | undefined;
  readonly send: ReportChannel['send'];
}

const nothing = (): void => undefined;

/** Gives a simulated member the real scheduler, and the real takeover for jobs. */
export function placeJobs(
  all: readonly PlacedJob[],
  { id, clock, election, replica, send }: Host,
): { jobs: GroupJobs; scheduled: ScheduledJobs; extension: GroupExtension } {
  const jobs = new GroupJobs(replica, 'main', election);
  const defaults = { intervalMs: 1000, options: {}, run: nothing, registeredAs: undefined };
  const intervals = all.filter(({ on = [id] }) => on.includes(id)).map((job) => ({ ...defaults, ...job }));
  const logger = { log: nothing, warn: nothing, error: nothing };
  const scheduled = new ScheduledJobs({ intervals, crons: [] }, { clock, jobs }, undefined, logger);
  const extension = jobs.extension({
    bootId: id,
    probe: new OwnerProbe({ status: async () => ({ kind: 'silent', why: 'not simulated' }) }, { id, ownsUrl: false }),
    openReports: () => ({ isDurable: false, send }),
    openRequests: (ports) => new DirectRequests(ports),
  });
  return { jobs, scheduled, extension };
}
