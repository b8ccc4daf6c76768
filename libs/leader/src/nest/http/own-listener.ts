import { type IncomingMessage, type Server, createServer } from 'node:http';
import { HttpException, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { CallVerification } from './call-verification.js';
import { type MemberReply, bytesIn, callIn } from './member-call.js';
import { MemberRoutes, groupOfMessage } from './member-routes.js';

interface Place {
  readonly host: string;
  readonly port: number;
}

/**
 * Serves this package's routes in an application without an HTTP server, such as a microservice or one made with
 * `createApplicationContext`, so that the other members can reach it. A single-member group does not need to be
 * reachable.
 */
@Injectable()
export class OwnListener implements OnApplicationBootstrap, OnApplicationShutdown {
  /** By the JSON of their places, which groups may share. */
  private readonly servers = new Map<string, Promise<Server>>();
  private isClosed = false;

  constructor(
    private readonly groups: LeaderGroups,
    private readonly verification: CallVerification,
    private readonly routes: MemberRoutes,
    private readonly adapterHost: HttpAdapterHost,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    // Despite its type, `httpAdapter` is null in an application without HTTP.
    if (this.adapterHost.httpAdapter) return;
    // At startup, each group checks whether another process already responds at this member's address. That check works
    // only before this process listens.
    await this.groups.started;
    try {
      await this.listenFor(this.groups.all);
    } catch (error) {
      // Stop the replicas, which no member can reach now. Nest runs no shutdown hooks after a failed start.
      await this.groups.onApplicationShutdown();
      throw error;
    }
    // A group whose start continues in the background does not know yet whether this process is a member.
    for (const group of this.groups.all)
      group.backgroundStart
        .then(() => this.listenFor([group]))
        .catch((error: unknown) => this.groups.report(`[${group.config.name}] jobs run without a listener`, error));
  }

  async onApplicationShutdown(): Promise<void> {
    this.isClosed = true;
    // A server that failed to listen has been reported.
    await Promise.allSettled(
      [...this.servers.values()].map(async (listening) => {
        const server = await listening;
        server.closeAllConnections();
        return new Promise((resolve) => server.close(resolve));
      }),
    );
  }

  private async listenFor(groups: readonly HostedGroup[]): Promise<void> {
    const places = groups.filter((group) => this.isCalledByOthers(group)).map((group) => this.placeOf(group));
    for (const place of places) {
      const key = JSON.stringify(place);
      if (this.isClosed || this.servers.has(key)) continue;
      const listening = this.listen(place);
      this.servers.set(key, listening);
      await listening;
    }
  }

  private isCalledByOthers(group: HostedGroup): boolean {
    const { config, isObserver, jobs } = group;
    if (isObserver || config.ports.transport !== undefined) return false;
    // On PostgreSQL or etcd, jobs need no listener. With `listen`, it lets followers detect that this process has ended.
    const hasOptionalListener = !group.traits.ownsUrl && jobs.declaresAny && this.groups.options.listen !== undefined;
    return (
      config.members.length > 1 || config.isJoining || hasOptionalListener || this.groups.memberStreams.hasAdded(group)
    );
  }

  private placeOf({ config }: HostedGroup): Place {
    const { protocol, hostname, port } = new URL(config.self.url);
    const { listen = {} } = this.groups.options;
    if (protocol === 'https:' && listen.port === undefined)
      throw new InvalidOptionsError('LeaderModule', [
        `this application has no HTTP server of its own and cannot serve ${config.self.url} to the other ` +
          'members: use an http URL, or set `listen` to the address that the TLS-terminating proxy forwards to',
      ]);
    return { host: listen.host ?? hostname.replace(/^\[|\]$/g, ''), port: listen.port ?? (Number(port) || 80) };
  }

  private async listen({ host, port }: Place): Promise<Server> {
    const server = createServer(
      (request, response) => void this.routes.serve(response, (reply) => this.respond(request, reply)),
    );
    this.groups.memberStreams.openAt(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', (cause: Error) =>
        reject(
          new Error(
            `This application has no HTTP server of its own and cannot listen on ${host}, port ${port}, for the ` +
              `other members: ${cause.message}. Correct the url of this member, or set \`listen\` to another address.`,
            { cause },
          ),
        ),
      );
      server.listen({ host, port }, resolve);
    });
    return server;
  }

  private async respond(request: IncomingMessage, reply: MemberReply): Promise<void> {
    const { method, url = '' } = request;
    const { pathname } = new URL(url, 'http://member');
    const route = `${method} ${this.withoutBasePath(pathname)}`;
    if (!this.routes.has(route)) throw new HttpException(`There is no route ${method} ${pathname}.`, 404);
    const body = await bytesIn(request);
    const call = callIn(request, groupOfMessage(route), body);
    const verdict = this.verification.judge(request, call, body);
    if (verdict instanceof HttpException) throw verdict;
    await this.routes.handle(route, call, reply);
  }

  private withoutBasePath(pathname: string): string {
    const bases = this.groups.all.map(({ config }) => splitMemberUrl(config.self.url).path);
    const base = bases.find((path) => path !== '' && pathname.startsWith(`${path}/`)) ?? '';
    return pathname.slice(base.length);
  }
}
