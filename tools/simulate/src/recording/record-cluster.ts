import type { Envelope } from '@quorumkit/raft';
import type { SimulatedCluster } from '@quorumkit/raft/testing';
import type { Observation, SimulatedReplica } from '@quorumkit/raft/internal/testing';
import { describeRaftMessage } from './describe-raft-message.js';
import type { Recorder } from './recorder.js';

export type RecordedCluster = Pick<SimulatedCluster, 'clock' | 'network' | 'replicas' | 'listeners'>;

/** When a replica's log changes, only this many entries at its end are compared with the recording. */
const entriesSeen = 256;

/** Records a simulated group whose replicas have been started. */
export function recordCluster(
  { clock, network, replicas, listeners }: RecordedCluster,
  recorder: Recorder,
  describe: typeof describeRaftMessage = describeRaftMessage,
): void {
  const names = replicas.map(({ id }) => id);
  recorder.now = () => clock.now;
  recorder.declare('replica', names);
  recorder.watch(() => {
    recorder.links(names, (from, to) => network.isCut(from, to));
    for (const replica of replicas) recordState(replica, recorder);
  });
  recorder.look();
  clock.afterEvent = () => recorder.look();
  listeners.push({ observe: (observation) => noteDecisions(observation, recorder) });

  const inFlight = new WeakMap<Envelope, () => void>();
  const { onSend, rewrite } = network;
  network.onSend = (envelope) => {
    onSend(envelope);
    inFlight.set(envelope, recorder.send(envelope.from, envelope.to, describe(envelope.message)));
  };
  network.rewrite = (envelope) => {
    if (replicas.some(({ id, isUp }) => id === envelope.to && isUp)) inFlight.get(envelope)?.();
    return rewrite(envelope);
  };
}

function recordState(replica: SimulatedReplica, recorder: Recorder): void {
  const { id, isUp, isRunning } = replica;
  recorder.process(id, isRunning ? 'running' : isUp ? 'paused' : 'dead');
  if (!isUp) return;
  const { status } = replica;
  const { firstLogIndex, lastLogIndex, lastLogTerm } = status;
  if (recorder.hasChanged(id, 'life', replica.incarnation, 1))
    recorder.note(`${id} reads its term, vote and log from disk.`, id);
  recorder.role(id, status);
  if (recorder.hasChanged(id, 'last entry', `${lastLogIndex} ${lastLogTerm}`)) {
    const first = Math.max(1, Math.min(firstLogIndex, lastLogIndex), lastLogIndex - entriesSeen);
    const termAt = (_unused: unknown, offset: number): number => replica.termAt(first + offset) ?? lastLogTerm;
    recorder.log(id, first, Array.from({ length: lastLogIndex - first + 1 }, termAt));
  }
  recorder.commit(id, status.commitIndex);
}

function noteDecisions({ replica: { id }, effects }: Observation, recorder: Recorder): void {
  for (const event of effects.trace) {
    if (event.kind === 'voteRefused') {
      recorder.note(`${id} rejects ${event.candidate}: ${event.why.replace('pre-vote: ', '')}.`, id);
    }
  }
  for (const { index } of effects.reads) {
    recorder.note(index === undefined ? `${id} rejects a read.` : `${id} serves a read as of entry ${index}.`, id);
  }
}
