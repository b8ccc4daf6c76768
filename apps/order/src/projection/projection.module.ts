import { Module } from '@nestjs/common';
import { type OrderConfig, orderConfig } from '../config/order.config.js';
import { OrdersModule } from '../orders/orders.module.js';
import { ordersCsvPathToken, OrdersProjection } from './orders-projection.js';

/** Writes `orders.csv`. */
@Module({
  imports: [OrdersModule],
  providers: [
    OrdersProjection,
    {
      provide: ordersCsvPathToken,
      inject: [orderConfig.KEY],
      useFactory: (config: OrderConfig) => config.ordersCsvPath,
    },
  ],
})
export class ProjectionModule {}
