import { Module } from '@nestjs/common';
import { PeersModule } from '@toystore/cluster';
import { CatalogClient } from '@toystore/contracts';
import { CatalogConnection } from './catalog-connection.js';
import { CatalogReader } from './catalog-reader.js';

/** Provides the `CatalogClient`, and the `CatalogReader`, which adds a deadline and a retry to its reads. */
@Module({
  imports: [PeersModule],
  providers: [
    CatalogConnection,
    {
      provide: CatalogClient,
      inject: [CatalogConnection],
      useFactory: ({ transport }: CatalogConnection) => new CatalogClient(transport),
    },
    CatalogReader,
  ],
  exports: [CatalogClient, CatalogReader, CatalogConnection],
})
export class CatalogModule {}
