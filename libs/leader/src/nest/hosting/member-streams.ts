import { Server } from 'node:http';
import { Server as TlsServer } from 'node:https';
import type { StreamService } from '../../wire/stream/hosted-stream.js';
import { StreamHost } from '../../wire/stream/stream-host.js';
import { peerStreamPath, peerStreamSecret, peerStreamService } from '../../wire/transport/peer-stream.js';
import type { HostedGroup } from './hosted-group.js';
import { PostedCalls } from './service-calls/posted-calls.js';
import { type CalledLeader, ServiceCaller } from './service-calls/service-caller.js';

/**
 * How long, in ms, a shutdown waits for the pending calls of other members to complete before it closes their streams.
 */
const drainMs = 500;

/** Lets other group members upgrade an HTTP connection to this process into a persistent message stream. */
export class MemberStreams {
  private readonly hosts = new Set<StreamHost>();
  private readonly servers = new Set<unknown>();
  private readonly added: { group: HostedGroup; path: string; service: StreamService }[] = [];
  /**
   * Serves each `StreamService` registered with `add` over plain POST requests, for callers that cannot open a
   * persistent connection, for example behind a proxy that rejects HTTP upgrades.
   */
  readonly posted = new PostedCalls(
    (group, path) => this.added.find((added) => added.group === group && added.path === path)?.service,
  );

  constructor(
    private readonly groups: () => readonly HostedGroup[],
    private readonly failed: (error: unknown) => void,
  ) {}

  /**
   * @param server - The server that the application listens with. If it is not a Node HTTP or HTTPS server, as with
   * HTTP/2, it gets no streams and members use individual requests.
   */
  openAt(server: unknown): void {
    this.servers.add(server);
    const added = this.added.filter(({ group: { config } }) => !config.isSingleProcess && !config.isClosed);
    const services = [...this.groups().flatMap((group) => this.serviceOf(group) ?? []), ...added];
    // Without any `StreamService` to serve, the server keeps Node's default handling of upgrade requests.
    if (services.length === 0 || !(server instanceof Server || server instanceof TlsServer)) return;
    const host = StreamHost.of(server as Server);
    this.hosts.add(host);
    for (const { path, service } of services) host.serve(path, service);
  }

  /**
   * Lets another package, such as the cache, accept persistent connections at `path`, on every HTTP server at which the
   * group's members reach this process. Call it before the group starts.
   */
  add(group: HostedGroup, path: string, service: StreamService): void {
    this.added.push({ group, path, service: withSecondSecret(service, group) });
    for (const server of this.servers) this.openAt(server);
  }

  /** Returns a client that calls the leader's `StreamService` at `path` by POST, for use while no stream is open. */
  callerOf(group: HostedGroup, path: string, leader: CalledLeader): ServiceCaller {
    return new ServiceCaller(group.config, path, leader, group.callerAuth);
  }

  hasAdded(group: HostedGroup): boolean {
    return this.added.some((added) => added.group === group);
  }

  async drain(): Promise<void> {
    await Promise.all([...this.hosts, this.posted].map((host) => host.drain(drainMs)));
  }

  private serviceOf(group: HostedGroup): { readonly path: string; readonly service: StreamService } | undefined {
    const { name, nodeId, auth, isClosed } = group.config;
    const secret = peerStreamSecret(auth, name);
    if (secret === undefined || isClosed || !group.traits.hasPeerStreams) return undefined;
    const service = peerStreamService({
      group: name,
      self: nodeId,
      secret,
      transport: () => group.http,
      speaker: () => ({ bootId: group.bootId, group: group.peerIdentities?.header }),
      failed: this.failed,
    });
    return { path: peerStreamPath(name), service: withSecondSecret(service, group) };
  }
}

/**
 * Lets a `StreamService` accept a second secret while the group's shared secret is being rotated. The group's
 * authenticator derives a separate key for each service from that secret and `service.purpose`.
 */
function withSecondSecret(service: StreamService, { config: { auth } }: HostedGroup): StreamService {
  const secondSecret = auth === 'none' ? undefined : auth.deriveSecondKey?.(service.purpose);
  return secondSecret === undefined ? service : { ...service, secondSecret };
}
