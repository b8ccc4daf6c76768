import { Module } from '@nestjs/common';
import { StockModule } from '../stock/stock.module.js';
import { CatalogProjection } from './catalog-projection.js';

@Module({ imports: [StockModule], providers: [CatalogProjection] })
export class ProjectionModule {}
