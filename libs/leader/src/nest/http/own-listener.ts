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
  private readonly servers: Server[] = [];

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
      const places = this.groups.all
        .filter((group) => this.isCalledByOthers(group))
        .map((group) => this.placeOf(group));
      const distinct = new Map(places.map((place) => [JSON.stringify(place), place]));
      for (const place of distinct.values()) this.servers.push(await this.listen(place));
    } catch (error) {
      // Stop the replicas, which no member can reach now. Nest runs no shutdown hooks after a failed start.
      await this.groups.onApplicationShutdown();
      throw error;
    }
  }

  async onApplicationShutdown(): Promise<void> {
    await Promise.all(
      this.servers.map((server) => {
        server.closeAllConnections();
        return new Promise((resolve) => server.close(resolve));
      }),
    );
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
