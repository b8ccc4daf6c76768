import { Module } from '@nestjs/common';
import { PeersModule } from '@toystore/cluster';
import { CatalogClient } from '@toystore/contracts';
import { CatalogConnection } from './catalog-connection.js';

/** Provides the `CatalogClient`, through which the leader debits the stock for orders. */
@Module({
  imports: [PeersModule],
  providers: [
    CatalogConnection,
    {
      provide: CatalogClient,
      inject: [CatalogConnection],
      useFactory: ({ transport }: CatalogConnection) => new CatalogClient(transport),
    },
  ],
  exports: [CatalogClient],
})
export class CatalogModule {}
