import type { ServerResponse } from 'node:http';
import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { hasToken } from '../../wire/signing/call-tokens.js';
import { secretHeader, withSecret } from '../../wire/signing/secret-header.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { peerMessageBytesMax } from '../hosting/raw-body.js';
import { acceptBinaryBodies } from './binary-bodies.js';
import { CallVerification, UnverifiedCallError } from './call-verification.js';
import { giveBack, holdBody } from './held-body.js';
import { type NodeRequest, type RequestActions, interceptRequests } from './intercept-requests.js';
import { bytesIn, callIn, groupNamedIn } from './member-call.js';
import { MemberRoutes, groupOfMessage } from './member-routes.js';

/**
 * The limit on the total size of the bodies that are buffered before verification. Calls that would exceed it are
 * passed on to the application.
 */
const heldBytesMax = 64 * 1024 * 1024;
const statusRoute = 'GET /leader/status';
const nothing = Buffer.alloc(0);

/**
 * Serves calls that carry a group's own credentials, before they reach the application's global middleware, hooks,
 * parsers, guards, interceptors and filters. Those are meant for the application's own clients. A member has no API key
 * or CSRF token, and it sends more requests than a rate limit allows.
 *
 * Every other call is passed on, and reaches `LeaderCallGuard` after the application's own protection. Calls
 * from web pages are also passed on, because a page cannot read a response without the application's CORS headers.
 */
@Injectable()
export class VerifiedCalls implements OnModuleInit {
  private heldBytes = 0;

  constructor(
    private readonly groups: LeaderGroups,
    private readonly verification: CallVerification,
    private readonly routes: MemberRoutes,
    private readonly adapterHost: HttpAdapterHost,
  ) {}

  onModuleInit(): void {
    const { httpAdapter } = this.adapterHost;
    // Despite its type, `httpAdapter` is null in an application without HTTP.
    if (!httpAdapter) return;
    const { basePath } = this.groups;
    const routeOf = ({ method, url = '' }: NodeRequest): string => {
      const [path = ''] = url.split('?', 1);
      return path.startsWith(`${basePath}/`) ? `${method} ${path.slice(basePath.length)}` : '';
    };
    const servesCalls = (): boolean =>
      this.groups.all.some(({ config }) => !config.isSingleProcess && !config.isClosed);
    acceptBinaryBodies(httpAdapter, (request) => this.routes.has(routeOf(request)) && servesCalls());
    if (this.groups.all.some(({ probeTokens }) => probeTokens.length > 0))
      interceptRequests(httpAdapter, (request, response, actions) => {
        if (routeOf(request) === statusRoute) this.receiveProbe(request, response, actions);
        else actions.pass();
      });
    if (!this.verification.isPossible) return;
    const isInFront = interceptRequests(httpAdapter, (request, response, actions) => {
      const route = routeOf(request);
      if (!this.routes.has(route) || request.headers.origin !== undefined) actions.pass();
      else void this.receive(route, request, response, actions);
    });
    if (!isInFront) void this.groups.started.then(() => this.warnOfAdapter(httpAdapter.getType()));
  }

  private warnOfAdapter(type: string): void {
    if (!this.groups.all.some(isCalledByMembers)) return;
    const { basePath } = this.groups;
    this.groups.warn(
      `calls between members cannot bypass the application's global middleware and guards on the HTTP adapter ${JSON.stringify(type)}. If those reject them, the group may have no leader. Let requests below ${basePath}/leader and ${basePath}/raft pass, because this package authenticates them itself. Alternatively, use Express, Fastify or NodeAdapter`,
    );
  }

  /**
   * Serves another member's status probe in a group without a secret. A member that has never reached a process cannot
   * conclude from its closed port that it has ended.
   */
  private receiveProbe(request: NodeRequest, response: ServerResponse, actions: RequestActions): void {
    const call = callIn(request, undefined);
    const { probeTokens = [] } = this.groups.find(groupNamedIn(call.query, undefined)) ?? {};
    if (hasToken(withSecret(call.headers, request)[secretHeader], probeTokens) !== true) return actions.pass();
    actions.take();
    void this.routes.serve(response, (reply) => this.routes.handle(statusRoute, call, reply));
  }

  /**
   * Verifies a call, and serves it or passes it on. If no body has to be read, the decision is synchronous, so the
   * application receives the request untouched.
   */
  private async receive(
    route: string,
    request: NodeRequest,
    response: ServerResponse,
    actions: RequestActions,
  ): Promise<void> {
    const group = groupOfMessage(route);
    const head = callIn(request, group);
    const isHeld = request.method === 'POST' && (group === undefined || this.verification.needsBody(head));
    const held = isHeld ? await this.hold(request) : nothing;
    if (held === undefined) return actions.pass();
    const call = isHeld ? callIn(request, group, held) : head;

    const verdict = this.verification.judge(request, call, held);
    // Send the authenticator's challenge without involving the application. The caller needs it to sign its calls.
    const isChallenged = verdict instanceof UnverifiedCallError && verdict.isChallenge;
    if (verdict !== 'verified' && !isChallenged) {
      if (held.length > 0) await giveBack(request, response, held);
      return actions.pass();
    }
    actions.take();
    await this.routes.serve(response, async (reply) => {
      if (verdict !== 'verified') throw verdict;
      const body = group !== undefined && !isHeld ? await bytesIn(request) : call.body;
      await this.routes.handle(route, { ...call, body }, reply);
    });
  }

  /** Buffers the body. Resolves to undefined if its length is unknown or too large. */
  private async hold(request: NodeRequest): Promise<Buffer | undefined> {
    const { 'content-length': length, 'transfer-encoding': encoding } = request.headers;
    const bytes = Number(length ?? 0);
    if (encoding !== undefined || bytes > peerMessageBytesMax || this.heldBytes + bytes > heldBytesMax)
      return undefined;
    if (bytes === 0) return Buffer.alloc(0);
    this.heldBytes += bytes;
    try {
      return await holdBody(request, bytes);
    } finally {
      this.heldBytes -= bytes;
    }
  }
}

/** The answer is final once the group has started. A group on a server does not know its other members in advance. */
function isCalledByMembers({ config, traits, needsCalls, isObserver }: HostedGroup): boolean {
  if (!needsCalls || isObserver || config.isSingleProcess || config.ports.transport !== undefined) return false;
  return traits.server !== undefined || config.members.length > 1 || config.isJoining;
}
