import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import { defaultShopSettings } from '@toystore/contracts';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';

/** How long a caller waits for the catalog. It is below the deadline of `lab status`, and a later response still counts. */
const catalogWaitMs = 1000;

/** Determines the currency of all prices: the one that the catalog has stored, or else this frontend's `CURRENCY`. */
@Injectable()
export class CurrencyService {
  private lastKnown: string | undefined;

  constructor(
    private readonly catalog: CatalogReader,
    @Inject(frontendConfig.KEY) private readonly config: FrontendConfig,
  ) {}

  /** Resolves to undefined if `CURRENCY` is not set and no catalog has ever responded. */
  async current(): Promise<string | undefined> {
    await Promise.race([this.refresh(), sleep(catalogWaitMs, undefined, { ref: false })]);
    return this.lastKnown ?? this.config.currency;
  }

  private async refresh(): Promise<void> {
    const result = await this.catalog.currency();
    if (result.kind === 'currency')
      this.lastKnown = result.currency ?? this.config.currency ?? defaultShopSettings.currency;
  }
}
