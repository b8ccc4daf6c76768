import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface ThrottlingProxy {
  readonly port: number;
  dispose(): Promise<void>;
}

const stepMs = 10;

/**
 * Starts a TCP proxy to a local server. It throttles the server's responses to `bytesPerSecond` on each connection, and
 * delays each part of a response by `delayMs`.
 */
export async function startThrottlingProxy(
  port: number,
  bytesPerSecond: number,
  delayMs = 0,
): Promise<ThrottlingProxy> {
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => other.destroy());
    }
    near.pipe(far);
    void (async () => {
      for await (const chunk of far as AsyncIterable<Buffer>) {
        if (delayMs > 0) await sleep(delayMs);
        near.write(chunk);
        await sleep(Math.max(stepMs, (chunk.length / bytesPerSecond) * 1000));
      }
    })().catch(() => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    port: (server.address() as AddressInfo).port,
    async dispose() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
