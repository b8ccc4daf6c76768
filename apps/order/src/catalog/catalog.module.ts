import { Module } from '@nestjs/common';
import { type GroupConnection, leaderTransport, PeerConnections, PeersModule } from '@toystore/cluster';
import { CatalogClient, type HttpTransport } from '@toystore/contracts';
import { type OrderConfig, orderConfig } from '../config/order.config.js';
import { CATALOG_FAULTS, type TransportDecorator } from '../faults/fault-tokens.js';
import { isSale } from './is-sale.js';

const CATALOG_GROUP = Symbol('CATALOG_GROUP');

/** Provides the `CatalogClient`, through which the leader deducts the stock for orders. */
@Module({
  imports: [PeersModule],
  providers: [
    { provide: CATALOG_GROUP, inject: [orderConfig.KEY, PeerConnections], useFactory: connect },
    {
      provide: CatalogClient,
      inject: [CATALOG_GROUP, { token: CATALOG_FAULTS, optional: true }],
      useFactory: (catalogs: GroupConnection<HttpTransport>, withFaults: TransportDecorator = (real) => real) =>
        new CatalogClient(withFaults(leaderTransport(catalogs))),
    },
  ],
  exports: [CatalogClient],
})
export class CatalogModule {}

function connect({ catalogMembers }: OrderConfig, peers: PeerConnections): GroupConnection<HttpTransport> {
  return peers.openGroup({
    group: 'catalog',
    members: catalogMembers,
    // Only the order leader calls the catalog, and each response shows whether that catalog still leads.
    heartbeatIntervalMs: 0,
    // A sale that takes longer may be waiting for an unresponsive cache or a dead catalog.
    attemptTimeoutMs: 500,
    // One batch of orders is in flight at a time. The other connections serve health checks and replace hung calls.
    toMember: { connections: 4, stream: { takes: isSale, sendsAtOnce: true } },
    createClient: (transport) => transport,
  });
}
