import { atLeader } from '../group/observing/leader-calls.js';
import type { GroupReplica } from '../group/runtime/group-replica.js';
import type { RequestChannel } from './requests/request-channel.js';

interface JobsReader {
  readonly replica: GroupReplica;
  readonly requests: RequestChannel;
  readonly readEnd?: (() => Promise<number>) | undefined;
  hasUnrecorded(): boolean;
}

/** Waits until one replica has every job change that a leader recorded before the call. Rejects if it cannot. */
export function catchUpReplica(reader: JobsReader, timeoutMs: number): Promise<void> {
  const { replica, readEnd } = reader;
  const { clock } = replica.ports;
  const deadline = clock.now() + timeoutMs;
  // Just after startup, a leader must first add this process's jobs to the replicated job state (`hasUnrecorded`).
  const needsLeader = readEnd === undefined || replica.status?.role === 'leader' || reader.hasUnrecorded();
  const index = needsLeader ? indexAtLeader(reader, deadline) : readEnd();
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
