import { Module } from '@nestjs/common';
import { Leadership, OrderStateMachine } from '@toystore/domain/order';
import { logVersionProvider } from '@toystore/domain/upgrade';
import { CatalogModule } from '../catalog/catalog.module.js';
import { domainProviders } from './domain.providers.js';
import { HandOver } from './hand-over.js';
import { LeaderFitness } from './leader-fitness.js';
import { OrderMetrics } from './order-metrics.js';
import { OrdersController } from './orders.controller.js';
import { OrdersHealth } from './orders.health.js';
import { OrdersService } from './orders.service.js';

/** Places and finds orders. The business logic is in `@toystore/domain/order`. */
@Module({
  imports: [CatalogModule],
  controllers: [OrdersController],
  providers: [
    OrdersService,
    OrderStateMachine,
    logVersionProvider('orders'),
    ...domainProviders,
    LeaderFitness,
    HandOver,
    OrdersHealth,
    OrderMetrics,
  ],
  exports: [OrdersService, OrderStateMachine, Leadership],
})
export class OrdersModule {}
