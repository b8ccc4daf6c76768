import assert from 'node:assert/strict';

import type { HttpTransport, TransportCall, TransportOptions } from '../transport/http-transport.js';
import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  isDefiniteFailure,
  type TransportError,
  UnexpectedAnswerError,
} from '../transport/transport-error.js';

import type { PeerAnswer, ScriptedPeer, SeenCall } from './scripted-peer.js';

export interface TransportUnderTest {
  readonly transport: HttpTransport;
  /** Stops the peer, so that nothing listens on its address. */
  stopPeer(): Promise<void>;
  /** Restarts the peer on the same address. */
  startPeer(): Promise<void>;
  /** Returns the number of connections opened so far. Transports without connections omit it. */
  readonly connections?: () => number;
  dispose(): Promise<void>;
}

/** Creates a transport whose peer behaves as the script `peer` specifies. */
export type TransportSetup = (
  peer: ScriptedPeer,
  options: Pick<TransportOptions, 'sign' | 'answerBytesMax'>,
) => Promise<TransportUnderTest>;

/** `describe` and `it` of any test runner. */
export interface TestRunner {
  describe(name: string, body: () => void): void;
  it(name: string, body: () => Promise<void>): void;
}

const generousMs = 60_000;
const shortMs = 50;

/**
 * Defines the conformance tests that every `HttpTransport` must pass. Call it in a spec file.
 *
 * It uses the global `describe` and `it` unless `runner` is given, and needs no assertion library.
 *
 * @example
 * describeHttpTransport('MyTransport', async (peer, options) => ({ transport, stopPeer, startPeer, dispose }));
 */
export function describeHttpTransport(
  name: string,
  setup: TransportSetup,
  runner: TestRunner = globalThis as unknown as TestRunner,
): void {
  runner.describe(`${name} as an HTTP transport`, () => {
    for (const [title, { peer, options, body }] of Object.entries(behaviours)) {
      runner.it(title, async () => {
        const seen: SeenCall[] = [];
        const underTest = await setup((call) => {
          seen.push(call);
          return peer(call);
        }, options ?? {});
        try {
          await body({ ...underTest, seen });
        } finally {
          await underTest.dispose();
        }
      });
    }
  });
}

interface Behaviour {
  readonly peer: ScriptedPeer;
  readonly options?: Pick<TransportOptions, 'sign' | 'answerBytesMax'>;
  readonly body: (test: TransportUnderTest & { readonly seen: readonly SeenCall[] }) => Promise<void>;
}

const echo: ScriptedPeer = ({ path, body }) => ({ kind: 'answer', status: 200, headers: { 'x-path': path }, body });
const always =
  (response: PeerAnswer): ScriptedPeer =>
  () =>
    response;
const get = (path: string, more: Partial<TransportCall> = {}): TransportCall => ({
  method: 'GET',
  path,
  deadlineMs: generousMs,
  ...more,
});

function assertFailure(
  call: Promise<unknown>,
  type: new (...args: never[]) => TransportError,
  { definite }: { readonly definite: boolean },
): Promise<void> {
  return assert.rejects(call, (error) => {
    assert.ok(error instanceof type, String(error));
    assert.deepEqual([error.definite, isDefiniteFailure(error)], [definite, definite]);
    return true;
  });
}

