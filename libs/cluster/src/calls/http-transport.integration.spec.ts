import { HttpService } from '@nestjs/axios';
import { describe, expect, it } from '@jest/globals';
import { type HttpTransport, type TransportOptions, UndiciTransport } from '@toystore/contracts';
import {
  describeHttpTransport,
  LoopbackPeer,
  MemoryTransport,
  type PeerAnswer,
  type SeenCall,
  type TransportSetup,
} from '@toystore/contracts/testing';
import axios, { AxiosError } from 'axios';
import { AxiosTransport } from './axios-transport.js';

const overLoopback =
  (create: (options: TransportOptions) => HttpTransport): TransportSetup =>
  async (script, options) => {
    const peer = new LoopbackPeer(script);
    const transport = create({ ...options, baseUrl: await peer.start(), receiver: 'peer' });
    return {
      transport,
      stopPeer: () => peer.stop(),
      startPeer: async () => void (await peer.start()),
      connections: () => peer.connections,
      dispose: async () => {
        await transport.close();
        await peer.stop();
      },
    };
  };

const overMemory: TransportSetup = async (script, options) => {
  let isListening = true;
  const refuse: PeerAnswer = { kind: 'refuse_connection' };
  const transport = new MemoryTransport((call) => (isListening ? script(call) : refuse), 'peer', options);
  return {
    transport,
    stopPeer: async () => void (isListening = false),
    startPeer: async () => void (isListening = true),
    dispose: () => transport.close(),
  };
};

const transports: [string, TransportSetup][] = [
  ['UndiciTransport', overLoopback((options) => new UndiciTransport(options))],
  ['AxiosTransport', overLoopback((options) => new AxiosTransport(new HttpService(axios.create()), options))],
  ['MemoryTransport', overMemory],
];

for (const [name, setup] of transports) describeHttpTransport(name, setup, { describe, it });

describe.each(transports)('the HTTP transport %s', (_name, setup) => {
  const deadlineMs = 60_000;
  const rejection: PeerAnswer = {
    kind: 'answer',
    status: 401,
    headers: { 'www-authenticate': 'Test challenge="c"' },
    json: { detail: 'no' },
  };

  async function post(
    script: (call: SeenCall) => PeerAnswer,
    signAgain: (refusedWith: string) => Record<string, string> = (refusedWith) => ({ 'x-signed': refusedWith }),
  ): Promise<{ outcome: unknown; signatures: unknown[] }> {
    const signatures: unknown[] = [];
    const { transport, dispose } = await setup(
      (call) => {
        signatures.push(call.headers['x-signed']);
        return script(call);
      },
      {
        sign: ({ refusedWith, isRepeatable }) =>
          refusedWith === undefined ? { 'x-signed': `first, ${isRepeatable}` } : signAgain(refusedWith),
      },
    );
    const outcome = await transport.request({ method: 'POST', path: '/', body: 'x', deadlineMs }).then(
      ({ status, body }) => `${status} ${body.toString()}`,
      ({ code, definite }: { code: string; definite: boolean }) => ({ code, definite }),
    );
    await dispose();
    return { outcome, signatures };
  }
  const isFirst = ({ headers }: SeenCall): boolean => String(headers['x-signed']).startsWith('first');
  const first = 'first, true';
  const second = 'Test challenge="c"';

  it('signs a call again after a 401, and retries it once', async () => {
    const response: PeerAnswer = { kind: 'answer', status: 200, json: 'yes' };

    expect(await post((call) => (isFirst(call) ? rejection : response))).toEqual({
      outcome: '200 "yes"',
      signatures: [first, second],
    });
  });

  it('retries a 401 at most once, and only if it can sign the request with a new signature', async () => {
    const outcome = '401 {"detail":"no"}';

    expect(await post(() => rejection)).toEqual({ outcome, signatures: [first, second] });
    expect(
      await post(
        () => rejection,
        () => ({}),
      ),
    ).toEqual({ outcome, signatures: [first] });
  });

  it('reports an unknown outcome when the connection breaks during the retry after a 401', async () => {
    expect(await post((call) => (isFirst(call) ? rejection : { kind: 'break_connection' }))).toEqual({
      outcome: { code: 'CONNECTION_FAILED', definite: false },
      signatures: [first, second],
    });
  });

  it('does not request compressed responses, because it cannot decompress them', async () => {
    const encodings: unknown[] = [];

    await post(({ headers }) => {
      encodings.push(headers['accept-encoding'] ?? 'identity');
      return { kind: 'answer', status: 204 };
    });

    expect(encodings).toEqual(['identity']);
  });
});

describe('AxiosTransport', () => {
  const failing = (cause: object): AxiosTransport =>
    new AxiosTransport(
      new HttpService(
        axios.create({
          adapter: (config) =>
            Promise.reject(AxiosError.from(Object.assign(new Error('failed'), cause), undefined, config)),
        }),
      ),
      { baseUrl: 'http://127.0.0.1:1', receiver: 'peer' },
    );
  it('reports a call as not sent when its deadline passes while it waits for a connection', async () => {
    const { promise: isBusy, resolve: arrived } = Promise.withResolvers<void>();
    const peer = new LoopbackPeer(() => {
      arrived();
      return { kind: 'stay_silent' };
    });
    const transport = new AxiosTransport(new HttpService(), {
      baseUrl: await peer.start(),
      receiver: 'peer',
      connections: 1,
    });
    const abort = new AbortController();
    const sent = transport.request({ method: 'POST', path: '/', deadlineMs: 60_000, signal: abort.signal });
    await isBusy;

    const waiting = transport.request({ method: 'POST', path: '/', deadlineMs: 50 });

    await expect(waiting).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED', definite: true });
    abort.abort();
    await expect(sent).rejects.toMatchObject({ code: 'CALL_ABORTED', definite: false });
    await transport.close();
    await peer.stop();
  });

  const connecting = { code: 'EHOSTUNREACH', syscall: 'connect' };

  it.each<[string, object, boolean]>([
    ['a host that cannot be reached', connecting, true],
    ['a failed DNS lookup', { code: 'ENOTFOUND', syscall: 'getaddrinfo' }, true],
    [
      'a host with two addresses that cannot be reached',
      { code: 'EHOSTUNREACH', errors: [connecting, connecting] },
      true,
    ],
    ['a host that became unreachable during a read', { code: 'EHOSTUNREACH', syscall: 'read' }, false],
    ['a network that became unreachable during a write', { code: 'ENETUNREACH', syscall: 'write' }, false],
  ])(
    'reports a failed call as definitely not sent only if it failed before a connection was established (%s)',
    async (_label, cause, definite) => {
      const failure = failing(cause).request({ method: 'POST', path: '/', deadlineMs: 60_000 });

      await expect(failure).rejects.toMatchObject({ code: 'CONNECTION_FAILED', definite });
    },
  );
});
