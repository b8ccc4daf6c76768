import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface SlowLink {
  readonly url: string;
  close(): void;
}

/** Opens a proxy to a local port that delays both directions. As with TCP, a new connection costs one round trip. */
export async function openSlowLink(port: number, roundTripMs: () => number): Promise<SlowLink> {
  const sockets = new Set<Socket>();
  const forward = (source: Socket, sink: Socket, opensAt: number): void => {
    let sent: Promise<unknown> = Promise.resolve();
    const later = (step: () => unknown): void => {
      const dueAt = Math.max(performance.now(), opensAt) + roundTripMs() / 2;
      sent = sent.then(() => (dueAt > performance.now() ? sleep(dueAt - performance.now()) : undefined)).then(step);
    };
    sockets.add(source);
    source.on('data', (bytes: Buffer) => later(() => sink.write(bytes))).on('error', () => source.destroy());
    source.on('close', () => {
      sockets.delete(source);
      later(() => sink.end());
    });
  };
  const server = createServer({ noDelay: true }, (caller) => {
    const target = connect({ host: '127.0.0.1', port, noDelay: true });
    forward(caller, target, performance.now() + roundTripMs());
    forward(target, caller, 0);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
