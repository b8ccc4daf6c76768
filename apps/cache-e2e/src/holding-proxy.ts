import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

import type { TestBed } from './test-bed.js';

/** A TCP relay to the test database that can delay one response. */
export interface HoldingProxy {
  readonly url: string;
  /**
   * Resolves when the server has responded to the next query that contains the text. The response is held back until
   * the caller invokes the returned function.
   */
  holdResponseTo(text: string): Promise<() => void>;
}

export async function startHoldingProxy(bed: TestBed, target = bed.url): Promise<HoldingProxy> {
  const sockets = new Set<Socket>();
  let awaited: { readonly text: string; readonly hold: (release: () => void) => void } | undefined;
  const relay = createServer((client) => {
    const server = connect(Number(new URL(target).port), '127.0.0.1');
    for (const socket of [client, server]) {
      sockets.add(socket);
      socket.on('error', () => socket.destroy()).on('close', () => [client, server].map((each) => each.destroy()));
    }
    client.on('data', (query) => {
      if (awaited === undefined || !query.includes(awaited.text)) return;
      const { hold } = awaited;
      awaited = undefined;
      client.cork();
      server.once('data', () => hold(() => client.uncork()));
    });
    client.pipe(server).pipe(client);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  bed.onClose(() => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  const { port } = relay.address() as AddressInfo;
  return {
    url: bed.urlOf('app', { url: `postgres://127.0.0.1:${port}` }),
    holdResponseTo: (text) => new Promise((hold) => (awaited = { text, hold })),
  };
}
