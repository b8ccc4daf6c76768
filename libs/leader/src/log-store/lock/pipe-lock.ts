import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { errorCodeOf } from '../error-code.js';
import type { KernelLock } from './kernel-lock.js';

const pipePrefix = '\\\\.\\pipe\\quorumkit-lock-';

/**
 * The replacement for flock(2) on Windows: a named pipe with a random name, which the lock file records. Windows
 * removes the pipe when the process ends, however it ends. Resolves to undefined if no pipe can be created.
 */
export async function takePipeLock(): Promise<KernelLock | undefined> {
  const pipe = randomUUID();
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    // Without `exclusive`, the primary process of a cluster would own the pipe.
    await once(server.listen({ path: pipePrefix + pipe, exclusive: true }), 'listening');
  } catch {
    return undefined;
  }
  // Ignore a failed accept. It affects only the process that connected to check whether the lock is held.
  server.on('error', () => undefined);
  return { pipe, release: () => new Promise((resolve) => server.close(() => resolve())) };
}

/** Whether a process on this machine holds the pipe. Resolves to undefined if that cannot be determined. */
export async function queryPipeLock(pipe: string): Promise<'held' | 'free' | undefined> {
  const socket = connect({ path: pipePrefix + pipe });
  try {
    await once(socket, 'connect');
    return 'held';
  } catch (error) {
    return errorCodeOf(error) === 'ENOENT' ? 'free' : undefined;
  } finally {
    socket.destroy();
  }
}
