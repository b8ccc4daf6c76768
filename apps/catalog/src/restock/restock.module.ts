import { Module } from '@nestjs/common';
import { Restock } from '@toystore/domain/catalog';
import { StockModule } from '../stock/stock.module.js';
import { RestockService } from './restock.service.js';

/** Refills sold-out products on a schedule. */
@Module({ imports: [StockModule], providers: [RestockService, Restock] })
export class RestockModule {}
