import type { TransportResponse, TransportCall, TransportOptions } from './http-transport.js';
import {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  type TransportError,
} from './transport-error.js';

/** The default of `TransportOptions.answerBytesMax`, the maximum size of a response body. */
export const responseBytesMaxDefault = 16 * 1024 * 1024;

/**
 * The longest delay that Node.js timers support (24.8 days). A longer delay, including `Infinity`, fires immediately.
 */
export const longestTimerMs = 2 ** 31 - 1;

const noBody = new Uint8Array(0);

export interface PreparedCall {
  readonly body: Uint8Array | undefined;
  readonly headers: Record<string, string>;
}

/** Returns the error with which a call must fail before it is sent, or `undefined` if the call may be sent. */
export function errorBeforeSending(
  { signal, deadlineMs }: TransportCall,
  target: CallTarget,
  { isClosed = false } = {},
): TransportError | undefined {
  if (signal?.aborted === true) return new CallAbortedError(target, { definite: true, cause: signal.reason });
  if (!(deadlineMs > 0)) return new DeadlineExceededError(target, { deadlineMs, definite: true });
  if (!isClosed) return undefined;
  return new ConnectionFailedError(target, { definite: true, cause: new Error('the transport is closed') });
}

/** Returns the body and headers of a call, with a signature if the transport has a signer. */
export function prepareCall(call: TransportCall, { sign, receiver }: TransportOptions): PreparedCall {
  const { method, path } = call;
  const body = typeof call.body === 'string' ? Buffer.from(call.body) : call.body;
  const signature = sign?.({ method, path, receiver, body: body ?? noBody, isRepeatable: true });
  return { body, headers: { ...call.headers, ...signature } };
}

/** Signs a call again for one retry after a 401 response. Returns `undefined` if a retry would not succeed. */
export function prepareRetry(
  call: TransportCall,
  { sign, receiver }: TransportOptions,
  rejection: TransportResponse['headers'],
): PreparedCall | undefined {
  if (sign === undefined) return undefined;
  const body = typeof call.body === 'string' ? Buffer.from(call.body) : call.body;
  const refusedWith = [rejection['www-authenticate'] ?? ''].flat().join(', ');
  const { method, path } = call;
  const signature = sign({ method, path, receiver, body: body ?? noBody, isRepeatable: true, refusedWith });
  return Object.keys(signature).length === 0 ? undefined : { body, headers: { ...call.headers, ...signature } };
}

/** Returns the base URL without a trailing slash. Throws if it is not HTTP(S), or has a path, query or fragment. */
export function originOf(baseUrl: string): string {
  const url = new URL(baseUrl);
  if (
    (url.protocol !== 'http:' && url.protocol !== 'https:') ||
    url.pathname !== '/' ||
    url.search !== '' ||
    url.hash !== ''
  ) {
    throw new TypeError(`A transport's baseUrl must be http(s)://host:port without a path, but it is '${baseUrl}'.`);
  }
  return url.origin;
}
