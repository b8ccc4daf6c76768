import { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { interceptRequests } from './intercept-requests.js';

const eventsWithRequest = new Set(['request', 'upgrade', 'connect', 'checkContinue', 'checkExpectation']);

type Edit = (request: IncomingMessage) => void;

/** Passes every request to `edit`, possibly twice, before the application sees it. */
export function editRequests(adapter: AbstractHttpAdapter, edit: Edit): void {
  const server: unknown = adapter.getHttpServer();
  if (server instanceof EventEmitter) editBeforeListeners(server, edit);
  // This covers the servers that Nest did not create.
  interceptRequests(adapter, (request, _response, actions) => {
    edit(request);
    actions.pass();
  });
}

/**
 * Fastify logs and routes a request before its first hook, and WebSocket gateways listen to the server itself. This
 * wraps `emit`, because a listener for any of the events except `request` would change how Node.js responds.
 */
function editBeforeListeners(server: EventEmitter, edit: Edit): void {
  // Instrumentation may patch the prototype later.
  const inner = (Object.hasOwn(server, 'emit') ? { emit: server.emit } : Object.getPrototypeOf(server)) as EventEmitter;
  server.emit = (event: string, ...values: unknown[]): boolean => {
    if (eventsWithRequest.has(event)) edit(values[0] as IncomingMessage);
    return inner.emit.call(server, event, ...values);
  };
}
