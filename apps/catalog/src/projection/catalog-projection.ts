import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { Inject, Injectable, Logger, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { LeaderHealthIndicator } from '@quorumkit/leader';
import { CsvCopy } from '@toystore/cluster';
import { StockStateMachine } from '@toystore/domain/catalog';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { catalogCsv } from './catalog-csv.js';

/** The minimum time between two writes. The file is only for people to read, so sales do not wait for it. */
const writeIntervalMs = 1_000;

/**
 * Maintains `catalog.csv`, a readable copy of the stock. The file is replaced atomically, so a reader never sees a
 * partial write. It lags slightly behind the log, which remains the source of truth.
 *
 * The file is never overwritten with an earlier state, such as the snapshot of a member that starts without a majority.
 * `catalog.csv.index` records the log index of its state for that purpose.
 */
@Injectable()
export class CatalogProjection implements OnApplicationBootstrap, OnApplicationShutdown {
  private readonly logger = new Logger(CatalogProjection.name);
  private readonly path: string;
  private readonly csv: CsvCopy;
  private isStale = true;
  private isRunning = false;
  private isFailing = false;
  private timer: NodeJS.Timeout | undefined;
  private work: Promise<void> = Promise.resolve();

  constructor(
    private readonly machine: StockStateMachine,
    private readonly health: LeaderHealthIndicator,
    @Inject(catalogConfig.KEY) config: Pick<CatalogConfig, 'catalogCsvPath'>,
  ) {
    this.path = config.catalogCsvPath;
    this.csv = new CsvCopy(this.path);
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

  private get hasCaughtUp(): boolean {
    return this.health.check({ lagMax: 0 }).every(({ ready, hasQuorum }) => ready && hasQuorum);
  }

  /** Compares the state in the file with the ledger's. The oldest data folders have no `.index` file. */
  private async ageOfFile(): Promise<'notNewer' | 'newer' | 'unknown'> {
    if (!existsSync(this.path)) return 'notNewer';
    const index = await readFile(`${this.path}.index`, 'utf8').catch(() => '');
    if (!/^\d+\n$/.test(index)) return 'unknown';
    return Number(index) > this.machine.ledger.sequence ? 'newer' : 'notNewer';
  }

  /** Never rejects. A failed write is retried later. */
  private async write(): Promise<void> {
    if (!this.isStale || !this.machine.ledger.isLoaded) return;
    const { ledger } = this.machine;
    try {
      const age = await this.ageOfFile();
      if (age !== 'notNewer' && !this.hasCaughtUp) return;
      // A file that is newer even than the whole log belongs to another log, such as the one before a restore.
      if (age === 'newer') this.logger.warn(await this.csv.archive());
      this.isStale = false;
      const index = ledger.sequence;
      const text = await catalogCsv(ledger.list());
      await this.csv.rewrite((file) => file.writeFile(text));
      await writeFile(`${this.path}.index`, `${index}\n`);
      this.isFailing = false;
    } catch (error) {
      this.isStale = true;
      if (!this.isFailing) this.logger.error(`${this.path} could not be updated and is out of date: ${String(error)}`);
      this.isFailing = true;
    }
  }
}
