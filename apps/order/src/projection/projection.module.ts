import { Module } from '@nestjs/common';
import { OrdersModule } from '../orders/orders.module.js';
import { LostOrdersCheck } from './lost-orders-check.js';
import { OrdersProjection } from './orders-projection.js';

@Module({ imports: [OrdersModule], providers: [OrdersProjection, LostOrdersCheck] })
export class ProjectionModule {}
