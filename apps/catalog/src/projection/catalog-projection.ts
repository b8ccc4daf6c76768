import { Inject, Injectable, Logger, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { writeFileAtomically } from '@toystore/cluster';
import { StockStateMachine } from '@toystore/domain/catalog';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { catalogCsv } from './catalog-csv.js';

/** The minimum time between two writes. The file is only for people to read, so sales do not wait for it. */
const writeIntervalMs = 1_000;

/**
 * Maintains `catalog.csv`, a readable copy of the stock. The file is replaced atomically, so a reader never sees a
 * partial write. It lags slightly behind the log, which remains the source of truth.
 */
@Injectable()
export class CatalogProjection implements OnApplicationBootstrap, OnApplicationShutdown {
  private readonly logger = new Logger(CatalogProjection.name);
  private readonly path: string;
  private isStale = true;
  private isRunning = false;
  private isFailing = false;
  private timer: NodeJS.Timeout | undefined;
  private work: Promise<void> = Promise.resolve();

  constructor(
    private readonly machine: StockStateMachine,
    @Inject(catalogConfig.KEY) config: Pick<CatalogConfig, 'catalogCsvPath'>,
  ) {
    this.path = config.catalogCsvPath;
    machine.changes$.subscribe(() => {
      this.isStale = true;
      this.schedule();
    });
  }

  onApplicationBootstrap(): void {
    this.isRunning = true;
    this.schedule();
  }

  async onApplicationShutdown(): Promise<void> {
    this.isRunning = false;
    clearTimeout(this.timer);
    await this.work;
    await this.write();
  }

  private schedule(): void {
    if (!this.isRunning || this.timer !== undefined) return;
    this.timer = setTimeout(() => {
      this.work = this.write().finally(() => {
        this.timer = undefined;
        if (this.isStale) this.schedule();
      });
    }, writeIntervalMs);
    this.timer.unref();
  }

  /** Never rejects. A failed write is retried after the interval. */
  private async write(): Promise<void> {
    if (!this.isStale || !this.machine.ledger.isLoaded) return;
    this.isStale = false;
    try {
      await writeFileAtomically(this.path, await catalogCsv(this.machine.ledger.list()));
      this.isFailing = false;
    } catch (error) {
      this.isStale = true;
      if (!this.isFailing) this.logger.error(`${this.path} cannot be written and stays behind: ${String(error)}`);
      this.isFailing = true;
    }
  }
}
