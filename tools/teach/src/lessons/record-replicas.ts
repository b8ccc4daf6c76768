import type { Entry, Envelope } from '@quorumkit/raft';
import type { SimulatedReplica } from '@quorumkit/raft/internal/testing';
import { describeRaftMessage } from '@toystore/simulate/recording/describe-raft-message';
import type { MessageDescription, Recorder } from '@toystore/simulate/recording/recorder';
import { logOf, replicaNames, type ThreeReplicas, valueOf } from './three-replicas.js';

type IsShown = (entry: Entry) => boolean;

/**
 * Records the replicas of a lesson with the values of their entries. It omits the entries that are not shown, and the
 * commits and messages that only concern those. What it records keeps its real indexes, terms and times.
 */
export function recordReplicas(group: ThreeReplicas, recorder: Recorder, isShown: IsShown): void {
  const { clock, network, replicas, listeners } = group;
  const polls = replicas.map((replica) => watchReplica(replica, recorder, isShown));
  recorder.now = () => clock.now;
  recorder.declare('replica', replicaNames);
  recorder.watch(() => {
    recorder.links(replicaNames, (from, to) => network.isCut(from, to));
    for (const poll of polls) poll();
  });
  recorder.look();
  clock.afterEvent = () => recorder.look();
  listeners.push({
    observe: ({ replica: { id }, effects }) => {
      for (const event of effects.trace) {
        if (event.kind === 'voteRefused') recorder.note(`${id} rejects ${event.candidate}: ${event.why}.`, id);
      }
    },
  });
  recordMessages(group, recorder, isShown);
}

function recordMessages(group: ThreeReplicas, recorder: Recorder, isShown: IsShown): void {
  const inFlight = new WeakMap<Envelope, () => void>();
  /** The display category of each shown request, by sender and request id. A response is shown if its request is. */
  const topics = new Map<string, MessageDescription['topic']>();
  group.network.onSend = (envelope) => {
    const { from, to, message } = envelope;
    const description = describeRaftMessage(message, valueOf);
    const key = `${description.isAnswer ? to : from} ${message.requestId}`;
    // A heartbeat that carries a new commit index is shown as announcing the commit, even while a read is waiting.
    const isReadRound =
      message.kind === 'heartbeatRequest' &&
      !recorder.hasChanged(from, `commit sent to ${to}`, message.commitIndex, 0) &&
      group.readingAt === from;
    // Heartbeats get a topic other than `heartbeat`, which the lesson player would hide. A lesson has no periodic
    // heartbeats: each one confirms a read or announces a commit.
    if (isReadRound) topics.set(key, 'other');
    else if (!description.isAnswer) {
      if (concerns(group, envelope, isShown))
        topics.set(key, description.topic === 'heartbeat' ? 'entries' : description.topic);
      else topics.delete(key);
    }
    const topic = topics.get(key);
    if (topic === undefined) return;
    const purpose = isReadRound && { label: `Heartbeat t${message.term}: quorum check for the read` };
    inFlight.set(envelope, recorder.send(from, to, { ...description, topic, ...purpose }));
  };
  group.network.rewrite = (envelope) => {
    if (group.replica(envelope.to).isUp) inFlight.get(envelope)?.();
    return envelope;
  };
}

/**
 * Whether a request involves an entry that the lesson shows: one that it carries, or the entry of the sender's log that
 * it refers to.
 */
function concerns(group: ThreeReplicas, { from, message }: Envelope, isShown: IsShown): boolean {
  const isShownAt = (index: number): boolean =>
    logOf(group.replica(from)).some((entry) => entry.index === index && isShown(entry));
  if (message.kind === 'heartbeatRequest') return isShownAt(message.commitIndex);
  return message.kind !== 'appendRequest' || isShownAt(message.prevLogIndex) || message.entries.some(isShown);
}

/** @returns a function that records what has changed at the replica since its last call. */
function watchReplica(replica: SimulatedReplica, recorder: Recorder, isShown: IsShown): () => void {
  const { id: node } = replica;
  let recorded: readonly Entry[] = [];
  return () => {
    recorder.process(node, replica.isUp ? 'running' : 'dead');
    if (!replica.isUp) return;
    const { status } = replica;
    if (recorder.hasChanged(node, 'life', replica.incarnation, 1)) {
      recorder.note(`${node} reads its term, vote and log from disk.`, node);
    }
    if (recorder.hasChanged(node, 'running', replica.isRunning, true)) {
      recorder.note(`${node} stops, because one of its assertions has failed.`, node);
    }
    recorder.role(node, status);
    const log = logOf(replica).filter(isShown);
    const lost = recorded.find(({ index, term }, offset) => log[offset]?.index !== index || log[offset].term !== term);
    const added = log.slice(lost === undefined ? recorded.length : recorded.indexOf(lost));
    if (lost !== undefined && added[0]?.index !== lost.index)
      recorder.add({ kind: 'entries', node, index: lost.index, terms: [] });
    for (const entry of added) {
      recorder.add({ kind: 'entries', node, index: entry.index, terms: [entry.term], values: [valueOf(entry)] });
    }
    recorded = log;
    const committedCount = log.filter(({ index }) => index <= status.commitIndex).length;
    if (recorder.hasChanged(node, 'committed', committedCount, 0)) recorder.commit(node, status.commitIndex);
  };
}
