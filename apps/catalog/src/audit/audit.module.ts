import { Module } from '@nestjs/common';
import { StockModule } from '../stock/stock.module.js';
import { AuditController } from './audit.controller.js';

/** Serves the stock figures and state that the operator commands `lab verify` and `lab export` read. */
@Module({ imports: [StockModule], controllers: [AuditController] })
export class AuditModule {}
