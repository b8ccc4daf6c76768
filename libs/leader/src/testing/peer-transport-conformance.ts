import assert from 'node:assert/strict';
import { isUint8Array } from 'node:util/types';
import type { LogIndex, Message, ReplicaId, Term } from '@quorumkit/raft';
import type { PeerReceiver, PeerTransport } from '../wire/transport/peer-transport.js';
import { describeBehaviours, type TestRunner } from './describe-behaviours.js';

/** The transports of members that can reach each other, with methods through which a test controls them. */
export interface TransportsUnderTest {
  /** The unopened transports of the members `a`, `b` and `c`, by member id. */
  readonly transports: ReadonlyMap<string, PeerTransport>;
  /** Makes the process of `id` appear to the other members to have exited. */
  kill(id: string): Promise<void>;
  dispose(): Promise<void>;
}

interface Station extends PeerReceiver {
  readonly received: { readonly from: string; readonly message: Message }[];
  readonly gone: string[];
  send(to: string, message: Message): void;
  close(): Promise<void>;
}

/**
 * Registers the conformance tests that every {@link PeerTransport} must pass. Call it in a spec file.
 *
 * @param name - The name of the implementation, which appears in the title of the suite.
 * @param create - Creates unopened transports for the members `a`, `b` and `c`. It is called once for each test, and
 * the transports are disposed of afterwards.
 * @param runner - The `describe` and `it` functions to use. The default is the test runner's globals.
 *
 * @example
 * ```ts
 * describePeerTransport('MyTransport', async () => createMyTransportsUnderTest());
 * ```
 */
export function describePeerTransport(
  name: string,
  create: () => Promise<TransportsUnderTest>,
  runner: TestRunner = globalThis as unknown as TestRunner,
): void {
  describeBehaviours(runner, `${name} as a peer transport`, create, behaviours);
}

const behaviours: Record<string, (network: TransportsUnderTest) => Promise<void>> = {
  'delivers a request and its response unchanged': async ({ transports }) => {
    const [a, b] = [open(transports, 'a'), open(transports, 'b')];
    const request = append(1, 3, [Buffer.from('one'), Buffer.alloc(0), Buffer.from([0, 255])]);
    const response: Message = {
      kind: 'appendResponse',
      requestId: 1,
      term: 7 as Term,
      matchIndex: 6 as LogIndex,
      conflict: undefined,
    };

    a.send('b', request);
    await until(() => b.received.length === 1, 'the request to arrive');
    b.send('a', response);
    await until(() => a.received.length === 1, 'the response to arrive');

    assert.deepEqual(plain(b.received), plain([{ from: 'a', message: request }]));
    assert.deepEqual(plain(a.received), plain([{ from: 'b', message: response }]));
  },

  'keeps the order of append requests to one peer': async ({ transports }) => {
    const [a, b] = [open(transports, 'a'), open(transports, 'b')];

    for (const requestId of [1, 2]) a.send('b', append(requestId, requestId, [Buffer.alloc(200_000)]));
    await until(() => b.received.length === 2, 'both to arrive');

    assert.deepEqual(
      b.received.map(({ message }) => message.requestId),
      [1, 2],
    );
  },

  'delivers heartbeats while appends await their responses': async ({ transports }) => {
    const [a, b] = [open(transports, 'a'), open(transports, 'b')];
    for (const requestId of [1, 2]) a.send('b', append(requestId, requestId, [Buffer.alloc(500_000)]));

    a.send('b', heartbeat(3));

    await until(() => b.received.some(({ message }) => message.requestId === 3), 'the heartbeat to arrive');
  },

  'delivers the newest of many heartbeats that get no response': async ({ transports }) => {
    const [a, b] = [open(transports, 'a'), open(transports, 'b')];

    for (let requestId = 1; requestId <= 50; requestId++) a.send('b', heartbeat(requestId));
    const responded = new Set<number>();
    await until(() => {
      for (const { message } of b.received) {
        if (responded.has(message.requestId)) continue;
        responded.add(message.requestId);
        b.send('a', { kind: 'heartbeatResponse', requestId: message.requestId, term: 7 as Term });
      }
      return responded.has(50);
    }, 'the newest to arrive');
  },

  'drops undeliverable messages without throwing': async ({ transports, kill }) => {
    const a = open(transports, 'a');
    open(transports, 'b');
    await kill('b');

    for (let requestId = 1; requestId <= 500; requestId++) {
      a.send('b', heartbeat(requestId));
      a.send('b', append(1000 + requestId, requestId, []));
      a.send('nobody', heartbeat(2000 + requestId));
    }
  },

  'reports a peer whose process has ended': async ({ transports, kill }) => {
    const [a, b] = [open(transports, 'a'), open(transports, 'b')];
    b.send('a', heartbeat(1));
    await until(() => a.received.length === 1, 'a first message');
    a.send('b', { kind: 'heartbeatResponse', requestId: 1, term: 7 as Term });
    await until(() => b.received.length === 1, 'its response');

    await kill('b');

    await until(() => a.gone.includes('b'), 'the end of b to be noticed');
  },

  'does not call its receiver after it was closed': async ({ transports }) => {
    const [a, b] = [open(transports, 'a'), open(transports, 'b')];

    await b.close();
    a.send('b', heartbeat(1));
    b.send('a', heartbeat(1));
    for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));

    assert.deepEqual(b.received, []);
  },
};

function open(transports: ReadonlyMap<string, PeerTransport>, id: string): Station {
  const transport = transports.get(id);
  assert.ok(transport, `the suite needs a transport ${id}`);
  const station: Station = {
    received: [],
    gone: [],
    message: (from, message) => void station.received.push({ from, message }),
    peerGone: (peer) => void station.gone.push(peer),
    dropped: () => undefined,
    send: (to, message) => transport.send({ from: id as ReplicaId, to: to as ReplicaId, message }),
    close: () => transport.close(),
  };
  transport.open(station);
  return station;
}

function heartbeat(requestId: number): Message {
  return { kind: 'heartbeatRequest', requestId, term: 7 as Term, commitIndex: 2 as LogIndex };
}

function append(requestId: number, prevLogIndex: number, datas: readonly Buffer[]): Message {
  const entries = datas.map((data, offset) => ({
    index: (prevLogIndex + 1 + offset) as LogIndex,
    term: 7 as Term,
    kind: 'command' as const,
    data,
  }));
  return {
    kind: 'appendRequest',
    requestId,
    term: 7 as Term,
    prevLogIndex: prevLogIndex as LogIndex,
    prevLogTerm: 6 as Term,
    commitIndex: 2 as LogIndex,
    entries,
  };
}

/** Converts binary data to plain arrays, so that a `Buffer` and a `Uint8Array` with the same bytes compare as equal. */
function plain(value: unknown): unknown {
  const replace = (_: string, field: unknown): unknown => (isUint8Array(field) ? [...field] : field);
  // The clone turns each `Buffer` into a `Uint8Array`, which has no `toJSON` method.
  return JSON.parse(JSON.stringify(structuredClone(value), replace));
}

async function until(condition: () => boolean, what: string): Promise<void> {
  const deadline = performance.now() + 20_000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`waited 20 s for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
}
