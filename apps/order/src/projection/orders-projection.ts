import { Inject, Injectable, Logger, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { CsvCopy } from '@toystore/cluster';
import { OrderStateMachine } from '@toystore/domain/order';
import { orderConfig, type OrderConfig } from '../config/order.config.js';
import { OrdersCsvWriter } from './orders-csv-writer.js';

/**
 * The pause between two writes under load. The file is only for people to read, and batching the rows lowers the cost
 * per order.
 */
const pauseMs = 100;

/**
 * Maintains `orders.csv`, a readable copy of the applied log. It never blocks the log: an order does not wait for its
 * row, and a failed write is retried later. This class decides when to write, and `OrdersCsvWriter` what to write.
 */
@Injectable()
export class OrdersProjection implements OnApplicationBootstrap, OnApplicationShutdown {
  private readonly firstMatch = Promise.withResolvers<void>();
  /** Resolves when the file first has exactly the ledger's orders, and thus none of another store. */
  readonly matchesLedger: Promise<void> = this.firstMatch.promise;
  private readonly logger = new Logger(OrdersProjection.name);
  private readonly csv: CsvCopy;
  private readonly writer: OrdersCsvWriter;
  /** The write in flight. */
  private work: Promise<void> | undefined;
  /** The timer of the pause after a write. */
  private pause: NodeJS.Timeout | undefined;
  private isRunning = false;
  private isFailing = false;
  private ordersAwaited = 0;

  constructor(
    private readonly machine: OrderStateMachine,
    @Inject(orderConfig.KEY) config: Pick<OrderConfig, 'ordersCsvPath'>,
  ) {
    this.csv = new CsvCopy(config.ordersCsvPath);
    this.writer = new OrdersCsvWriter(this.csv, machine.ledger, (message) => this.logger.warn(message));
    machine.changes$.subscribe(({ kind }) => {
      if (kind === 'restored') this.writer.noteSnapshot();
      this.writeIfDue();
    });
  }

  /** Leaves the file untouched until the ledger has this many orders. */
  waitForOrders(count: number): void {
    this.ordersAwaited = count;
  }

  /** Leaves a file of another store untouched until the ledger has an order, and then archives it. */
  replaceAtFirstOrder(): void {
    this.writer.noteOtherStore();
    this.waitForOrders(1);
  }

  onApplicationBootstrap(): void {
    this.isRunning = true;
    this.writeIfDue();
  }

  async onApplicationShutdown(): Promise<void> {
    this.isRunning = false;
    clearTimeout(this.pause);
    await this.work;
    // Write the orders that were applied since the last write. If that fails, the next start repairs the file.
    if (!this.isFailing && !this.writer.isUpToDate) await this.write();
    await this.writer.close();
  }

  private writeIfDue(): void {
    if (!this.isRunning || this.work !== undefined || this.pause !== undefined) return;
    if (this.writer.isUpToDate && !this.isFailing) return;
    this.work = this.write().finally(() => (this.work = undefined));
  }

  /** Updates the file, and then starts a pause. Never rejects. */
  private async write(): Promise<void> {
    const { path } = this.csv;
    if (this.machine.ledger.orderCount < this.ordersAwaited) return this.pauseFor(pauseMs);
    try {
      await this.writer.catchUp();
      if (this.writer.isVerified) this.firstMatch.resolve();
      if (this.isFailing) this.logger.log(`${path} can be written again and is complete.`);
      this.isFailing = false;
      this.pauseFor(pauseMs);
    } catch (error) {
      if (!this.isFailing) this.logger.error(`${path} could not be updated and is out of date: ${String(error)}`);
      this.isFailing = true;
      this.pauseFor(this.csv.retryDelayMsAfter(error));
    }
  }

  private pauseFor(delayMs: number): void {
    if (!this.isRunning) return;
    this.pause = setTimeout(() => {
      this.pause = undefined;
      this.writeIfDue();
    }, delayMs);
    this.pause.unref();
  }
}
