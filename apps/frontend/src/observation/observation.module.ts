import { Inject, Module, type OnModuleInit, Optional } from '@nestjs/common';
import { CoherentCache } from '@quorumkit/cache';
import { LeaderDirectory } from '@quorumkit/leader';
import { OBSERVER, type Observer } from '@toystore/domain/observer';
import { ProductCacheModule } from '../cache/product-cache.module.js';
import { CATALOG_GROUP, type CatalogGroup, CatalogModule } from '../catalog/catalog.module.js';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { NominationModule } from '../nomination/nomination.module.js';

/** Gives the optional `Observer`, such as the /lab dashboard, read access to the cache, order replicas and catalogs. */
@Module({ imports: [CatalogModule, NominationModule, ProductCacheModule] })
export class ObservationModule implements OnModuleInit {
  constructor(
    @Inject(frontendConfig.KEY) private readonly config: FrontendConfig,
    private readonly orders: LeaderDirectory,
    @Inject(CATALOG_GROUP) private readonly catalog: CatalogGroup,
    private readonly cache: CoherentCache,
    @Optional() @Inject(OBSERVER) private readonly observer?: Observer,
  ) {}

  onModuleInit(): void {
    const { config, orders, catalog, cache } = this;
    this.observer?.notice({ kind: 'started', frontend: config.nodeId, orders, catalog: catalog.directory, cache });
  }
}
