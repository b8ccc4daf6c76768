import { Module } from '@nestjs/common';
import { SubmitOrder } from '@toystore/domain/frontend';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { NominationModule, ORDER_GROUP, type OrderGroup } from '../nomination/nomination.module.js';
import { ProductsModule } from '../products/products.module.js';
import { OrderLeader } from './order-leader.js';
import { OrderMetrics } from './order-metrics.js';
import { OrdersController } from './orders.controller.js';
import { OrdersService } from './orders.service.js';

/** Places and finds orders at the leader of the order group. */
@Module({
  imports: [NominationModule, ProductsModule],
  controllers: [OrdersController],
  providers: [
    OrdersService,
    OrderLeader,
    OrderMetrics,
    {
      provide: SubmitOrder,
      inject: [ORDER_GROUP, frontendConfig.KEY],
      useFactory: (group: OrderGroup, { orderDeadlineMs, ordersMax }: FrontendConfig) =>
        new SubmitOrder(group, { deadlineMs: orderDeadlineMs, ordersMax }),
    },
  ],
  exports: [OrdersService, OrderLeader],
})
export class OrdersModule {}
