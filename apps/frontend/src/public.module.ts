import { type DynamicModule, Module } from '@nestjs/common';
import type { Observer } from '@toystore/domain/observer';
import { HealthModule, MetricsModule, type Readiness } from '@toystore/service';
import type { Registry } from 'prom-client';
import { DocsModule } from './docs/docs.module.js';
import { NominationModule, type NominationModuleOptions } from './nomination/nomination.module.js';
import { OrdersModule, type OrdersModuleOptions } from './orders/orders.module.js';
import { ProductsModule, type ProductsModuleOptions } from './products/products.module.js';
import type { Page } from '@toystore/service/pages';
import { StorefrontModule } from './storefront/storefront.module.js';

export interface PublicModuleOptions {
  readonly products: ProductsModuleOptions;
  readonly orders: Omit<OrdersModuleOptions, 'registry' | 'catalog'>;
  readonly nomination: NominationModuleOptions;
  readonly storefront: Page;
  readonly observer: Observer | undefined;
  readonly readiness: Readiness;
  readonly registry: Registry;
}

/** Everything that shoppers reach. Architecture invariant: no internal route is in here. */
@Module({})
export class PublicModule {
  static forRoot({
    products,
    orders,
    nomination,
    storefront,
    observer,
    readiness,
    registry,
  }: PublicModuleOptions): DynamicModule {
    return {
      module: PublicModule,
      imports: [
        ProductsModule.forRoot(products),
        OrdersModule.forRoot({ ...orders, registry, catalog: products.catalog }),
        NominationModule.forRoot(nomination),
        StorefrontModule.forRoot(storefront),
        ...(observer === undefined ? [] : [observer.routes]),
        DocsModule,
        HealthModule.forRoot(readiness),
        MetricsModule.forRoot({ registry }),
      ],
    };
  }
}
