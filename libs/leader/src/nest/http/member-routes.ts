import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { HttpException, Injectable } from '@nestjs/common';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { serviceCallPath } from '../hosting/service-calls/service-call.js';
import { continueTrace } from '../../primitives/tracing.js';
import { groupHeader } from '../../wire/group-id/introduction.js';
import { UnverifiedCallError } from './call-verification.js';
import { callExtension } from './extension-calls.js';
import { LeaderHandlers } from './leader-handlers.js';
import { type MemberCall, type MemberReply, contentOf, groupNamedIn } from './member-call.js';
import { ObserverHandlers } from './observer-handlers.js';
import { NodeReply } from './node-reply.js';
import { rejectOtherGroup } from './other-group.js';
import { PeerMessages } from './peer-messages.js';
import { requestedGroup } from './requests.js';
import { toHttp, withHttpErrors } from './leader-error-response.js';

interface RouteRequest {
  readonly query: { readonly group?: string; readonly name?: string; readonly after?: string };
  /** The parsed body, or undefined if the request has none. */
  readonly body: unknown;
  readonly socket: Socket;
}

type RouteHandler = (request: RouteRequest) => unknown;

/**
 * Implements this package's routes. They are called from Nest's router, from `VerifiedCalls` in front of that router,
 * or from the package's own listener.
 */
@Injectable()
export class MemberRoutes {
  private readonly handlers: ReadonlyMap<string, RouteHandler>;
  private readonly peers: PeerMessages;

  constructor(private readonly groups: LeaderGroups) {
    const leader = new LeaderHandlers(groups);
    const observers = new ObserverHandlers(groups);
    this.peers = new PeerMessages(groups);
    this.handlers = new Map<string, RouteHandler>([
      ['GET /leader/status', ({ query }) => leader.status(query.group)],
      ['GET /leader/fitness', ({ query }) => leader.fitness(query.group)],
      ['GET /leader/snapshot-part', ({ query }) => leader.snapshotPart(query.group, query.name)],
      ['POST /leader/nominations', ({ body }) => leader.nominate(body)],
      ['POST /leader/hints', ({ body }) => leader.hint(body)],
      ['POST /leader/measurements', ({ query, body }) => leader.measurements(query.group, body)],
      ['POST /leader/transfers', ({ body }) => leader.transfer(body)],
      ['GET /leader/members', ({ query }) => leader.members(query.group)],
      ['POST /leader/members', ({ body }) => leader.changeMembers(body)],
      ['GET /leader/log', ({ query }) => withHttpErrors(() => observers.log(query.group, query.after))],
      ['POST /leader/read-index', ({ body }) => withHttpErrors(() => observers.readIndex(body))],
      ['POST /leader/proposals', ({ body }) => withHttpErrors(() => observers.propose(body))],
      ['POST /leader/job-requests', ({ body }) => callExtension(groups, 'job-requests', body)],
      ['POST /leader/reports', ({ body }) => callExtension(groups, 'reports', body)],
      [
        `POST ${serviceCallPath}`,
        ({ query, body, socket }) =>
          groups.memberStreams.posted.handle(requestedGroup(groups, query.group), body, socket),
      ],
    ]);
  }

  /** @param route - The method and path, without any prefix that the application or a proxy has added. */
  has(route: string): boolean {
    return this.handlers.has(route) || groupOfMessage(route) !== undefined;
  }

  /**
   * Handles a call and sends the response.
   *
   * @throws `HttpException` if the call is rejected.
   */
  async handle(route: string, call: MemberCall, reply: MemberReply): Promise<void> {
    // During a shutdown, close the connection. A proxy that kept reusing it would keep the server from closing.
    if (this.groups.memberStreams.posted.isDraining) reply.header('connection', 'close');
    const handler = this.handlers.get(route);
    if (handler === undefined) return this.peers.handle(groupOfMessage(route) ?? '', call, reply);
    const query = (call.query ?? {}) as RouteRequest['query'];
    const body = route.startsWith('POST') ? await contentOf(call) : undefined;
    rejectOtherGroup(this.groups.find(groupNamedIn(query, body)), call.headers[groupHeader], call.method);
    const socket = (call.raw ?? call).socket as Socket;
    try {
      sendJson(reply, 200, await continueTrace(call.headers, () => handler({ query, body, socket })));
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
