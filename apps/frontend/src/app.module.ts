import { type DynamicModule, Module } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { ScheduleModule } from '@nestjs/schedule';
import { HttpPipelineModule, isFlagOn, ServiceModule } from '@toystore/service';
import { cacheFacts } from './cache/cache-facts.js';
import { cacheProblem } from './cache/cache-problem.js';
import { type FrontendConfig, frontendConfig, schema } from './config/frontend.config.js';
import { DocsModule } from './docs/docs.module.js';
import { NominationModule } from './nomination/nomination.module.js';
import { ObservationModule } from './observation/observation.module.js';
import { OrdersModule } from './orders/orders.module.js';
import { ProductsModule } from './products/products.module.js';
import { StoreModule } from './store/store.module.js';
import { StorefrontModule } from './storefront/storefront.module.js';

/** Everything that shoppers can reach. Internal routes belong in `InternalModule`, which has its own port. */
@Module({
  imports: [
    ConfigModule.forRoot({ isGlobal: true, ignoreEnvFile: true, load: [frontendConfig] }),
    ScheduleModule.forRoot(),
    ServiceModule.forRootAsync({ inject: [frontendConfig.KEY], useFactory: (config: FrontendConfig) => config }),
    HttpPipelineModule.forRoot({ kind: 'public', toProblem: cacheProblem, answerFacts: cacheFacts }),
    ProductsModule,
    OrdersModule,
    StoreModule,
    NominationModule,
    StorefrontModule,
    DocsModule,
    ObservationModule,
    labPage(),
  ],
})
export class AppModule {}

/** Imports the lab page only if it is enabled, so that the service also runs without `@toystore/demo` installed. */
async function labPage(): Promise<DynamicModule> {
  if (!isFlagOn(schema.hasLabPage)(process.env)) return { module: class Absent {} };
  return { module: (await import('@toystore/demo/lab-page')).LabPageModule };
}
