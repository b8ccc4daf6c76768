import { Module } from '@nestjs/common';
import { CatalogModule } from '../catalog/catalog.module.js';
import { CurrencyService } from './currency.service.js';
import { StoreController } from './store.controller.js';

/** Reports the settings that a client needs to interpret products and orders. */
@Module({ imports: [CatalogModule], controllers: [StoreController], providers: [CurrencyService] })
export class StoreModule {}
