import { Module } from '@nestjs/common';
import { APP_GUARD } from '@nestjs/core';
import {
  CatalogEpoch,
  CatalogLeadership,
  CatalogOpening,
  hasStandBysToken,
  initialStockToken,
  LoggedLeases,
  PriceGate,
  StockStateMachine,
} from '@toystore/domain/catalog';
import { LogVersion, logVersionProvider } from '@toystore/domain/upgrade';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { ToyListParser } from '../toys/toy-list-parser.js';
import { ToysFile } from '../toys/toys-file.js';
import { CatalogMetrics } from './catalog-metrics.js';
import { LeaderGuard } from './leader.guard.js';
import { StockLifecycle } from './stock-lifecycle.js';
import { StockHealth } from './stock.health.js';

/** Provides the replicated stock, and tracks whether this process may serve it. See `@toystore/domain/catalog`. */
@Module({
  providers: [
    StockStateMachine,
    CatalogEpoch,
    CatalogLeadership,
    CatalogOpening,
    LoggedLeases,
    PriceGate,
    logVersionProvider('catalog'),
    StockLifecycle,
    StockHealth,
    CatalogMetrics,
    ToyListParser,
    { provide: APP_GUARD, useClass: LeaderGuard },
    {
      provide: hasStandBysToken,
      inject: [catalogConfig.KEY],
      useFactory: (config: CatalogConfig) => config.hasStandBys,
    },
    {
      provide: initialStockToken,
      inject: [catalogConfig.KEY, ToyListParser],
      useFactory: (config: CatalogConfig, parser: ToyListParser) => new ToysFile(config, parser),
    },
  ],
  exports: [StockStateMachine, CatalogEpoch, CatalogLeadership, LogVersion, PriceGate, CatalogMetrics, ToyListParser],
})
export class StockModule {}
