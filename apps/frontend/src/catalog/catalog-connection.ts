import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { LeaderDirectory } from '@quorumkit/leader';
import { CatalogGroupTransport, type Peer, PeerConnections } from '@toystore/cluster';
import { catalogRoutes, type HttpTransport } from '@toystore/contracts';
import { HmacAuthenticator, JsonLogger } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { logDirectoryEvents } from '../nomination/directory-log.js';

const connections = 32;
/** Reads below this path, of single products, share a persistent stream. Lists are large, and use HTTP. */
const streamedReads = `${catalogRoutes.products}/`;

/** How often to check which catalog replica leads, so that even an idle cache gets its lease from a new leader. */
const heartbeatIntervalMs = 500;

/** If a read takes longer than this, `LeaderDirectory` queries the catalog replicas to find their current leader. */
const attemptTimeoutMs = 250;

/** The connection to the only catalog, or to the leader of several. */
@Injectable()
export class CatalogConnection implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly directory: LeaderDirectory;
  readonly transport: HttpTransport;
  /** The URL of this process's internal listener, at which the catalog calls back. Empty until it listens. */
  callbackUrl = '';
  /** The leading catalog. While no leader is known, this is the previous leader, because it may only have been slow. */
  leader: Peer;
  private readonly hasStandBys: boolean;

  constructor(
    @Inject(frontendConfig.KEY) { catalogMembers }: FrontendConfig,
    peers: PeerConnections,
    authenticator: HmacAuthenticator,
    logger: JsonLogger,
  ) {
    this.hasStandBys = catalogMembers.length > 1;
    this.leader = catalogMembers[0] as Peer;
    this.directory = new LeaderDirectory({
      group: 'catalog',
      members: catalogMembers,
      auth: authenticator.calling,
      heartbeatIntervalMs: this.hasStandBys ? heartbeatIntervalMs : 0,
      attemptTimeoutMs,
      trace: logDirectoryEvents(logger, 'catalog'),
    });
    this.directory.leader$().subscribe((leader) => (this.leader = leader ?? this.leader));
    const connect = (catalog: Peer): HttpTransport => peers.open(catalog, { connections, streamedReads });
    this.transport = this.hasStandBys
      ? new CatalogGroupTransport({ directory: this.directory, connect })
      : connect(this.leader);
  }

  onApplicationBootstrap(): void {
    if (this.hasStandBys) this.directory.start();
  }

  async onApplicationShutdown(): Promise<void> {
    await Promise.all([this.directory.close(), this.transport.close()]);
  }
}
