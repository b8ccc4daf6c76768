import { Module } from '@nestjs/common';
import { APP_GUARD } from '@nestjs/core';
import {
  CatalogEpoch,
  CatalogLeadership,
  CatalogOpening,
  givenSettingsToken,
  hasStandbysToken,
  initialStockToken,
  LoggedLeases,
  PriceGate,
  StockStateMachine,
  StoredSettings,
} from '@toystore/domain/catalog';
import { LogVersion, logVersionProvider } from '@toystore/domain/upgrade';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { givenSettings } from '../settings/given-settings.js';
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
    StoredSettings,
    { provide: givenSettingsToken, inject: [catalogConfig.KEY], useFactory: givenSettings },
    PriceGate,
    logVersionProvider('catalog'),
    StockLifecycle,
    StockHealth,
    CatalogMetrics,
    ToyListParser,
    { provide: APP_GUARD, useClass: LeaderGuard },
    {
      provide: hasStandbysToken,
      inject: [catalogConfig.KEY],
      useFactory: (config: CatalogConfig) => config.hasStandbys,
    },
    {
      provide: initialStockToken,
      inject: [catalogConfig.KEY, ToyListParser, StoredSettings],
      useFactory: (config: CatalogConfig, parser: ToyListParser, shop: StoredSettings) =>
        new ToysFile(config, parser, shop),
    },
  ],
  exports: [
    StockStateMachine,
    StoredSettings,
    CatalogEpoch,
    CatalogLeadership,
    LogVersion,
    PriceGate,
    CatalogMetrics,
    ToyListParser,
  ],
})
export class StockModule {}
