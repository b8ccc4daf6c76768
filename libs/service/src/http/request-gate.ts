import type { IncomingMessage, ServerResponse } from 'node:http';

import { type ProblemCode, problemDetails } from '@toystore/contracts';

import { markTrailingSlash } from '../pages/trailing-slash.js';
import { isHost, plainTarget } from './request-target.js';

/** The limits that are checked before routing. */
export interface GateLimits {
  /** The maximum length of the request target, in bytes. */
  readonly targetBytesMax: number;
  readonly headersMax: number;
}

export interface Rejection {
  readonly code: ProblemCode;
  readonly detail: string;
}

/**
 * Checks a request before a fast path or the framework sees it. It returns a rejection for HTTP/0.9, a missing or
 * repeated `Host`, too many headers, or a target that is too long or malformed. Otherwise it returns `undefined`.
 *
 * On a public listener it also normalizes the request target, so that later code has to handle only one form.
 */
export function rejectAtGate(
  request: IncomingMessage,
  limits: GateLimits,
  kind: 'public' | 'internal',
): Rejection | undefined {
  const target = request.url ?? '';
  const { host } = request.headers;
  if (request.httpVersionMajor !== 1) {
    return {
      code: 'http-version-not-supported',
      detail: `HTTP/${request.httpVersion} is not supported; use HTTP/1.1.`,
    };
  }
  if (host === undefined) {
    if (request.httpVersionMinor >= 1) return { code: 'bad-request', detail: 'The request has no Host header.' };
  } else if (!isHost(host)) {
    return {
      code: 'bad-request',
      detail: 'The request must have one Host header, containing only a host name and an optional port.',
    };
  }
  if (request.rawHeaders.length > 2 * limits.headersMax) {
    return { code: 'headers-too-large', detail: `The request has more than ${limits.headersMax} headers.` };
  }
  if (target.length > limits.targetBytesMax) {
    return { code: 'uri-too-long', detail: `The URL is longer than ${limits.targetBytesMax} characters.` };
  }
  // On service-to-service listeners the URL is not normalized, because signatures cover it as sent. Only this project's
  // clients call them, so a URL that does not start with `/` is a bug or comes from an unknown client.
  if (kind === 'internal') return target.charCodeAt(0) === slash ? undefined : notOriginForm;
  const plain = plainTarget(target);
  if (plain === undefined) return notOriginForm;
  if (plain.path !== target) {
    request.url = plain.path;
    if (trailingSlash.test(target)) markTrailingSlash(request);
  }
  if (plain.host !== undefined) request.headers.host = plain.host;
  return undefined;
}

const slash = 0x2f;
/** Matches a target whose path ends with a slash. The root's only slash, as in `http://host/`, is not a trailing one. */
const trailingSlash = /^(?:https?:\/\/[^/?]+)?\/[^?]*\/(?:\?|$)/i;

const notOriginForm: Rejection = { code: 'bad-request', detail: 'The request path must start with a slash.' };

/**
 * Sends a problem response without the framework, and closes the connection because further data on it cannot be
 * trusted.
 */
export function respondWithProblem(response: ServerResponse, { code, detail }: Rejection): void {
  const details = problemDetails(code, detail);
  const body = Buffer.from(JSON.stringify(details));
  response.writeHead(details.status, {
    'content-type': 'application/problem+json',
    'content-length': body.length,
    connection: 'close',
  });
  response.end(body);
}

/** Serializes a problem response for a request that may have no `ServerResponse`, as after a client error or CONNECT. */
export function rawProblem({ code, detail }: Rejection): string {
  const details = problemDetails(code, detail);
  const body = JSON.stringify(details);
  const allow = code === 'method-not-allowed' ? 'Allow: GET, HEAD, POST\r\n' : '';
  return (
    `HTTP/1.1 ${details.status} ${details.title}\r\n${allow}Content-Type: application/problem+json\r\n` +
    `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`
  );
}
