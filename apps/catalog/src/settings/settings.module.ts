import { Module } from '@nestjs/common';
import { StockModule } from '../stock/stock.module.js';
import { StoreController } from './store.controller.js';

/** Passes the stored shop settings on to the frontends. */
@Module({ imports: [StockModule], controllers: [StoreController] })
export class SettingsModule {}
