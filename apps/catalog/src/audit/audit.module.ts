import { Module } from '@nestjs/common';
import { StockModule } from '../stock/stock.module.js';
import { AuditController } from './audit.controller.js';

/** The routes that `lab verify` and `lab export` read. */
@Module({ imports: [StockModule], controllers: [AuditController] })
export class AuditModule {}