const behaviours: Record<string, Behaviour> = {
  'sends method, path, headers and body unchanged': {
    peer: always({ kind: 'answer', status: 200 }),
    body: async ({ transport, seen }) => {
      const headers = { 'content-type': 'application/json', 'x-mark': 'a b' };

      await transport.request({
        method: 'POST',
        path: '/a%2Fb?c=%C3%A9',
        headers,
        body: '{"é":1}',
        deadlineMs: generousMs,
      });

      assert.equal(seen.length, 1);
      assert.equal(seen[0]?.method, 'POST');
      assert.equal(seen[0]?.path, '/a%2Fb?c=%C3%A9');
      assert.equal(seen[0]?.headers['content-type'], 'application/json');
      assert.equal(seen[0]?.headers['x-mark'], 'a b');
      assert.equal(seen[0]?.body.toString(), '{"é":1}');
    },
  },
  'transfers binary bodies unchanged in both directions': {
    peer: echo,
    body: async ({ transport }) => {
      const body = Uint8Array.from({ length: 70_000 }, (_, offset) => offset % 251);

      const response = await transport.request({ method: 'POST', path: '/', body, deadlineMs: generousMs });

      assert.ok(response.body.equals(body));
    },
  },
  'returns status, headers and body': {
    peer: always({ kind: 'answer', status: 201, headers: { 'x-mark': 'yes' }, json: { ok: true } }),
    body: async ({ transport }) => {
      const response = await transport.request(get('/'));

      assert.equal(response.status, 201);
      assert.equal(response.headers['x-mark'], 'yes');
      assert.deepEqual(JSON.parse(response.body.toString()), { ok: true });
    },
  },
  'waits for a response even if the deadline exceeds the maximum timer delay': {
    peer: always({ kind: 'answer', status: 200 }),
    body: async ({ transport }) => {
      const response = await transport.request(get('/', { deadlineMs: Infinity }));

      assert.equal(response.status, 200);
    },
  },
  'gives back an empty body for 204': {
    peer: always({ kind: 'answer', status: 204 }),
    body: async ({ transport }) => {
      const response = await transport.request({ method: 'DELETE', path: '/', deadlineMs: generousMs });

      assert.deepEqual([response.status, response.body.length], [204, 0]);
    },
  },
  ...Object.fromEntries(
    [302, 400, 421, 500, 503].map((status): [string, Behaviour] => [
      `returns ${status} like any other response`,
      {
        peer: always({ kind: 'answer', status, headers: { location: '/elsewhere' } }),
        body: async ({ transport, seen }) => {
          const response = await transport.request(get('/'));

          assert.equal(response.status, status);
          assert.equal(seen.length, 1);
        },
      },
    ]),
  ),
  'signs exactly what it sends': {
    peer: always({ kind: 'answer', status: 200 }),
    options: {
      sign: ({ method, path, receiver, body }) => ({
        'x-signed': `${method} ${path} ${receiver} ${Buffer.from(body).toString('hex')}`,
      }),
    },
    body: async ({ transport, seen }) => {
      await transport.request({ method: 'PUT', path: '/x?y=1', body: 'é', deadlineMs: generousMs });

      assert.equal(seen[0]?.headers['x-signed'], 'PUT /x?y=1 peer c3a9');
    },
  },
  'matches each of many concurrent calls with its own response': {
    peer: echo,
    body: async ({ transport }) => {
      const responses = await Promise.all(Array.from({ length: 100 }, (_, call) => transport.request(get(`/${call}`))));

      assert.deepEqual(
        responses.map(({ headers }) => headers['x-path']),
        Array.from({ length: 100 }, (_, call) => `/${call}`),
      );
    },
  },
  'reuses its connection for sequential calls': {
    peer: echo,
    body: async ({ transport, connections }) => {
      for (let call = 0; call < 10; call += 1) await transport.request(get('/'));

      // A pool may open a second connection while it is still releasing the first.
      assert.ok(connections === undefined || connections() <= 2, `it made ${connections?.()} connections`);
    },
  },
  'reports a definite failure when no process listens': {
    peer: echo,
    body: async ({ transport, stopPeer }) => {
      await stopPeer();

      await assertFailure(transport.request(get('/')), ConnectionFailedError, { definite: true });
    },
  },
  'reaches a peer that came back': {
    peer: echo,
    body: async ({ transport, stopPeer, startPeer }) => {
      await transport.request(get('/'));
      await stopPeer();
      await assert.rejects(transport.request(get('/')));
      await startPeer();

      const response = await transport.request(get('/'));

      assert.equal(response.status, 200);
    },
  },
  'reports an unknown outcome when the connection breaks after the call was sent, and does not send it again': {
    peer: always({ kind: 'break_connection' }),
    body: async ({ transport, seen }) => {
      await assertFailure(transport.request(get('/')), ConnectionFailedError, { definite: false });
      assert.equal(seen.length, 1);
    },
  },
  'rejects a truncated response': {
    peer: always({ kind: 'break_answer' }),
    body: async ({ transport }) => {
      await assertFailure(transport.request(get('/')), ConnectionFailedError, { definite: false });
    },
  },
  ...Object.fromEntries(
    (['stay_silent', 'stall_answer'] as const).map((kind): [string, Behaviour] => [
      `fails at the deadline when the peer’s behaviour is ${kind}`,
      {
        peer: ({ method }) => (method === 'POST' ? { kind } : { kind: 'answer', status: 200, body: new Uint8Array() }),
        body: async ({ transport, seen }) => {
          // Warm up first: on a busy machine, loading the HTTP client and connecting can outlast the deadline.
          await transport.request(get('/'));

          // A stall can still use up the deadline before the call is sent, which is rightly a definite failure.
          for (let deadlineMs = shortMs; ; deadlineMs *= 2) {
            const call = transport.request({ method: 'POST', path: '/', deadlineMs });
            const error = await call.catch((cause: unknown) => cause);
            const isUnsent =
              error instanceof DeadlineExceededError && error.definite && seen.every(({ method }) => method !== 'POST');
            if (!isUnsent) return assertFailure(call, DeadlineExceededError, { definite: false });
          }
        },
      },
    ]),
  ),
  'sends nothing when the deadline has passed': {
    peer: echo,
    body: async ({ transport, seen }) => {
      await assertFailure(transport.request(get('/', { deadlineMs: 0 })), DeadlineExceededError, { definite: true });
      assert.equal(seen.length, 0);
    },
  },
  'sends nothing when the caller has already aborted': {
    peer: echo,
    body: async ({ transport, seen }) => {
      await assertFailure(transport.request(get('/', { signal: AbortSignal.abort() })), CallAbortedError, {
        definite: true,
      });
      assert.equal(seen.length, 0);
    },
  },
  'reports an unknown outcome when the caller aborts a call in flight': {
    peer: (call) => {
      giveUp.get(call.path)?.();
      return { kind: 'stay_silent' };
    },
    body: async ({ transport }) => {
      const abort = new AbortController();
      giveUp.set('/given-up', () => abort.abort());

      await assertFailure(transport.request(get('/given-up', { signal: abort.signal })), CallAbortedError, {
        definite: false,
      });
    },
  },
  'rejects a response that exceeds the size limit': {
    peer: always({ kind: 'answer', status: 200, body: new Uint8Array(2000) }),
    options: { answerBytesMax: 1000 },
    body: async ({ transport }) => {
      await assertFailure(transport.request(get('/')), UnexpectedAnswerError, { definite: false });
    },
  },
  'fails calls after it was closed': {
    peer: echo,
    body: async ({ transport }) => {
      await transport.request(get('/'));
      await transport.close();

      await assertFailure(transport.request(get('/')), ConnectionFailedError, { definite: true });
    },
  },
};

const giveUp = new Map<string, () => void>();
