import { Inject, Injectable, type OnApplicationShutdown, Optional } from '@nestjs/common';
import { LeaderDirectory } from '@quorumkit/leader';
import { CatalogGroupTransport, type Peer, PeerConnections } from '@toystore/cluster';
import { catalogRoutes, type HttpTransport, type TransportCall } from '@toystore/contracts';
import { HmacAuthenticator } from '@toystore/service';
import { type OrderConfig, orderConfig } from '../config/order.config.js';
import { CATALOG_FAULTS } from '../faults/fault-tokens.js';

export type TransportDecorator = (real: HttpTransport) => HttpTransport;

/** One batch of orders is in flight at a time. The other connections serve health checks and replace hung calls. */
const connections = 4;

/**
 * A sale that takes longer than this may be waiting for an unresponsive cache or a dead catalog, so `LeaderDirectory`
 * checks which catalog leads.
 */
const attemptTimeoutMs = 500;

/** Whether a call deducts stock. Every order waits for such a call, so these calls use a persistent stream. */
export function isSale({ method, path }: Pick<TransportCall, 'method' | 'path'>): boolean {
  return method === 'POST' && (path === catalogRoutes.sales || path === catalogRoutes.debits);
}

/** The connection to the only catalog, or to the leader of several. */
@Injectable()
export class CatalogConnection implements OnApplicationShutdown {
  readonly transport: HttpTransport;
  private readonly directory: LeaderDirectory | undefined;

  constructor(
    @Inject(orderConfig.KEY) { catalogMembers }: OrderConfig,
    peers: PeerConnections,
    authenticator: HmacAuthenticator,
    @Optional() @Inject(CATALOG_FAULTS) withFaults?: TransportDecorator,
  ) {
    const connect = (catalog: Peer): HttpTransport =>
      peers.open(catalog, { connections, stream: { takes: isSale, sendsAtOnce: true } });
    const [first] = catalogMembers;
    let transport: HttpTransport;
    if (first !== undefined && catalogMembers.length === 1) transport = connect(first);
    else {
      // Heartbeats are off: only the order leader calls the catalog, and each response shows whether that catalog
      // replica still leads.
      const directory = new LeaderDirectory({
        group: 'catalog',
        members: catalogMembers,
        auth: authenticator.calling,
        heartbeatIntervalMs: 0,
        attemptTimeoutMs,
      });
      this.directory = directory;
      transport = new CatalogGroupTransport({ directory, connect });
    }
    this.transport = withFaults?.(transport) ?? transport;
  }

  async onApplicationShutdown(): Promise<void> {
    await this.directory?.close();
    await this.transport.close();
  }
}
