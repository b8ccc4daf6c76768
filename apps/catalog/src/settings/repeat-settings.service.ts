import { Injectable, Logger } from '@nestjs/common';
import { Interval } from '@nestjs/schedule';
import { CatalogLeadership, StoredSettings } from '@toystore/domain/catalog';

const repeatIntervalMs = 1000;

/** Calls `StoredSettings.repeat` while this catalog leads standbys. */
@Injectable()
export class RepeatSettingsService {
  private readonly logger = new Logger(RepeatSettingsService.name);

  constructor(
    private readonly settings: StoredSettings,
    private readonly leadership: CatalogLeadership,
  ) {}

  @Interval(repeatIntervalMs)
  async repeat(): Promise<void> {
    if (!this.leadership.hasStandbys || !this.leadership.isServing) return;
    await this.settings.repeat().catch((error: unknown) => {
      this.logger.debug(`Repeating the settings failed, and will be retried: ${String(error)}`);
    });
  }
}
