import { Controller, Get, Inject } from '@nestjs/common';
import { frontendRoutes, type SettingsAudit } from '@toystore/contracts';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { CurrencyService } from '../store/currency.service.js';

/** Serves the settings that `lab status` compares between machines. */
@Controller(frontendRoutes.auditSettings)
export class SettingsController {
  constructor(
    @Inject(frontendConfig.KEY) private readonly config: FrontendConfig,
    private readonly currency: CurrencyService,
  ) {}

  @Get()
  async settings(): Promise<SettingsAudit> {
    const { host, port } = this.config;
    return { currency: await this.currency.current(), host, port };
  }
}
