import { Controller, Get, Inject } from '@nestjs/common';
import { frontendRoutes, type SettingsAudit } from '@toystore/contracts';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';

/** Serves the settings that `lab status` compares between machines. */
@Controller(frontendRoutes.auditSettings)
export class SettingsController {
  constructor(@Inject(frontendConfig.KEY) private readonly config: FrontendConfig) {}

  @Get()
  settings(): SettingsAudit {
    const { currency, host, port } = this.config;
    return { currency, host, port };
  }
}
