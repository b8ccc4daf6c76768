import { Module } from '@nestjs/common';
import { Leadership, OrderStateMachine } from '@toystore/domain/order';
import { logVersionProvider } from '@toystore/domain/upgrade';
import { CatalogModule } from '../catalog/catalog.module.js';
import { orderLimitsProvider } from '../config/order-limits.js';
import { HandOver } from '../leadership/hand-over.js';
import { LeaderFitness } from '../leadership/leader-fitness.js';
import { OrderMetrics } from './order-metrics.js';
import { OrdersController } from './orders.controller.js';
import { OrdersHealth } from './orders.health.js';
import { OrdersService } from './orders.service.js';
import { replicaPartsProviders } from './replica-parts.providers.js';

/** Places and finds orders. The business logic is in `@toystore/domain/order`. */
@Module({
  imports: [CatalogModule],
  controllers: [OrdersController],
  providers: [
    OrdersService,
    OrderStateMachine,
    logVersionProvider('orders'),
    orderLimitsProvider,
    ...replicaPartsProviders,
    LeaderFitness,
    HandOver,
    OrdersHealth,
    OrderMetrics,
  ],
  exports: [OrdersService, OrderStateMachine, Leadership],
})
export class OrdersModule {}
