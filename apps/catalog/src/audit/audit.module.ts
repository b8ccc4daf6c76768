import { Module, type NestModule } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance } from 'fastify';
import { StockModule } from '../stock/stock.module.js';
import { AuditController } from './audit.controller.js';
import { KnownFrontends } from './known-frontends.js';
import { observeSubscriptions } from './observe-subscriptions.js';
import { SettingsController } from './settings.controller.js';

/** Serves the stock figures, state and settings that the operator commands `status`, `verify` and `export` read. */
@Module({ imports: [StockModule], controllers: [AuditController, SettingsController], providers: [KnownFrontends] })
export class AuditModule implements NestModule {
  constructor(
    private readonly frontends: KnownFrontends,
    private readonly adapterHost: HttpAdapterHost,
  ) {}

  /** Nest calls this method before it registers any route. */
  configure(): void {
    observeSubscriptions(this.adapterHost.httpAdapter.getInstance<FastifyInstance>(), this.frontends);
  }
}
