import { Module } from '@nestjs/common';
import { PeersModule } from '@toystore/cluster';
import { CatalogClient } from '@toystore/contracts';
import { CatalogConnection } from './catalog-connection.js';
import { CatalogReader } from './catalog-reader.js';

/** A product list waits for at most two requests to the catalog, and must be served within 2 s. */
const deadlineMs = 900;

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
    {
      provide: CatalogReader,
      inject: [CatalogClient],
      useFactory: (client: CatalogClient) => new CatalogReader(client, { deadlineMs }),
    },
  ],
  exports: [CatalogClient, CatalogReader, CatalogConnection],
})
export class CatalogModule {}
