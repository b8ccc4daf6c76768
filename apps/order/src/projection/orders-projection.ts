import { rename, rm } from 'node:fs/promises';
import { Inject, Injectable, Logger, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { archiveCsv } from '@toystore/cluster';
import { OrderStateMachine, type PlacedOrder } from '@toystore/domain/order';
import { orderConfig, type OrderConfig } from '../config/order.config.js';
import { type CsvCheckpoint, readCheckpoints, writeCheckpoints } from './checkpoints.js';
import { columnsIn, columnsOf, csvHeader, csvRows } from './orders-csv.js';
import { OrdersFile } from './orders-file.js';
import { type OtherTimes, skipRowsWithOtherTimes } from './other-times.js';

const rowsPerWriteMax = 2_000;
const retryDelayMs = 1_000;
/** The number of orders between two checkpoints of `orders.csv`. A restart verifies the file from the latest one. */
const ordersPerCheckpoint = 10_000;
/**
 * The pause between two writes under load. The file is only for people to read, and batching the rows lowers the cost
 * per order.
 */
const pauseMs = 100;
const lostTimes =
  'has times of orders that this replica lacks, as after a snapshot from a release that stores no times';

/**
 * Maintains `orders.csv`, a readable copy of the applied log. It never blocks the log: an order does not wait for its
 * row, and a failed write is retried later.
 *
 * The file may be the last record of an order, so no row is ever dropped. While the file is ahead of the applied log,
 * as on a replica that starts without a majority, it stays unchanged. If it contradicts the log, it is archived. If it
 * differs only in times, which an installed snapshot can add or remove, it is archived only if it would lose some.
 */
@Injectable()
export class OrdersProjection implements OnApplicationBootstrap, OnApplicationShutdown {
  private readonly logger = new Logger(OrdersProjection.name);
  private readonly path: string;
  private file: OrdersFile | undefined;
  private header = '';
  /** The number of orders whose rows have been passed to the file. */
  private followed = 0;
  /** Whether the state has returned to an earlier one, as when the log's server is restored. */
  private isRewound = false;
  /** The ledger's `timesCoverage` of the followed orders, as it was when their rows were compared or written. */
  private followedTimes: string | undefined;
  /** Set if the followed rows have other times than the ledger. They are replaced when the file is no longer ahead. */
  private otherTimes: OtherTimes | undefined;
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
    machine.changes$.subscribe(() => {
      this.isRewound ||= machine.ledger.orderCount < this.followed;
      this.wake();
    });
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
    const { file, failing, followed } = this;
    return file !== undefined && !failing && followed === this.machine.ledger.orderCount && !this.isOutdated;
  }

  /** Whether the followed rows must be compared with the ledger again. */
  private get isOutdated(): boolean {
    const { isRewound, followed, followedTimes } = this;
    return isRewound || (followed > 0 && followedTimes !== this.machine.ledger.timesCoverage(followed));
  }

  private async catchUp(): Promise<void> {
    const { ledger } = this.machine;
    for (;;) {
      if (this.isOutdated) await this.closeFile();
      const file = this.file ?? (await this.openFile());
      const needsRewrite = this.otherTimes !== undefined || this.header !== csvHeader(columnsOf(ledger));
      if (this.isOutdated) continue;
      if (file.verifiedBytes === 0) await this.followHeader(file);
      else if (!file.isAhead && this.otherTimes === 'more') await this.archive(lostTimes);
      else if (!file.isAhead && needsRewrite) await this.rewriteFile();
      else if (this.followed < ledger.orderCount)
        await this.follow(file, ledger.ordersFrom(this.followed, rowsPerWriteMax));
      else break;
    }
    if (this.failing) this.logger.log(`${this.path} can be written again and is complete.`);
    this.failing = false;
  }

  private async followHeader(file: OrdersFile): Promise<void> {
    if (!(await file.verifyOrAppend(this.header))) await this.archive();
  }

  private async follow(file: OrdersFile, orders: readonly PlacedOrder[]): Promise<void> {
    const columns = columnsIn(this.header);
    const times = this.machine.ledger.timesCoverage(this.followed + orders.length);
    if (!(await file.verifyOrAppend(csvRows(orders, columns)))) {
      const found = await skipRowsWithOtherTimes(file, orders, columns);
      if (found === undefined) return this.archive();
      if (this.otherTimes !== 'more') this.otherTimes = found;
    }
    this.followed += orders.length;
    this.followedTimes = times;
    if (this.otherTimes === undefined) await this.markProgress(file, times);
  }

  private async archive(cause?: string): Promise<void> {
    await this.closeFile();
    this.logger.warn(await archiveCsv(this.path, cause));
  }

  /** Replaces the file atomically, because a change of columns changes every row. */
  private async rewriteFile(): Promise<void> {
    const { ledger } = this.machine;
    const columns = columnsOf(ledger);
    const temporary = `${this.path}.tmp`;
    await rm(temporary, { force: true });
    const file = await OrdersFile.open(temporary);
    try {
      await file.verifyOrAppend(csvHeader(columns));
      for (let first = 0; first < this.followed && !this.isOutdated; first += rowsPerWriteMax)
        await file.verifyOrAppend(csvRows(ledger.ordersFrom(first, rowsPerWriteMax), columns));
      await file.sync();
    } finally {
      await file.close();
    }
    if (this.isOutdated) return;
    await this.closeFile();
    await rename(temporary, this.path);
  }

  private async closeFile(): Promise<void> {
    const { file } = this;
    this.file = undefined;
    this.followed = 0;
    this.isRewound = false;
    this.otherTimes = undefined;
    this.marks = [];
    await file?.close();
  }

  /** An existing file keeps its columns until all its rows have been compared with the log. */
  private async openFile(): Promise<OrdersFile> {
    const file = await OrdersFile.open(this.path);
    this.file = file;
    this.header = csvHeader(columnsOf(this.machine.ledger));
    this.header = (await file.readHeader()) ?? this.header;
    await this.resumeFromCheckpoint(file);
    return file;
  }

  /**
   * Resumes `orders.csv` from its latest checkpoint, but only if the last rows before it match the orders in the
   * replicated log. The file may be left over from another log, or from before a snapshot with other times.
   */
  private async resumeFromCheckpoint(file: OrdersFile): Promise<void> {
    const { ledger } = this.machine;
    const marks = (await readCheckpoints(this.path)).filter(({ orders }) => orders <= ledger.orderCount);
    const newest = marks.at(-1);
    if (newest === undefined) return;
    const columns = columnsIn(this.header);
    const times = ledger.timesCoverage(newest.orders);
    if (columns.includes('time') && newest.times !== times) return;
    const first = Math.max(0, newest.orders - rowsPerWriteMax);
    const rows = csvRows(ledger.ordersFrom(first, newest.orders - first), columns);
    if (!(await file.skipTo(newest.bytes, rows))) return;
    this.followed = newest.orders;
    this.followedTimes = times;
    this.marks = marks;
  }

  private async markProgress(file: OrdersFile, times: string): Promise<void> {
    if (this.followed < (this.marks.at(-1)?.orders ?? 0) + ordersPerCheckpoint) return;
    await file.sync();
    this.marks = [...this.marks, { orders: this.followed, bytes: file.verifiedBytes, times }];
    await writeCheckpoints(this.path, this.marks);
  }

  private logFailure(error: unknown): void {
    if (!this.failing) this.logger.error(`${this.path} could not be updated and is out of date: ${String(error)}`);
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
