import { Module } from '@nestjs/common';
import { ConditionalModule, ConfigModule } from '@nestjs/config';
import { ScheduleModule } from '@nestjs/schedule';
import { IncomingCallsModule, openDataFolder } from '@toystore/cluster';
import { HttpPipelineModule, isFlagOn, ServiceModule } from '@toystore/service';
import { AuditModule } from './audit/audit.module.js';
import { type CatalogConfig, catalogConfig, schema } from './config/catalog.config.js';
import { CorrectionsModule } from './corrections/corrections.module.js';
import { FaultInjectionModule } from './faults/fault-injection.module.js';
import { InvalidationModule } from './invalidation/invalidation.module.js';
import { ProductsModule } from './products/products.module.js';
import { ProjectionModule } from './projection/projection.module.js';
import { ReplicationModule } from './replication/replication.module.js';
import { RestockModule } from './restock/restock.module.js';
import { SalesModule } from './sales/sales.module.js';
import { SettingsModule } from './settings/settings.module.js';
import { StockModule } from './stock/stock.module.js';
import { ToysModule } from './toys/toys.module.js';

/** The catalog, which owns the stock. All of its routes are internal. */
@Module({
  imports: [
    ConfigModule.forRoot({ isGlobal: true, ignoreEnvFile: true, load: [catalogConfig] }),
    ScheduleModule.forRoot(),
    ServiceModule.forRootAsync({
      inject: [catalogConfig.KEY],
      useFactory: async (config: CatalogConfig) => {
        await openDataFolder(config.dataDir);
        return config;
      },
    }),
    // Must precede StockModule. Global guards run in import order, and a caller has to be authenticated before a guard
    // queries a quorum on its behalf.
    HttpPipelineModule.forRoot({ kind: 'internal' }),
    IncomingCallsModule,
    ReplicationModule,
    InvalidationModule,
    StockModule,
    ProductsModule,
    SalesModule,
    RestockModule,
    SettingsModule,
    ToysModule,
    AuditModule,
    CorrectionsModule,
    ProjectionModule,
    ConditionalModule.registerWhen(FaultInjectionModule, isFlagOn(schema.faultInjection), { debug: false }),
  ],
})
export class AppModule {}
