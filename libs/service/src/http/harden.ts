import type { IncomingMessage } from 'node:http';

import { noRouteProblem } from '@toystore/contracts';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import { streamCallerOf } from '../auth/stream-caller.js';
import { UnauthenticatedCallError } from '../auth/unauthenticated-call-error.js';
import type { LogFacts } from '../log/json-logger.js';
import { ProblemError } from '../problem/problem-error.js';

import { bodyKindOf } from './media-type.js';
import type { RequestWithRawBody } from '../auth/raw-body.js';
import { beginsLikeJson, readJson } from './read-json.js';
import { RouteTable } from './route-table.js';
import { isSentByPage } from './sent-by-page.js';

/** Returns extra fields for a request's log line. It is called when the response has been sent. */
export type ResponseFacts = (reply: FastifyReply) => LogFacts | undefined;

export interface HardenOptions {
  readonly kind: 'public' | 'internal';
  /** Whether callers have to authenticate. */
  readonly isAuthenticated: () => boolean;
}

const jsonDepthMaxOf = { public: 8, internal: 32 } as const;

/** Gives a Fastify instance this library's body parser and its responses for unknown paths and methods. */
export function harden(fastify: FastifyInstance, hardening: HardenOptions): void {
  const { kind } = hardening;
  const routes = new RouteTable();
  fastify.addHook('onRoute', ({ method, url }) => routes.add(method, url));
  fastify.addHook('onRequest', (request, _reply, done) => {
    done(request.is404 ? nothingAt(request, routes) : rejectBody(request.raw, hardening));
  });
  fastify.removeAllContentTypeParsers();
  fastify.addContentTypeParser('*', { parseAs: 'buffer' }, (request, body, done) => {
    (request as RequestWithRawBody).rawBody = body as Buffer;
    try {
      done(null, readBody(body as Buffer, request.headers['content-type'], kind));
    } catch (error) {
      done(error as Error, undefined);
    }
  });
}

function readBody(body: Buffer, contentType: string | undefined, kind: HardenOptions['kind']): unknown {
  const isCalledJson = bodyKindOf(contentType) === 'json';
  if (!isCalledJson && kind === 'internal') return body;
  if (!isCalledJson && !beginsLikeJson(body)) {
    throw new ProblemError('unsupported-media-type', 'The body is not JSON. Send JSON in UTF-8.');
  }
  return readJson(body, jsonDepthMaxOf[kind]);
}

function nothingAt(request: FastifyRequest, routes: RouteTable): ProblemError {
  const methods = routes.methodsAt(request.raw.url ?? '');
  return methods.length === 0
    ? ProblemError.of(noRouteProblem)
    : new ProblemError('method-not-allowed', `This path accepts only ${methods.join(', ')}.`, {
        headers: { allow: methods.join(', ') },
      });
}

const closing = { headers: { connection: 'close' } } as const;

/**
 * Decides from the headers alone whether to reject a body, before any of it is read. A rejection closes the connection.
 */
function rejectBody(request: IncomingMessage, { kind, isAuthenticated }: HardenOptions): ProblemError | undefined {
  const { headers } = request;
  const length = headers['content-length'];
  if ((length === undefined || length === '0') && headers['transfer-encoding'] === undefined) return undefined;
  if (request.method === 'GET' || request.method === 'HEAD') return undefined;
  if (isAuthenticated() && headers.authorization === undefined && streamCallerOf(request) === undefined) {
    // `InternalCallGuard` verifies signatures later. Rejecting an unsigned request here avoids reading its body.
    return new ProblemError('unauthenticated', new UnauthenticatedCallError('unsigned').message, closing);
  }
  if (headers['content-encoding'] !== undefined && headers['content-encoding'] !== 'identity') {
    return new ProblemError('unsupported-media-type', 'Compressed bodies are not accepted.', closing);
  }
  const body = bodyKindOf(headers['content-type']);
  if (body === 'json' || (body === 'octets' && kind === 'internal')) return undefined;
  if (kind === 'public' && !isSentByPage(headers)) {
    // Remove the header, because Fastify would reject a malformed content type before the body parser runs.
    delete headers['content-type'];
    return undefined;
  }
  return new ProblemError(
    'unsupported-media-type',
    kind === 'public'
      ? 'The Content-Type must be application/json, in UTF-8. Other types are accepted from programs, but not from web pages.'
      : 'The body must be application/json in UTF-8.',
    closing,
  );
}
