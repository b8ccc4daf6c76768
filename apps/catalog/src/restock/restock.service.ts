import { Inject, Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';
import { Interval, SchedulerRegistry } from '@nestjs/schedule';
import { unreachable } from '@toystore/contracts';
import { Restock } from '@toystore/domain/catalog';
import { type CatalogConfig, catalogConfig, restockIntervalMsDefault } from '../config/catalog.config.js';

const jobName = 'restock';

@Injectable()
export class RestockService implements OnApplicationBootstrap {
  private readonly logger = new Logger(RestockService.name);

  constructor(
    private readonly restock: Restock,
    private readonly scheduler: SchedulerRegistry,
    @Inject(catalogConfig.KEY) private readonly config: CatalogConfig,
  ) {}

  /** `@Interval` cannot read the configuration, so its timer is replaced here to match the settings. */
  onApplicationBootstrap(): void {
    const { restockIntervalMs } = this.config;
    if (restockIntervalMs === restockIntervalMsDefault) return;
    this.scheduler.deleteInterval(jobName);
    this.scheduler.addInterval(
      jobName,
      setInterval(() => void this.round(), restockIntervalMs),
    );
  }

  /** Refills every product that is sold out. A failure is logged, and the next scheduled run tries again. */
  @Interval(jobName, restockIntervalMsDefault)
  async round(): Promise<void> {
    const level = this.config.restockLevel;
    const round = await this.restock.round(level);
    switch (round.kind) {
      case 'skipped':
        return;
      case 'restocked':
        if (round.names.length > 0) this.logger.log(`Restocked to ${level}: ${round.names.join(', ')}`);
        return;
      case 'failed': {
        const why = round.error instanceof Error ? round.error.message : String(round.error);
        this.logger.error(`Restocking failed and will be retried: ${why}`);
        return;
      }
      default:
        return unreachable(round);
    }
  }
}
