import { type DynamicModule, Module } from '@nestjs/common';
import { ConditionalModule, ConfigModule } from '@nestjs/config';
import { IncomingCallsModule, openDataFolder } from '@toystore/cluster';
import { HttpPipelineModule, isFlagOn, ServiceModule } from '@toystore/service';
import { AuditModule } from './audit/audit.module.js';
import { type OrderConfig, orderConfig, schema } from './config/order.config.js';
import { FaultInjectionModule } from './faults/fault-injection.module.js';
import { OrdersModule } from './orders/orders.module.js';
import { ProjectionModule } from './projection/projection.module.js';
import { ReplicationModule } from './replication/replication.module.js';

/** One replica of the order group. All of its routes are internal. */
@Module({
  imports: [
    ConfigModule.forRoot({ isGlobal: true, ignoreEnvFile: true, load: [orderConfig] }),
    ServiceModule.forRootAsync({
      inject: [orderConfig.KEY],
      useFactory: async (config: OrderConfig) => {
        await openDataFolder(config.dataDir);
        return config;
      },
    }),
    HttpPipelineModule.forRoot({ kind: 'internal' }),
    IncomingCallsModule,
    ReplicationModule,
    OrdersModule,
    AuditModule,
    ProjectionModule,
    messageTrace(),
    ConditionalModule.registerWhen(FaultInjectionModule, isFlagOn(schema.faultInjection), { debug: false }),
  ],
})
export class AppModule {}

/**
 * Imports the message trace only if it is enabled, so that the service also runs without `@toystore/demo` installed.
 */
async function messageTrace(): Promise<DynamicModule> {
  if (!isFlagOn(schema.hasMessageTrace)(process.env)) return { module: class Absent {} };
  return { module: (await import('@toystore/demo/message-trace')).MessageTraceModule };
}
