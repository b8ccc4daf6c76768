import type { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { Socket } from 'node:net';

const callbacksOf = new WeakMap<ServerResponse, (() => void)[]>();

/**
 * Calls `callback` once, when the response has been sent or aborted.
 *
 * Nest and Fastify add nine `close` listeners to a response that streams a file, and Node.js warns above ten. All
 * callbacks therefore share one listener, which detects an abort on the response's socket where possible.
 */
export function afterResponse(response: ServerResponse, callback: () => void): void {
  if (response.writableEnded || response.destroyed) return process.nextTick(callback);
  const waiting = callbacksOf.get(response);
  if (waiting !== undefined) return void waiting.push(callback);
  const callbacks = [callback];
  callbacksOf.set(response, callbacks);
  const isHttp2 = 'stream' in response;
  const connection: EventEmitter = !isHttp2 && response.socket instanceof Socket ? response.socket : response;
  const end = (): void => {
    response.off('finish', end);
    connection.off('close', end);
    for (const each of callbacks.splice(0)) each();
  };
  response.on('finish', end);
  connection.on('close', end);
}
