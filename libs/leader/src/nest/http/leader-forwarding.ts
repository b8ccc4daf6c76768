import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { HttpException } from '@nestjs/common';
import type { Dispatcher } from 'undici/index.js';
import { NoLeaderError } from '../../primitives/errors/leader-errors.js';
import { inSpan, sendInTrace } from '../../primitives/tracing.js';
import { classifyFailure } from '../../wire/calls/classify-failure.js';
import { type ParsedRequest, bodyOf } from './forwarded-body.js';
import { type ClientRequest, clientHeaders, endToEnd } from './forwarded-headers.js';
import { hostHeaders } from './forwarded-host.js';
import { toHttp } from './leader-error-response.js';
import { discardConnections, type ForwardingMember, type LeaderRoute, routeToLeader } from './route-to-leader.js';
import { problemException } from './problem-details.js';

type Incoming = ParsedRequest & ClientRequest & { readonly originalUrl?: string };

/**
 * Forwards the request to the leader. Returns false if this process is the leader and must handle the request itself.
 */
export async function forwardToLeader(
  member: ForwardingMember,
  incoming: Incoming,
  outgoing: ServerResponse,
): Promise<boolean> {
  const route = await routeToLeader(member, incoming);
  if (route === undefined) return false;
  await inSpan(
    `forward ${member.group}`,
    {
      kind: 'client',
      attributes: { 'leader.group': member.group, 'leader.id': route.leader, 'http.request.method': incoming.method },
      describeResult: () => ({ 'http.response.status_code': outgoing.statusCode }),
    },
    () => relay(member, route, incoming, outgoing),
  );
  return true;
}

async function relay(
  member: ForwardingMember,
  route: LeaderRoute,
  incoming: Incoming,
  outgoing: ServerResponse,
): Promise<void> {
  const { body, described } = bodyOf(incoming);
  const gone = new AbortController();
  outgoing.once('close', () => gone.abort());
  const started = performance.now();
  let response: Dispatcher.ResponseData;
  try {
    // Pass the origin and path separately. A URL would resolve `..` segments, which the local router matched literally.
    response = await sendInTrace((trace) =>
      route.dispatcher.request({
        origin: route.origin,
        path: route.path,
        method: incoming.method as Dispatcher.HttpMethod,
        headers: {
          ...endToEnd(incoming.headers),
          ...described,
          ...clientHeaders(incoming),
          ...hostHeaders(member.auth, incoming),
          ...route.headers,
          ...trace,
        },
        body,
        headersTimeout: member.timeoutMs,
        // Disable the timeout, because a stream of server-sent events may be silent for hours.
        bodyTimeout: 0,
        signal: gone.signal,
      }),
    );
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'UND_ERR_HEADERS_TIMEOUT') discardConnections(route);
    if (classifyFailure(cause) === 'unreachable')
      throw toHttp(new NoLeaderError(member.group, performance.now() - started, { cause }));
    throw unknownOutcome(route.leader, cause);
  }
  if (response.statusCode === 421) discardConnections(route);
  outgoing.writeHead(response.statusCode, endToEnd(response.headers));
  // Send the headers now, because the first server-sent event may come much later.
  outgoing.flushHeaders();
  await pipeline(response.body, outgoing).catch(() => outgoing.destroy());
}

function unknownOutcome(leader: string, cause: unknown): HttpException {
  const detail = `The request was forwarded to the leader ${leader}, but no response arrived: it may or may not have been executed. Retry it only if it is idempotent.`;
  return problemException(504, detail, { code: 'INDETERMINATE', definite: false }, cause);
}
