import { atLeader } from '../group/observing/leader-calls.js';
import type { GroupReplica } from '../group/runtime/group-replica.js';
import { sleep } from '../primitives/clock.js';
import type { RequestChannel } from './requests/request-channel.js';

const restartMs = 10;
/** How long a read waits for a leader to apply the calls that have resolved without its result. */
const settleMs = 500;

interface JobsReader {
  readonly replica: GroupReplica;
  readonly requests: RequestChannel;
  readonly readEnd?: (() => Promise<number>) | undefined;
  hasUnrecorded(): boolean;
}

/** Brings this process's job records up to date before a read, and knows how old they are if that fails. */
export class JobReads {
  /** When each replica's latest successful `catchUp` began, by the monotonic clock. */
  private readonly confirmedAt = new WeakMap<GroupReplica, number>();

  /** @param reader - Throws `GroupStoppedError` unless the replica is open. */
  constructor(
    private readonly reader: () => JobsReader,
    private readonly replica: () => GroupReplica | undefined,
  ) {}

  catchUp(timeoutMs: number): Promise<void> {
    const { replica } = this.reader();
    return this.confirm(timeoutMs).catch(async (error: unknown) => {
      if (this.replica() === replica) throw error;
      // The server has lost writes. The ledger is empty until the new replica has started and read the log.
      await sleep(replica.ports.clock, restartMs);
      await this.confirm(timeoutMs);
    });
  }

  /**
   * Returns undefined if a `catchUp` that began at or after `since` has succeeded. Otherwise, returns for how long the
   * replica may have missed job changes, in ms, which is Infinity if it was never known to be up to date.
   */
  unconfirmedMs(since: number): number | undefined {
    const replica = this.replica();
    if (replica === undefined) return Infinity;
    const confirmedAt = this.confirmedAt.get(replica) ?? -Infinity;
    return confirmedAt >= since ? undefined : Math.min(replica.ports.clock.now() - confirmedAt, stateAgeMsOf(replica));
  }

  private async confirm(timeoutMs: number): Promise<void> {
    const reader = this.reader();
    const { replica } = reader;
    const began = replica.ports.clock.now();
    await catchUpReplica(reader, timeoutMs);
    this.confirmedAt.set(replica, Math.max(began, this.confirmedAt.get(replica) ?? began));
  }
}

/** Returns the time in ms since the replica last received news of the log. Infinity while it has not applied that. */
function stateAgeMsOf(replica: GroupReplica): number {
  const { status, state, ports } = replica;
  const isApplied = status && state.appliedIndex >= Math.max(status.commitIndex, ports.engine.indexAtOpen ?? 0);
  return isApplied ? replica.running.leaderContactAgeMs() : Infinity;
}

/** Waits until one replica has every job change that a leader recorded before the call. Rejects if it cannot. */
function catchUpReplica(reader: JobsReader, timeoutMs: number): Promise<void> {
  const { replica, readEnd } = reader;
  const { clock } = replica.ports;
  const deadline = clock.now() + timeoutMs;
  // Just after startup, a leader must first add this process's jobs to the replicated job state (`hasUnrecorded`).
  const needsLeader = readEnd === undefined || replica.status?.role === 'leader' || reader.hasUnrecorded();
  const settled = Promise.allSettled([reader.requests.settle?.(clock.now() + Math.min(settleMs, timeoutMs / 2))]);
  const index = settled.then(() => (needsLeader ? indexAtLeader(reader, deadline) : readEnd()));
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(deadline, () => {
      const lacksLeader = needsLeader && replica.status?.leader === undefined;
      reject(
        lacksLeader ? replica.notLeader() : new Error(`reading its jobs is slow, and took more than ${timeoutMs} ms`),
      );
    });
    void index
      .then((end) => replica.applied(end, deadline))
      .then(resolve, reject)
      .finally(() => timer.cancel());
  });
}

function indexAtLeader(reader: JobsReader, deadline: number): Promise<number> {
  const { replica, requests } = reader;
  return atLeader(replica, deadline, {
    send: async (leader, timeoutMs) => {
      if (replica.status?.role !== 'leader') return requests.readIndex(leader, timeoutMs);
      if (reader.hasUnrecorded()) throw replica.notLeader();
      return (await replica.confirmLeadership(deadline)).index;
    },
    isRepeatable: true,
    noResponseError: () => replica.notLeader(),
  });
}
