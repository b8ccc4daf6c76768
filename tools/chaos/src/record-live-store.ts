import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageTrace, TracedMessage } from '@toystore/contracts';
import type { LocalStore } from '@toystore/lab';
import type { Recorder } from '@toystore/simulate/recording/recorder';

/** Between two questions to the replicas, which keep only their latest messages. */
const traceEveryMs = 100;
const statusEveryMs = 250;
/** Deaths and cuts are known without asking anybody. */
const faultsEveryMs = 5;
/** A message that one end has told of waits so long for the word of the other. */
const pairingMs = 15_000;

/**
 * Records a store of real processes from what the lab page asks them too. Messages have their own times; roles, logs and
 * commits have the time at which they were seen.
 *
 * @returns what ends the recording; to be awaited before the store is stopped
 */
export function recordLiveStore(store: LocalStore, recorder: Recorder): () => Promise<void> {
  const startMs = machineMs();
  recorder.now = () => machineMs() - startMs;
  for (const { name, spec } of store.services) recorder.declare(spec.kind === 'order' ? 'replica' : spec.kind, [name]);
  const messages = new MessagePairs(recorder, startMs);
  const isRunning = (node: string) => store.services.some(({ name, state }) => name === node && state === 'running');

  let isOver = false;
  const every = async (pauseMs: number, look: () => void | Promise<void>): Promise<void> => {
    while (!isOver) await Promise.all([look(), sleep(pauseMs)]);
  };
  const looks = Promise.all([
    every(faultsEveryMs, () => lookAtFaults(store, recorder)),
    every(traceEveryMs, async () => {
      for (const { replica, entries, commitIndex } of messages.add(await store.messageTraces(messages.sinceMs))) {
        if (!isRunning(replica)) continue;
        if (entries[0] !== undefined)
          recorder.log(
            replica,
            entries[0].index,
            entries.map(({ term }) => term),
          );
        recorder.commit(replica, commitIndex);
      }
    }),
    every(statusEveryMs, async () => {
      for (const { name: node, kind, role, term, orders } of (await store.status()).services) {
        if (!isRunning(node)) continue;
        if (role !== null && term !== null) recorder.role(node, { role, term });
        if (kind === 'order' && orders !== null)
          recorder.value({ node, topic: 'order', key: 'orders', value: String(orders) });
      }
    }),
  ]).catch((error: unknown) => recorder.note(`From here on the recording is incomplete: ${String(error)}`));
  return async () => {
    isOver = true;
    await looks;
  };
}

function lookAtFaults({ services, cuts }: LocalStore, recorder: Recorder): void {
  for (const { name, state } of services) recorder.process(name, state);
  recorder.links(
    services.map(({ name }) => name),
    (from, to) => cuts.some(({ a, b, oneWay }) => (a === from && b === to) || (!oneWay && a === to && b === from)),
  );
}

/** Makes one message of what its sender and its receiver have noted. */
class MessagePairs {
  sinceMs: number;
  private readonly toldUntilMs = new Map<string, number>();
  private readonly halves = new Map<string, { atMs: number; heardMs: number | null }>();

  constructor(
    private readonly recorder: Recorder,
    private readonly startMs: number,
  ) {
    this.sinceMs = Math.floor(startMs);
  }

  add(traces: readonly MessageTrace[]): readonly MessageTrace[] {
    for (const { replica, nowMs, notes } of traces) {
      const knownMs = this.toldUntilMs.get(replica) ?? this.startMs;
      for (const note of notes) if (note.atMs > knownMs) this.pair(note);
      this.toldUntilMs.set(replica, nowMs);
    }
    if (traces.length > 0) this.sinceMs = Math.floor(Math.min(...traces.map(({ nowMs }) => nowMs)));
    for (const [key, { atMs }] of this.halves) if (atMs < this.recorder.now() - pairingMs) this.halves.delete(key);
    return traces;
  }

  private pair({ from, to, kind: topic, isAnswer, request, isSent, text, ...note }: TracedMessage): void {
    const atMs = note.atMs - this.startMs;
    // A trace tells of votes only in the words of their messages.
    const term = Number(/vote for term (\d+)/.exec(text)?.[1] ?? 0);
    if (isSent && term > 0 && this.recorder.hasChanged(from, 'term of its vote', term)) {
      this.recorder.add({ kind: 'vote', node: from, candidate: isAnswer ? to : from, term }, atMs);
    }
    const key = `${from} ${to} ${request} ${text}`;
    const half = this.halves.get(key);
    if (half === undefined || isSent === (half.heardMs === null)) {
      const heardMs = isSent ? null : atMs;
      this.halves.set(key, this.recorder.add({ kind: 'message', from, to, topic, isAnswer, text, heardMs }, atMs));
      return;
    }
    this.halves.delete(key);
    // The clocks of two processes differ a little.
    half.heardMs = Math.max(half.atMs, atMs);
    half.atMs = Math.min(half.atMs, atMs);
  }
}

function machineMs(): number {
  return performance.timeOrigin + performance.now();
}
