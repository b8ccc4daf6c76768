import { channel } from 'node:diagnostics_channel';
import type { Server } from 'node:http';

import { type ArrivedCall, StreamRequest } from './stream-request.js';
import { StreamResponse } from './stream-response.js';

// Node's HTTP server publishes every request on these channels, to which tracing and metrics agents subscribe.
const requestStart = channel('http.server.request.start');
const responseFinish = channel('http.server.response.finish');

/**
 * Passes a call from an authenticated stream to an HTTP server as an ordinary request. The application's middleware,
 * guards, interceptors, pipes and filters run exactly as they do over HTTP.
 * A stream saves the HTTP parser, one signature for each call and most system calls.
 */
export function dispatchStreamedCall(server: Server, call: ArrivedCall): void {
  const request = new StreamRequest(call);
  const response = new StreamResponse(request, call);
  if (requestStart.hasSubscribers || responseFinish.hasSubscribers) {
    const message = { request, response, socket: request.socket, server };
    requestStart.publish(message);
    response.once('finish', () => responseFinish.publish(message));
  }
  server.emit('request', request, response);
}
