import { Module } from '@nestjs/common';
import { OrdersModule } from '../orders/orders.module.js';
import { AuditController } from './audit.controller.js';
import { HoldController } from './hold.controller.js';

/** The routes that `lab verify` and `lab export` read. */
@Module({ imports: [OrdersModule], controllers: [AuditController, HoldController] })
export class AuditModule {}
