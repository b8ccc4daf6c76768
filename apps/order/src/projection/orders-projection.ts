import { Inject, Injectable, Logger, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { OrderStateMachine } from '@toystore/domain/order';
import { orderConfig, type OrderConfig } from '../config/order.config.js';
import { type CsvCheckpoint, readCheckpoints, writeMarks } from './followed-marks.js';
import { type Columns, columnsOf, csvHeader, csvRows } from './orders-csv.js';
import { OrdersFile } from './orders-file.js';

const rowsPerWriteMax = 2_000;
const retryDelayMs = 1_000;
/** The number of orders between two checkpoints of `orders.csv`. A restart verifies the file from the latest one. */
const ordersPerCheckpoint = 10_000;
/**
 * The pause between two writes under load. The file is only for people to read, and batching the rows lowers the cost
 * per order.
 */
const pauseMs = 100;

/**
 * Maintains `orders.csv`, a readable copy of the applied log. It never blocks the log: an order does not wait for its
 * row, and a failed write is retried later.
 */
@Injectable()
export class OrdersProjection implements OnApplicationBootstrap, OnApplicationShutdown {
  private readonly logger = new Logger(OrdersProjection.name);
  private readonly path: string;
  private file: OrdersFile | undefined;
  private columns: Columns = [];
  /** The number of orders whose rows have been passed to the file. */
  private followed = 0;
  private marks: readonly CsvCheckpoint[] = [];
  private work: Promise<void> | undefined;
  private pause: NodeJS.Timeout | undefined;
  private failing = false;
  private running = false;

  constructor(
    private readonly machine: OrderStateMachine,
    @Inject(orderConfig.KEY) config: Pick<OrderConfig, 'ordersCsvPath'>,
  ) {
    this.path = config.ordersCsvPath;
    machine.changes$.subscribe(() => this.wake());
  }

  onApplicationBootstrap(): void {
    this.running = true;
    this.wake();
  }

  async onApplicationShutdown(): Promise<void> {
    this.running = false;
    clearTimeout(this.pause);
    await this.work;
    // Write the orders that were applied since the last write. If that fails, the next start repairs the file.
    if (!this.failing && !this.isComplete) await this.catchUp().catch((error: unknown) => this.logFailure(error));
    await this.file?.close();
  }

  /** Starts to write the missing rows, unless a write is running or the pause after one has not ended. */
  private wake(): void {
    if (!this.running || this.work !== undefined || this.pause !== undefined || this.isComplete) return;
    this.work = this.catchUp()
      .then(() => this.wakeAfter(pauseMs))
      .catch((error: unknown) => {
        this.logFailure(error);
        this.wakeAfter(retryDelayMs);
      })
      .finally(() => (this.work = undefined));
  }

  private get isComplete(): boolean {
    return this.file?.mustRepeat === false && this.followed === this.machine.ledger.orderCount;
  }

  private async catchUp(): Promise<void> {
    const { ledger } = this.machine;
    if (this.columns !== columnsOf(ledger)) await this.rewriteFile();
    const file = await this.openFile();
    await file.repeat();
    while (this.followed < ledger.orderCount) {
      if (this.columns !== columnsOf(ledger)) return this.catchUp();
      const orders = ledger.ordersFrom(this.followed, rowsPerWriteMax);
      // The orders are counted before they are written, because `OrdersFile` itself retries a failed write.
      this.followed += orders.length;
      await file.follow(csvRows(orders, this.columns));
      await this.markProgress(file);
    }
    if (this.failing) this.logger.log(`${this.path} can be written again and is complete.`);
    this.failing = false;
  }

  /** Starts again from the first order, because a change of columns changes every row. */
  private async rewriteFile(): Promise<void> {
    const { file } = this;
    this.file = undefined;
    this.columns = columnsOf(this.machine.ledger);
    this.followed = 0;
    this.marks = [];
    await file?.close();
  }

  private async openFile(): Promise<OrdersFile> {
    if (this.file !== undefined) return this.file;
    const file = await OrdersFile.open(this.path);
    this.file = file;
    const header = csvHeader(this.columns);
    // Rewrite the file if its CSV header differs, even if its rows are correct. For example, earlier releases wrote no
    // byte-order mark.
    const isResumed = (await file.startsWith(header)) && (await this.resumeFromCheckpoint(file));
    if (!isResumed) await file.follow(header);
    return file;
  }

  /**
   * Resumes `orders.csv` from its latest checkpoint, but only if the last rows before it match the orders in the
   * replicated log. The file may be left over from another log.
   */
  private async resumeFromCheckpoint(file: OrdersFile): Promise<boolean> {
    const { ledger } = this.machine;
    const marks = (await readCheckpoints(this.path)).filter(({ orders }) => orders <= ledger.orderCount);
    const newest = marks.at(-1);
    if (newest === undefined) return false;
    const first = Math.max(0, newest.orders - rowsPerWriteMax);
    const rows = csvRows(ledger.ordersFrom(first, newest.orders - first), this.columns);
    if (!(await file.skipTo(newest.bytes, rows))) return false;
    this.followed = newest.orders;
    this.marks = marks;
    return true;
  }

  private async markProgress(file: OrdersFile): Promise<void> {
    if (this.followed < (this.marks.at(-1)?.orders ?? 0) + ordersPerCheckpoint) return;
    await file.sync();
    this.marks = [...this.marks, { orders: this.followed, bytes: file.followedBytes }];
    await writeMarks(this.path, this.marks);
  }

  private logFailure(error: unknown): void {
    if (!this.failing) this.logger.error(`${this.path} cannot be written and stays behind: ${String(error)}`);
    this.failing = true;
  }

  private wakeAfter(delayMs: number): void {
    if (!this.running) return;
    this.pause = setTimeout(() => {
      this.pause = undefined;
      this.wake();
    }, delayMs);
    this.pause.unref();
  }
}
