import { Module } from '@nestjs/common';
import { TakeDebits, TakeSales } from '@toystore/domain/catalog';
import { StockModule } from '../stock/stock.module.js';
import { DebitsController } from './debits.controller.js';
import { SalesController } from './sales.controller.js';
import { SalesService } from './sales.service.js';

/** Deducts the stock for the orders that the leader of the order replicas sends. */
@Module({
  imports: [StockModule],
  controllers: [SalesController, DebitsController],
  providers: [SalesService, TakeSales, TakeDebits],
})
export class SalesModule {}
