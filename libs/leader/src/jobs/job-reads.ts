import { atLeader } from '../group/observing/leader-calls.js';
import type { GroupReplica } from '../group/runtime/group-replica.js';
import { sleep, within } from '../primitives/clock.js';
import type { RequestChannel } from './requests/request-channel.js';

const restartMs = 10;

interface JobsReader {
  readonly replica: GroupReplica;
  readonly requests: RequestChannel;
  readonly readEnd?: (() => Promise<number>) | undefined;
  readonly hasUnrecorded: () => boolean;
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
  const index = needsLeader ? indexAtLeader(reader, deadline) : readEnd();
  const applied = index.then((end) => replica.applied(end, deadline));
  return within(clock, deadline, applied, () => {
    const lacksLeader = needsLeader && replica.status?.leader === undefined;
    const slowness = `reading its jobs is slow, and took more than ${timeoutMs} ms`;
    return Promise.reject(lacksLeader ? replica.notLeader() : new Error(slowness));
  });
}

/** Queries a log index that covers every job change that a leader recorded before the call. */
export function indexAtLeader({ replica, requests, hasUnrecorded }: JobsReader, deadline: number): Promise<number> {
  return atLeader(replica, deadline, {
    send: async (leader, timeoutMs) => {
      if (replica.status?.role !== 'leader') return requests.readIndex(leader, timeoutMs);
      if (hasUnrecorded()) throw replica.notLeader();
      return (await replica.confirmLeadership(deadline)).index;
    },
    isRepeatable: true,
    noResponseError: () => replica.notLeader(),
  });
}
