import type { GroupReplica } from '../group/runtime/group-replica.js';
import type { OwnerProbe } from './reports/owner-probe.js';
import type { ReportChannel } from './reports/report-channel.js';
import type { RequestChannel, RequestChannelPorts } from './requests/request-channel.js';

/** The connections through which this process's jobs communicate with other processes. */
export interface JobLinks {
  readonly bootId: string;
  readonly probe: OwnerProbe;
  /** Creates the channel for job outcomes. Undefined in a non-member process, and with a custom transport. */
  readonly openReports?: ((replica: GroupReplica) => ReportChannel) | undefined;
  readonly openRequests: (ports: RequestChannelPorts) => RequestChannel;
  /** Queries the last log index without a leader. Only PostgreSQL and etcd can do that. */
  readonly readEnd?: (() => Promise<number>) | undefined;
  readonly isLeaderReluctant?: () => boolean;
  /** Called with the names of the group's jobs when a leader has published them, and when this process begins to lead. */
  readonly sawJobs?: ((names: readonly string[], role: { readonly isLeading: boolean }) => void) | undefined;
}

export interface GroupJobsOptions {
  /** The maximum number of job schedules that can be created at run time. */
  readonly schedulesMax?: number | undefined;
  /** Set if the `pauseJobs` option is set. It marks the jobs that were paused (see `InitialPause`). */
  readonly pauseMark?: string | undefined;
}
