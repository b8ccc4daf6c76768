import { Module } from '@nestjs/common';
import { OrdersModule } from '../orders/orders.module.js';
import { AuditController } from './audit.controller.js';
import { HoldController } from './hold.controller.js';

/** Serves the order figures and state that the operator commands `lab verify` and `lab export` read. */
@Module({ imports: [OrdersModule], controllers: [AuditController, HoldController] })
export class AuditModule {}
