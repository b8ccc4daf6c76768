import type { CsvCopy } from '@toystore/cluster';
import type { OrderLedger } from '@toystore/domain/order';
import { type CsvCheckpoint, readCheckpoints, writeCheckpoints } from './checkpoints.js';
import { compareAllowingMissingTimes, type MissingTimes } from './missing-times.js';
import { columnsIn, columnsOf, csvHeader, csvRows } from './orders-csv.js';
import { OrdersFile } from './orders-file.js';

export const rowsPerWriteMax = 2_000;
const ordersPerCheckpoint = 10_000;

/**
 * The rows at the start of `orders.csv` that are known to match the ledger. `extend` adds to them, one batch of orders
 * at a time. An instance is valid only until the file is replaced, or a snapshot replaces the ledger's orders.
 */
export class VerifiedRows {
  count = 0;
  /** Set if these rows match the ledger except for times that only one side has. */
  missingTimes: MissingTimes | undefined;
  private checkpoints: readonly CsvCheckpoint[] = [];

  private constructor(
    private readonly path: string,
    private readonly file: OrdersFile,
    private readonly ledger: OrderLedger,
    /** An existing file is compared in its own columns, which may be fewer than the current ones. */
    readonly header: string,
  ) {}

  static async open(csv: CsvCopy, ledger: OrderLedger): Promise<VerifiedRows> {
    const handle = await csv.open();
    try {
      const file = await OrdersFile.from(handle);
      const header = (await file.readHeader()) ?? csvHeader(columnsOf(ledger));
      const rows = new VerifiedRows(csv.path, file, ledger, header);
      await rows.resumeFromCheckpoint();
      return rows;
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  get isAtEndOfFile(): boolean {
    return this.isHeaderVerified && !this.file.hasUnverifiedBytes;
  }

  get isAtEndOfLedger(): boolean {
    return this.isHeaderVerified && this.count >= this.ledger.orderCount;
  }

  /** Verifies or appends the header, or else the next orders. Resolves to false if the file contradicts them. */
  async extend(): Promise<boolean> {
    const { file, ledger } = this;
    if (!this.isHeaderVerified) return file.verifyOrAppend(this.header);

    const columns = columnsIn(this.header);
    const orders = ledger.ordersFrom(this.count, rowsPerWriteMax);
    // A digest of which orders have a time. It is read together with them, because a snapshot may arrive meanwhile.
    const timesCoverage = ledger.timesCoverage(this.count + orders.length);
    if (!(await file.verifyOrAppend(csvRows(orders, columns)))) {
      const match = await compareAllowingMissingTimes((bytesMax) => file.readUnverified(bytesMax), orders, columns);
      if (match === undefined) return false;
      file.skip(match.bytes);
      if (this.missingTimes !== 'inLedger') this.missingTimes = match.missingTimes;
    }
    this.count += orders.length;
    if (this.missingTimes === undefined) await this.checkpointIfDue(timesCoverage);
    return true;
  }

  close(): Promise<void> {
    return this.file.close();
  }

  private get isHeaderVerified(): boolean {
    return this.file.verifiedBytes > 0;
  }

  /**
   * Skips the rows before the latest checkpoint, but only if the last of them match the ledger. The file may be left
   * over from another log, or from before a snapshot that added or removed times.
   */
  private async resumeFromCheckpoint(): Promise<void> {
    const { file, ledger } = this;
    const checkpoints = (await readCheckpoints(this.path)).filter(({ orders }) => orders <= ledger.orderCount);
    const latest = checkpoints.at(-1);
    if (latest === undefined) return;
    const columns = columnsIn(this.header);
    const haveTimesChanged = columns.includes('time') && latest.times !== ledger.timesCoverage(latest.orders);
    if (haveTimesChanged) return;
    const first = Math.max(0, latest.orders - rowsPerWriteMax);
    const lastRows = csvRows(ledger.ordersFrom(first, latest.orders - first), columns);
    if (!(await file.hasTextBefore(latest.bytes, lastRows))) return;
    file.skip(latest.bytes);
    this.count = latest.orders;
    this.checkpoints = checkpoints;
  }

  private async checkpointIfDue(times: string): Promise<void> {
    if (this.count < (this.checkpoints.at(-1)?.orders ?? 0) + ordersPerCheckpoint) return;
    await this.file.sync();
    this.checkpoints = [...this.checkpoints, { orders: this.count, bytes: this.file.verifiedBytes, times }];
    await writeCheckpoints(this.path, this.checkpoints);
  }
}
