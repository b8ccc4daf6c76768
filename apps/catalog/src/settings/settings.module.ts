import { Module } from '@nestjs/common';
import { StockModule } from '../stock/stock.module.js';
import { RepeatSettingsService } from './repeat-settings.service.js';
import { StoreController } from './store.controller.js';

/** Passes the stored shop settings on to the frontends and the standbys. */
@Module({ imports: [StockModule], controllers: [StoreController], providers: [RepeatSettingsService] })
export class SettingsModule {}
