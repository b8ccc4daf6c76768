import { atLeader } from '../group/observing/leader-calls.js';
import { GroupCalls } from '../group/observing/group-calls.js';
import type { GroupReplica } from '../group/runtime/group-replica.js';
import type { JobLedger } from './core/job-ledger.js';
import type { JobCaller, JobReceipt, JobRequest } from './core/job-request.js';
import type { JobTarget } from './core/record-name.js';
import { DirectRequests } from './requests/direct-requests.js';
import { RequestLog } from './requests/request-log.js';
import { RequestOutbox } from './requests/request-outbox.js';
import type { ServerLog } from './requests/request-results.js';

/** How long a read of job state waits for a leader. It is short, because that state is needed most in an outage. */
const readTimeoutMs = 1000;

interface JobCallPorts {
  readonly replica: GroupReplica;
  readonly ledger: JobLedger;
  /** The group's log on PostgreSQL or etcd. Undefined with embedded Raft. */
  readonly server: ServerLog | undefined;
  /** Handles a job change, such as a pause, locally. It is called when this process is the leader. */
  take(request: JobRequest, timeoutMs: number): Promise<JobReceipt>;
  callerOf(target: JobTarget): JobCaller;
  /** Whether this process declares a job with run history that no leader has added to the `JobLedger` yet. */
  hasUnrecorded(): boolean;
  warn(text: string): void;
}

/** Owns the connections with which `LeaderJobs` changes jobs and waits for up-to-date job state, in any process. */
export class JobCalls {
  readonly outbox: RequestOutbox;
  /** Stores job changes (run, pause, ...) on PostgreSQL or etcd for the leader. Undefined with embedded Raft. */
  readonly requestLog: RequestLog | undefined;
  private readonly calls: GroupCalls;

  constructor(private readonly ports: JobCallPorts) {
    const { replica, ledger, server, take, callerOf, warn } = ports;
    const { name: group, auth, sharedLog: engine } = replica.config;
    this.calls = new GroupCalls(group, auth);
    this.requestLog = engine && server && new RequestLog(replica, ledger, engine, server, warn);
    const destination = this.requestLog ?? new DirectRequests({ replica, take, calls: () => this.callsToGroup() });
    this.outbox = new RequestOutbox(replica, ledger, destination, callerOf);
  }

  /** Waits until this replica has applied every job change that a leader recorded before the call. Rejects if it cannot. */
  async catchUp(timeoutMs = readTimeoutMs): Promise<void> {
    const { replica, server } = this.ports;
    const { clock } = replica.ports;
    const deadline = clock.now() + timeoutMs;
    // Just after startup, a leader must first add this process's jobs to the replicated job state (`hasUnrecorded`).
    const needsLeader = server === undefined || replica.status?.role === 'leader' || this.ports.hasUnrecorded();
    const index = needsLeader ? this.indexAtLeader(deadline) : server.readEnd();
    await new Promise<void>((resolve, reject) => {
      const timer = clock.setTimer(deadline, () => reject(replica.notLeader()));
      void index
        .then((end) => replica.applied(end, deadline))
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }

  ledgerChanged(): void {
    this.requestLog?.results.ledgerChanged();
  }

  async close(): Promise<void> {
    await Promise.all([this.calls.close(), this.requestLog?.close()]);
  }

  private indexAtLeader(deadline: number): Promise<number> {
    const { replica, server } = this.ports;
    return atLeader(replica, deadline, {
      send: async (leader, timeoutMs) => {
        if (replica.status?.role !== 'leader')
          return server?.readEnd() ?? this.callsToGroup().readIndex(leader, timeoutMs);
        if (this.ports.hasUnrecorded()) throw replica.notLeader();
        return (await replica.confirmLeadership(deadline)).index;
      },
      isRepeatable: true,
      noResponseError: () => replica.notLeader(),
    });
  }

  /** Returns the HTTP client. It sends the group id, so that another group at the leader's address rejects calls. */
  private callsToGroup(): GroupCalls {
    const identity = this.ports.replica.ports.peerIdentities?.own;
    if (identity?.isSettled === true) this.calls.groupId = identity.id;
    return this.calls;
  }
}
