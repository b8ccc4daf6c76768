import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageTrace, TracedMessage } from '@toystore/contracts';
import type { LocalStore } from '@toystore/lab';
import type { Recorder } from '@toystore/simulate/recording/recorder';

/** The poll interval for message traces. Replicas retain only their latest messages. */
const traceEveryMs = 100;
const statusEveryMs = 250;
/** The poll interval for crashes and partitions. It is short, because reading them needs no network call. */
const faultsEveryMs = 5;
/** How long the recorder waits for a message's second trace entry (the sender's or the receiver's), in ms. */
const pairingMs = 15_000;

/**
 * Records a store of real processes by polling the same endpoints as the `tools/lab` dashboard. Messages have their own
 * timestamps. Roles, logs and commits have the time at which they were observed.
 *
 * @returns a function that ends the recording. Await it before stopping the store.
 */
export function recordLiveStore(store: LocalStore, recorder: Recorder): () => Promise<void> {
  const startMs = machineMs();
  recorder.now = () => machineMs() - startMs;
  for (const { name, spec } of store.services) recorder.declare(spec.kind === 'order' ? 'replica' : spec.kind, [name]);
  const messages = new MessagePairs(recorder, startMs);
  const isRunning = (node: string) => store.services.some(({ name, state }) => name === node && state === 'running');

  let isOver = false;
  const every = async (pauseMs: number, poll: () => void | Promise<void>): Promise<void> => {
    while (!isOver) await Promise.all([poll(), sleep(pauseMs)]);
  };
  const polls = Promise.all([
    every(faultsEveryMs, () => recordFaults(store, recorder)),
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
    await polls;
  };
}

function recordFaults({ services, cuts }: LocalStore, recorder: Recorder): void {
  for (const { name, state } of services) recorder.process(name, state);
  recorder.links(
    services.map(({ name }) => name),
    (from, to) => cuts.some(({ a, b, oneWay }) => (a === from && b === to) || (!oneWay && a === to && b === from)),
  );
}

/** Merges the sender's and the receiver's trace entries into one message. */
class MessagePairs {
  sinceMs: number;
  private readonly reportedUntilMs = new Map<string, number>();
  private readonly halves = new Map<string, { atMs: number; heardMs: number | null }>();

  constructor(
    private readonly recorder: Recorder,
    private readonly startMs: number,
  ) {
    this.sinceMs = Math.floor(startMs);
  }

  add(traces: readonly MessageTrace[]): readonly MessageTrace[] {
    for (const { replica, nowMs, notes } of traces) {
      const knownMs = this.reportedUntilMs.get(replica) ?? this.startMs;
      for (const note of notes) if (note.atMs > knownMs) this.pair(note);
      this.reportedUntilMs.set(replica, nowMs);
    }
    if (traces.length > 0) this.sinceMs = Math.floor(Math.min(...traces.map(({ nowMs }) => nowMs)));
    for (const [key, { atMs }] of this.halves) if (atMs < this.recorder.now() - pairingMs) this.halves.delete(key);
    return traces;
  }

  private pair({ from, to, kind: topic, isAnswer: isResponse, request, isSent, text, ...note }: TracedMessage): void {
    const atMs = note.atMs - this.startMs;
    // A trace has no vote events, so votes are parsed from the message text.
    const term = Number(/vote for term (\d+)/.exec(text)?.[1] ?? 0);
    if (isSent && term > 0 && this.recorder.hasChanged(from, 'term of its vote', term)) {
      this.recorder.add({ kind: 'vote', node: from, candidate: isResponse ? to : from, term }, atMs);
    }
    const key = `${from} ${to} ${request} ${text}`;
    const half = this.halves.get(key);
    if (half === undefined || isSent === (half.heardMs === null)) {
      const heardMs = isSent ? null : atMs;
      this.halves.set(
        key,
        this.recorder.add({ kind: 'message', from, to, topic, isAnswer: isResponse, text, heardMs }, atMs),
      );
      return;
    }
    this.halves.delete(key);
    // Keep the receive time from preceding the send time, because the two processes' clocks may differ slightly.
    half.heardMs = Math.max(half.atMs, atMs);
    half.atMs = Math.min(half.atMs, atMs);
  }
}

function machineMs(): number {
  return performance.timeOrigin + performance.now();
}
