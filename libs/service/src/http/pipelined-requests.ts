import { AsyncResource } from 'node:async_hooks';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** A connection is not read while this many of its requests wait. One read of 64 KiB can exceed the number. */
const waitingMax = 64;

const waitingOn = new WeakMap<Socket, { count: number }>();

/**
 * Calls `start` when the connection's earlier responses have been sent, so that a connection holds one response at a
 * time. Node.js itself would handle all pipelined requests concurrently, and buffer their responses.
 */
export function afterEarlierResponses(response: ServerResponse, start: () => void): void {
  if (response.socket !== null) return start();
  const { socket } = response.req;
  const waiting = waitingOn.get(socket) ?? track(socket);
  if (++waiting.count === waitingMax) socket.pause();
  const context = new AsyncResource('PipelinedRequest');
  response.once('socket', () => {
    if (waiting.count-- === waitingMax) socket.resume();
    context.runInAsyncScope(start);
  });
}

function track(socket: Socket): { count: number } {
  const waiting = { count: 0 };
  waitingOn.set(socket, waiting);
  // The HTTP parser resumes the socket at the end of every request.
  socket.on('resume', () => {
    if (waiting.count >= waitingMax) socket.pause();
  });
  return waiting;
}
