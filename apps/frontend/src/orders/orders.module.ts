import { Module } from '@nestjs/common';
import { PeersModule } from '@toystore/cluster';
import { LookUpOrder, SubmitOrder } from '@toystore/domain/frontend';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { NominationModule } from '../nomination/nomination.module.js';
import { ProductsModule } from '../products/products.module.js';
import { OrderGroupClient } from './order-group.client.js';
import { OrderLeader } from './order-leader.js';
import { OrderMetrics } from './order-metrics.js';
import { OrdersController } from './orders.controller.js';
import { OrdersService } from './orders.service.js';

/** Places and finds orders at the leader of the order group. The retry rules are in `@toystore/domain/frontend`. */
@Module({
  imports: [PeersModule, NominationModule, ProductsModule],
  controllers: [OrdersController],
  providers: [
    OrdersService,
    OrderGroupClient,
    OrderLeader,
    OrderMetrics,
    {
      provide: SubmitOrder,
      inject: [OrderGroupClient, frontendConfig.KEY],
      useFactory: (group: OrderGroupClient, { orderDeadlineMs, ordersMax }: FrontendConfig) =>
        new SubmitOrder(group, { deadlineMs: orderDeadlineMs, ordersMax }),
    },
    {
      provide: LookUpOrder,
      inject: [OrderGroupClient, frontendConfig.KEY],
      useFactory: (group: OrderGroupClient, { orderDeadlineMs }: FrontendConfig) =>
        new LookUpOrder(group, { deadlineMs: orderDeadlineMs }),
    },
  ],
  exports: [OrdersService, OrderLeader],
})
export class OrdersModule {}
