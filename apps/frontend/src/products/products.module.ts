import { Module } from '@nestjs/common';
import { ProductCacheModule } from '../cache/product-cache.module.js';
import { CatalogModule } from '../catalog/catalog.module.js';
import { ProductLists } from './product-lists.js';
import { ProductsController } from './products.controller.js';
import { ProductsService } from './products.service.js';
import { RebuildBudget } from './rebuild-budget.js';
import { SuggestionsService } from './suggestions.service.js';

/** Serves the toys and their stock, from the catalog and through the coherent cache. */
@Module({
  imports: [CatalogModule, ProductCacheModule],
  controllers: [ProductsController],
  providers: [ProductLists, ProductsService, RebuildBudget, SuggestionsService],
  exports: [ProductsService, RebuildBudget, SuggestionsService],
})
export class ProductsModule {}
