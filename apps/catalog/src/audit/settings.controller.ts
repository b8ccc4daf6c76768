import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Controller, Get, Inject } from '@nestjs/common';
import { catalogRoutes, type SettingsAudit, toyListBytesMax } from '@toystore/contracts';
import { StoredSettings } from '@toystore/domain/catalog';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { KnownFrontends } from './known-frontends.js';

const unreadable = 'unreadable';

/** Serves the settings that `lab status` compares between machines, and the frontends that it should query too. */
@Controller(catalogRoutes.auditSettings)
export class SettingsController {
  constructor(
    @Inject(catalogConfig.KEY) private readonly config: CatalogConfig,
    private readonly frontends: KnownFrontends,
    private readonly shop: StoredSettings,
  ) {}

  @Get()
  async settings(): Promise<SettingsAudit> {
    const { currency, isRestocking } = this.shop.effective;
    const { restockIntervalMs, restockLevel } = this.config;
    return {
      currency,
      isRestocking,
      ...(isRestocking && { restockIntervalMs, restockLevel }),
      toyList: await this.toyListDigest().catch(() => unreadable),
      frontends: this.frontends.list(),
    };
  }

  /** The digest omits the path, which may differ between machines. */
  private async toyListDigest(): Promise<string> {
    const { toysCsvPath, toysCsvEncoding, toysCsvOptions } = this.config;
    // Reading a pipe could block forever.
    if (!(await stat(toysCsvPath)).isFile()) return unreadable;
    const hash = createHash('sha256').update(JSON.stringify([toysCsvEncoding, toysCsvOptions]));
    for await (const piece of createReadStream(toysCsvPath, { end: toyListBytesMax })) hash.update(piece as Buffer);
    return hash.digest('hex').slice(0, 12);
  }
}
