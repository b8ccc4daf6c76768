import { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { withholdSecret } from '../../wire/signing/secret-header.js';
import { interceptRequests } from './intercept-requests.js';

const eventsWithRequest = new Set(['request', 'upgrade', 'connect', 'checkContinue', 'checkExpectation']);

/**
 * Removes the secret's header from every request before the application sees it. A process without a secret needs that
 * too, because the other members may already have one.
 */
export function hideSecret(adapter: AbstractHttpAdapter): void {
  const server: unknown = adapter.getHttpServer();
  if (server instanceof EventEmitter) hideFromListeners(server);
  // This covers the servers that Nest did not create.
  interceptRequests(adapter, (request, _response, actions) => {
    withholdSecret(request);
    actions.pass();
  });
}

/**
 * Fastify logs a request before its first hook, and WebSocket gateways listen to the server itself. This wraps `emit`,
 * because a listener for any of the events except `request` would change how Node.js responds.
 */
function hideFromListeners(server: EventEmitter): void {
  // Instrumentation may patch the prototype later.
  const inner = (Object.hasOwn(server, 'emit') ? { emit: server.emit } : Object.getPrototypeOf(server)) as EventEmitter;
  server.emit = (event: string, ...values: unknown[]): boolean => {
    if (eventsWithRequest.has(event)) withholdSecret(values[0] as IncomingMessage);
    return inner.emit.call(server, event, ...values);
  };
}
