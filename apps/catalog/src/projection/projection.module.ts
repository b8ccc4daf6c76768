import { Module } from '@nestjs/common';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { StockModule } from '../stock/stock.module.js';
import { catalogCsvPathToken, CatalogProjection } from './catalog-projection.js';

/** Writes `catalog.csv`. */
@Module({
  imports: [StockModule],
  providers: [
    CatalogProjection,
    {
      provide: catalogCsvPathToken,
      inject: [catalogConfig.KEY],
      useFactory: (config: CatalogConfig) => config.catalogCsvPath,
    },
  ],
})
export class ProjectionModule {}
