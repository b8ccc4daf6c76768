import type { IncomingMessage } from 'node:http';

/** The request property that holds the authenticated caller's id. It is a symbol, so client input cannot set it. */
export const streamCallerKey = Symbol('authenticated caller of a stream');

/** The id of the process that sent this request over an upgraded connection (stream); `undefined` for plain HTTP. */
export function streamCallerOf(request: IncomingMessage): string | undefined {
  return (request as { readonly [streamCallerKey]?: string })[streamCallerKey];
}
