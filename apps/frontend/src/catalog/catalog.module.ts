import { Inject, Module, type OnApplicationBootstrap } from '@nestjs/common';
import { type GroupConnection, leaderTransport, PeerConnections, PeersModule } from '@toystore/cluster';
import { CatalogClient, catalogRoutes, type HttpTransport } from '@toystore/contracts';
import { JsonLogger } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { logDirectoryEvents } from '../nomination/directory-log.js';
import { CatalogReader } from './catalog-reader.js';

/** The injection token of the `CatalogGroup`. */
export const CATALOG_GROUP = Symbol('CATALOG_GROUP');
export type CatalogGroup = GroupConnection<HttpTransport>;

/** Provides the `CatalogClient`, and the `CatalogReader`, which adds a deadline and a retry to its reads. */
@Module({
  imports: [PeersModule],
  providers: [
    { provide: CATALOG_GROUP, inject: [frontendConfig.KEY, PeerConnections, JsonLogger], useFactory: connect },
    {
      provide: CatalogClient,
      inject: [CATALOG_GROUP],
      useFactory: (catalogs: CatalogGroup) => new CatalogClient(leaderTransport(catalogs)),
    },
    CatalogReader,
  ],
  exports: [CatalogClient, CatalogReader, CATALOG_GROUP],
})
export class CatalogModule implements OnApplicationBootstrap {
  constructor(@Inject(CATALOG_GROUP) private readonly catalogs: CatalogGroup) {}

  onApplicationBootstrap(): void {
    if (this.catalogs.hasStandbys) this.catalogs.directory.start();
  }
}

function connect({ catalogMembers }: FrontendConfig, peers: PeerConnections, logger: JsonLogger): CatalogGroup {
  return peers.openGroup({
    group: 'catalog',
    members: catalogMembers,
    // With heartbeats, even an idle cache gets its lease from a new leader.
    heartbeatIntervalMs: 500,
    attemptTimeoutMs: 250,
    trace: logDirectoryEvents(logger, 'catalog'),
    // Reads of single products share a stream. Lists are large, and use HTTP.
    toMember: { connections: 32, streamedReads: `${catalogRoutes.products}/` },
    createClient: (transport) => transport,
  });
}
