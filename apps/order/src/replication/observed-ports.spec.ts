import { describe, expect, it } from '@jest/globals';
import type { LogStore, PeerReceiver, PeerTransport } from '@quorumkit/leader';
import { MessageTracer } from '@toystore/demo/message-trace';
import { observedPorts } from './observed-ports.js';

type Batch = Parameters<LogStore['append']>[0];

function recorded() {
  let nowMs = 1_000;
  let receiver: PeerReceiver | undefined;
  const sent: unknown[] = [];
  const tracer = new MessageTracer('order-1', () => nowMs);
  const { store, transport } = observedPorts('order-1', tracer);
  const log = store?.({
    open: () => Promise.resolve({ entries: entries(3, 5, 1) }),
    append: () => Promise.resolve(),
  } as unknown as LogStore) as LogStore;
  const peers = transport?.({
    open: (given: PeerReceiver) => (receiver = given),
    send: (envelope: unknown) => sent.push(envelope),
  } as unknown as PeerTransport) as PeerTransport;
  const received: unknown[] = [];
  peers.open({ message: (...message: unknown[]) => received.push(message) } as unknown as PeerReceiver);
  return {
    tracer,
    log,
    sent,
    received,
    at: (ms: number) => (nowMs = ms),
    send: (message: object) => peers.send({ from: 'order-1', to: 'order-2', message } as never),
    receive: (message: object) => receiver?.message('order-2' as never, message as never),
  };
}

function entries(from: number, to: number, term: number): { index: number; term: number }[] {
  return Array.from({ length: to - from + 1 }, (_, offset) => ({ index: from + offset, term }));
}

describe('the MessageTracer of an order replica', () => {
  it('reports the last entries of the replica’s log, also after the log was truncated', async () => {
    const { tracer, log } = recorded();
    await log.open();
    await log.append({ truncateFrom: 5, entries: entries(5, 6, 2) } as unknown as Batch);

    expect(tracer.trace(undefined).entries).toEqual([...entries(3, 4, 1), ...entries(5, 6, 2)]);

    await log.append({ entries: entries(40, 60, 3) } as unknown as Batch);
    expect(tracer.trace(undefined).entries).toEqual(entries(49, 60, 3));
  });

  it('records sent and received Raft messages only while a client is polling, and delays no message', () => {
    const { tracer, send, receive, at, sent, received } = recorded();
    send({ kind: 'heartbeatRequest', requestId: 1, term: 4, commitIndex: 9 });
    expect(tracer.trace(0)).toMatchObject({ commitIndex: 9, notes: [] });

    at(1_500);
    send({ kind: 'voteRequest', requestId: 2, term: 5 });
    receive({ kind: 'voteResponse', requestId: 2, term: 5, granted: true });

    expect(tracer.trace(1_000).notes).toEqual([
      {
        from: 'order-1',
        to: 'order-2',
        kind: 'vote',
        isAnswer: false,
        request: 2,
        isSent: true,
        atMs: 1_500,
        text: 'RequestVote: requests a vote for term 5',
      },
      {
        from: 'order-2',
        to: 'order-1',
        kind: 'vote',
        isAnswer: true,
        request: 2,
        isSent: false,
        atMs: 1_500,
        text: 'RequestVote response: grants a vote for term 5',
      },
    ]);
    expect(tracer.trace(1_500).notes).toEqual([]);
    expect([sent.length, received.length]).toEqual([2, 1]);

    at(20_000);
    send({ kind: 'voteRequest', requestId: 3, term: 6 });
    expect(tracer.trace(0).notes).toEqual([]);
  });
});
