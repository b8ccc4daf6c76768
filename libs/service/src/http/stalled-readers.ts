import type { Server } from 'node:http';
import type { Socket } from 'node:net';

/** The timeout is counted in checks, so that a pause of this process does not count against its clients. */
const checksPerTimeout = 60;

/**
 * Resets each of the `open` connections that has data to send, and has taken none of it for `timeoutMs`. A connection
 * that waits for a response has nothing to send, and stays open.
 *
 * Only a completed write counts as progress, so send a large body as a stream.
 *
 * `socket.setTimeout` would not do, because every byte that the client sends restarts it.
 */
export function resetStalledReaders(server: Server, open: ReadonlySet<Socket>, timeoutMs: number): void {
  const stalls = new WeakMap<Socket, { readonly position: number; checkCount: number }>();
  const check = (): void => {
    for (const socket of open) {
      if (socket.writableLength === 0) continue;
      const position = socket.bytesWritten - socket.writableLength;
      const stall = stalls.get(socket);
      if (stall?.position !== position) stalls.set(socket, { position, checkCount: 0 });
      // After an orderly close, the kernel would keep the unsent data, and the client would not learn of the close.
      else if (++stall.checkCount === checksPerTimeout) socket.resetAndDestroy();
    }
  };
  server.on('listening', () => {
    const timer = setInterval(check, timeoutMs / checksPerTimeout).unref();
    server.once('close', () => clearInterval(timer));
  });
}
