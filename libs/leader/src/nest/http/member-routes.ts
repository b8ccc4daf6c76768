import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { HttpException, Injectable } from '@nestjs/common';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { continueTrace } from '../../primitives/tracing.js';
import { groupHeader } from '../../wire/group-id/introduction.js';
import { UnverifiedCallError } from './call-verification.js';
import { callExtension } from './extension-calls.js';
import { leaderHandlers } from './leader-handlers.js';
import { type MemberCall, type MemberReply, contentOf, groupNamedIn } from './member-call.js';
import { propose, readIndex, readLog } from './observer-handlers.js';
import { NodeReply } from './node-reply.js';
import { rejectOtherGroup } from './other-group.js';
import { receivePeerMessage } from './peer-messages.js';
import type { RouteHandlers, RouteRequest } from './requests.js';
import { toHttp, withHttpErrors } from './leader-error-response.js';

/** Every route below `/leader`. */
export const routeHandlers: RouteHandlers = {
  ...leaderHandlers,
  'GET /leader/log': (request) => withHttpErrors(() => readLog(request)),
  'POST /leader/read-index': (request) => withHttpErrors(() => readIndex(request)),
  'POST /leader/proposals': (request) => withHttpErrors(() => propose(request)),
  'POST /leader/job-requests': ({ groups, body }) => callExtension(groups, 'job-requests', body),
  'POST /leader/reports': ({ groups, body }) => callExtension(groups, 'reports', body),
};

/**
 * Implements this package's routes. They are called from Nest's router, from `VerifiedCalls` in front of that router,
 * or from the package's own listener.
 */
@Injectable()
export class MemberRoutes {
  constructor(private readonly groups: LeaderGroups) {}

  /** @param route - The method and path, without any prefix that the application or a proxy has added. */
  has(route: string): boolean {
    return Object.hasOwn(routeHandlers, route) || groupOfMessage(route) !== undefined;
  }

  /**
   * Handles a call and sends the response.
   *
   * @throws `HttpException` if the call is rejected.
   */
  async handle(route: string, call: MemberCall, reply: MemberReply): Promise<void> {
    // During a shutdown, close the connection. A proxy that kept reusing it would keep the server from closing.
    if (this.groups.memberStreams.posted.isDraining) reply.header('connection', 'close');
    const handler = routeHandlers[route];
    if (handler === undefined) return receivePeerMessage(this.groups, groupOfMessage(route) ?? '', call, reply);
    const query = (call.query ?? {}) as RouteRequest['query'];
    const body = route.startsWith('POST') ? await contentOf(call) : undefined;
    rejectOtherGroup(this.groups.find(groupNamedIn(query, body)), call.headers[groupHeader], call.method);
    const socket = (call.raw ?? call).socket as Socket;
    try {
      sendJson(
        reply,
        200,
        await continueTrace(call.headers, () => handler({ groups: this.groups, query, body, socket })),
      );
    } catch (error) {
      throw toHttp(error);
    }
  }

  /**
   * Runs `handler` on a plain Node response and converts its errors into HTTP responses, because no framework does that
   * here.
   */
  async serve(response: ServerResponse, handler: (reply: MemberReply) => Promise<void>): Promise<void> {
    const reply = new NodeReply(response);
    try {
      await handler(reply);
    } catch (error) {
      // The caller closed the connection and aborted its request, so no response can be sent.
      if (response.destroyed && (error as NodeJS.ErrnoException).code === 'ECONNRESET') return;
      const [status, body] =
        error instanceof HttpException
          ? [error.getStatus(), error.getResponse()]
          : [500, 'The member failed to handle the call. See its log output for the cause.'];
      if (status === 500) this.groups.report('handling a call from another member failed', error);
      if (error instanceof UnverifiedCallError) reply.header('WWW-Authenticate', error.wwwAuthenticate);
      if (response.headersSent) response.destroy();
      else sendJson(reply, status, typeof body === 'string' ? { statusCode: status, message: body } : body);
    }
  }
}

/** Returns the group to which a peer message is addressed, or undefined for every other route. */
export function groupOfMessage(route: string): string | undefined {
  return /^POST \/raft\/([^/]+)\/messages$/.exec(route)?.[1];
}

/** Sends the value as JSON, bypassing the application's interceptors and serializers. */
function sendJson(reply: MemberReply, status: number, value: unknown): void {
  reply.header('content-type', 'application/json; charset=utf-8');
  reply.status(status).send(JSON.stringify(value));
}
