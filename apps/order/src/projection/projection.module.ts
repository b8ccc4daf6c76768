import { Module } from '@nestjs/common';
import { OrdersModule } from '../orders/orders.module.js';
import { OrdersProjection } from './orders-projection.js';

@Module({ imports: [OrdersModule], providers: [OrdersProjection] })
export class ProjectionModule {}
