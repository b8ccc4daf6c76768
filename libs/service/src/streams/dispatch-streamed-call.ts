import type { Server } from 'node:http';

import { type ArrivedCall, StreamRequest } from './stream-request.js';
import { StreamResponse } from './stream-response.js';

/**
 * Passes a call from an authenticated stream to an HTTP server as an ordinary request. The application's middleware,
 * guards, interceptors, pipes and filters run exactly as they do over HTTP, and `senderOf` returns the stream's caller.
 * A stream saves the HTTP parser, one signature for each call and most system calls.
 */
export function dispatchStreamedCall(server: Server, call: ArrivedCall): void {
  const request = new StreamRequest(call);
  server.emit('request', request, new StreamResponse(request, call));
}
