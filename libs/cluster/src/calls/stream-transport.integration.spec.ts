import { createServer, type Server } from 'node:http';
import type { Socket } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import { type HostedCall, StreamHost } from '@quorumkit/leader/internal';
import { UndiciTransport } from '@toystore/contracts';
import { describeHttpTransport, LoopbackPeer, type ScriptedPeer } from '@toystore/contracts/testing';
import { freePort } from '@quorumkit/leader/testing';
import { callStreamPath, callStreamPurpose, StreamTransport } from './stream-transport.js';

const deriveKey = (purpose: string): Uint8Array => Buffer.alloc(32, purpose);

/** Creates a handler that serves calls on a stream from a script, as `LoopbackPeer` does over HTTP. */
const serve =
  (script: ScriptedPeer) =>
  async ({ head, body, answer: reply, connection }: HostedCall): Promise<void> => {
    const [method, path, headers] = JSON.parse(head) as [never, string, Record<string, string>];
    const done = await script({ method, path, headers, body: Buffer.from(body) });
    if (done.kind === 'answer') {
      const text = done.json === undefined ? Buffer.from(done.body ?? []) : Buffer.from(JSON.stringify(done.json));
      reply(JSON.stringify([done.status, done.headers ?? {}]), text);
    } else if (done.kind.startsWith('break')) connection.destroy();
  };

class StreamingPeer {
  private server: Server | undefined;
  private readonly sockets = new Set<Socket>();
  private port = 0;

  constructor(private readonly script: ScriptedPeer) {}

  async start(): Promise<string> {
    const server = createServer((_, response) => response.writeHead(500).end());
    server.on('connection', (socket) => this.sockets.add(socket));
    StreamHost.of(server).serve(callStreamPath, {
      purpose: callStreamPurpose,
      host: 'peer',
      secret: deriveKey(callStreamPurpose),
      serve: (call) => void serve(this.script)(call),
    });
    this.port ||= await freePort();
    await new Promise<void>((resolve) => server.listen(this.port, '127.0.0.1', resolve));
    this.server = server;
    return `http://127.0.0.1:${this.port}`;
  }

  async stop(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    if (this.server?.listening) await new Promise((resolve) => this.server?.close(resolve));
  }
}

async function ready(transport: StreamTransport, wanted = true): Promise<void> {
  while (transport.isReady !== wanted) await new Promise((resolve) => setTimeout(resolve, 1));
}

describeHttpTransport(
  'StreamTransport, which multiplexes calls on one persistent connection (a stream),',
  async (script, options) => {
    const [peer, byHttp] = [new StreamingPeer(script), new LoopbackPeer(script)];
    const baseUrl = await peer.start();
    // Conformance tests that pass options cover request signing and size limits, which apply only to HTTP.
    const isStreamed = Object.keys(options).length === 0;
    const http = new UndiciTransport({ ...options, baseUrl: await byHttp.start(), receiver: 'peer' });
    const transport = new StreamTransport({
      baseUrl,
      receiver: 'peer',
      self: 'caller',
      deriveKey,
      takes: () => isStreamed,
      http,
    });
    await ready(transport);
    return {
      transport,
      stopPeer: async () => {
        await Promise.all([peer.stop(), byHttp.stop()]);
        await ready(transport, false);
      },
      startPeer: async () => void (await Promise.all([peer.start(), byHttp.start()])),
      dispose: async () => {
        await transport.close();
        await Promise.all([peer.stop(), byHttp.stop()]);
      },
    };
  },
  { describe, it },
);

describe('StreamTransport', () => {
  it('sends new calls over HTTP while the stream is silent, without failing the call that waits on it', async () => {
    const byHttp = new LoopbackPeer(() => ({ kind: 'answer', status: 201 }));
    const peer = new StreamingPeer(() => ({ kind: 'stay_silent' }));
    const http = new UndiciTransport({ baseUrl: await byHttp.start(), receiver: 'peer' });
    const transport = new StreamTransport({
      baseUrl: await peer.start(),
      receiver: 'peer',
      self: 'caller',
      deriveKey,
      takes: () => true,
      http,
    });
    await ready(transport);
    const call = { method: 'POST', path: '/orders', deadlineMs: 60_000 } as const;
    const late = transport.request(call).catch((error: unknown) => error);
    await new Promise((resolve) => setTimeout(resolve, 1_050));

    const first = await Promise.race([late, transport.request(call)]);

    await transport.close();
    await Promise.all([peer.stop(), byHttp.stop()]);
    expect(first).toMatchObject({ status: 201 });
  });

  it('gives up a dead stream whose calls are all abandoned early, and sends no repeated call on it', async () => {
    const byHttp = new LoopbackPeer(() => ({ kind: 'answer', status: 201 }));
    const peer = new StreamingPeer(() => ({ kind: 'stay_silent' }));
    const http = new UndiciTransport({ baseUrl: await byHttp.start(), receiver: 'peer' });
    const transport = new StreamTransport({
      baseUrl: await peer.start(),
      receiver: 'peer',
      self: 'caller',
      deriveKey,
      takes: () => true,
      http,
    });
    await ready(transport);
    const call = { method: 'DELETE', path: '/cache', deadlineMs: 400 } as const;

    const repeated = await transport.request({ ...call, deadlineMs: 20_000, isRepeat: true });
    for (let count = 0; count < 3 && transport.isReady; count++) await Promise.allSettled([transport.request(call)]);
    const { isReady } = transport;

    await transport.close();
    await Promise.all([peer.stop(), byHttp.stop()]);
    expect([repeated.status, isReady]).toEqual([201, false]);
  });

  it('stops using a stream on which a call timed out: the next call goes over HTTP, and later calls use a new stream', async () => {
    const byHttp = new LoopbackPeer(() => ({ kind: 'answer', status: 201 }));
    const peer = new StreamingPeer(({ path }) =>
      path === '/lost' ? { kind: 'stay_silent' } : { kind: 'answer', status: 200 },
    );
    const http = new UndiciTransport({ baseUrl: await byHttp.start(), receiver: 'peer' });
    const baseUrl = await peer.start();
    const takes = (): boolean => true;
    const transport = new StreamTransport({ baseUrl, receiver: 'peer', self: 'caller', deriveKey, takes, http });
    await ready(transport);

    const lost = transport.request({ method: 'POST', path: '/lost', deadlineMs: 1_000 });
    await expect(lost).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED', definite: false });
    const next = await transport.request({ method: 'POST', path: '/next', deadlineMs: 60_000 });
    await ready(transport);
    const later = await transport.request({ method: 'POST', path: '/later', deadlineMs: 60_000 });

    await transport.close();
    await Promise.all([peer.stop(), byHttp.stop()]);

    expect([next.status, later.status]).toEqual([201, 200]);
  });
});
