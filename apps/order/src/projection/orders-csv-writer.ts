import type { CsvCopy } from '@toystore/cluster';
import type { OrderLedger } from '@toystore/domain/order';
import { type CsvCheckpoint, usableCheckpoints, writeCheckpoints } from './checkpoints.js';
import { compareAllowingMissingTimes } from './missing-times.js';
import { columnsIn, columnsOf, csvHeader, csvRows } from './orders-csv.js';
import { OrdersFile } from './orders-file.js';

const rowsPerWriteMax = 2_000;
const ordersPerCheckpoint = 10_000;
const lostTimes =
  'has times of orders that this replica lacks, as after a snapshot from a release that stores no times';

/** One pass through the open file, from its start or its latest checkpoint. */
interface Scan {
  readonly file: OrdersFile;
  /** An existing file is compared in its own columns, which may be fewer than the current ones. */
  readonly header: string;
  /** The number of orders whose rows have been verified or appended. */
  rowCount: number;
  checkpoints: readonly CsvCheckpoint[];
  /** Whether any of those rows and its order differ in that only one of them has a time. */
  hasOtherTimes: boolean;
  /** Whether any of those rows has a time that its order lacks. */
  hasExtraTimes: boolean;
}

/**
 * Brings `orders.csv` into line with the ledger. The file may be the last record of an order, so nothing in it is ever
 * dropped:
 *
 * - If the file lacks orders, they are appended.
 * - If it lacks columns or times, it is rewritten.
 * - If it contradicts the ledger, or has times that the ledger lacks, it is archived and written again.
 * - If it is ahead of the ledger, as on a replica that starts without a majority, it stays unchanged.
 */
export class OrdersCsvWriter {
  /** Undefined while the file is closed. */
  private scan: Scan | undefined;
  /** Whether a snapshot has replaced the ledger's orders since the file was opened. */
  private isLedgerReplaced = false;
  private isOfOtherStore = false;

  constructor(
    private readonly csv: CsvCopy,
    private readonly ledger: OrderLedger,
    private readonly warn: (message: string) => void,
  ) {}

  get isUpToDate(): boolean {
    return this.scan !== undefined && this.scan.rowCount >= this.ledger.orderCount && !this.isLedgerReplaced;
  }

  /** Whether the file is known to have no row that the ledger lacks. */
  get isVerified(): boolean {
    return this.scan?.file.hasUnverifiedBytes === false;
  }

  /** Makes the writer verify the file again, because a snapshot can have fewer orders, or other times. */
  noteSnapshot(): void {
    this.isLedgerReplaced = true;
  }

  /** Makes the writer archive the file, even if its first rows happen to equal the ledger's orders. */
  noteOtherStore(): void {
    this.isOfOtherStore = true;
  }

  /**
   * Resolves when the file has every order of the ledger. A call that rejects can be repeated.
   *
   * Archiving and rewriting close the file, so a new scan follows them. Other times or columns are repaired only once
   * the whole file is verified, because a row that is still unread may contradict the ledger.
   */
  async catchUp(): Promise<void> {
    for (;;) {
      const { scan } = this;
      if (scan === undefined) await this.open();
      else if (this.isLedgerReplaced) await this.close();
      else if (this.isOfOtherStore) await this.archive();
      else if (this.isVerified && scan.hasExtraTimes) await this.archive(lostTimes);
      else if (this.isVerified && this.isOutdated(scan)) await this.rewrite(scan.rowCount);
      else if (this.isUpToDate) return;
      else await this.advance(scan);
    }
  }

  async close(): Promise<void> {
    const { scan } = this;
    this.scan = undefined;
    await scan?.file.close();
  }

  /** Starts a scan after the latest checkpoint, or else after the header. */
  private async open(): Promise<void> {
    this.isLedgerReplaced = false;
    const handle = await this.csv.open();
    try {
      const file = await OrdersFile.from(handle);
      const header = (await file.readHeader()) ?? csvHeader(columnsOf(this.ledger));
      const checkpoints = await usableCheckpoints(this.csv.path, file, this.ledger, columnsIn(header));
      const latest = checkpoints.at(-1);
      file.skip(latest?.bytes ?? 0);
      if (latest !== undefined || (await file.verifyOrAppend(header))) {
        const rowCount = latest?.orders ?? 0;
        this.scan = { file, header, rowCount, checkpoints, hasOtherTimes: false, hasExtraTimes: false };
      }
    } finally {
      if (this.scan === undefined) await handle.close();
    }
    if (this.scan === undefined) await this.archive();
  }

  /** Verifies or appends the rows of the next orders. */
  private async advance(scan: Scan): Promise<void> {
    const { file } = scan;
    const columns = columnsIn(scan.header);
    const orders = this.ledger.ordersFrom(scan.rowCount, rowsPerWriteMax);
    // This is read together with the orders, because a snapshot may arrive during the write.
    const times = this.ledger.timesCoverage(scan.rowCount + orders.length);
    if (!(await file.verifyOrAppend(csvRows(orders, columns)))) {
      const match = await compareAllowingMissingTimes(file, orders, columns);
      if (match === undefined) return this.archive();
      file.skip(match.bytes);
      scan.hasOtherTimes = true;
      scan.hasExtraTimes ||= match.hasExtraTimes;
    }
    scan.rowCount += orders.length;
    if (!scan.hasOtherTimes) await this.checkpointIfDue(scan, times);
  }

  private async checkpointIfDue(scan: Scan, times: string): Promise<void> {
    const { file, rowCount, checkpoints } = scan;
    if (rowCount < (checkpoints.at(-1)?.orders ?? 0) + ordersPerCheckpoint) return;
    await file.sync();
    scan.checkpoints = [...checkpoints, { orders: rowCount, bytes: file.verifiedBytes, times }];
    await writeCheckpoints(this.csv.path, scan.checkpoints);
  }

  private isOutdated({ header, hasOtherTimes }: Scan): boolean {
    return hasOtherTimes || header !== csvHeader(columnsOf(this.ledger));
  }

  private async archive(cause?: string): Promise<void> {
    await this.close();
    this.warn(await this.csv.archive(cause));
    this.isOfOtherStore = false;
  }

  /** Replaces the file with one that has at least its `rowCount` orders, in the current columns. */
  private rewrite(rowCount: number): Promise<void> {
    const columns = columnsOf(this.ledger);
    return this.csv.rewrite(async (newFile) => {
      await newFile.appendFile(csvHeader(columns));
      for (let first = 0; first < rowCount && !this.isLedgerReplaced; first += rowsPerWriteMax)
        await newFile.appendFile(csvRows(this.ledger.ordersFrom(first, rowsPerWriteMax), columns));
      // The snapshot may lack something that the old file has.
      if (this.isLedgerReplaced) return 'discard';
      // Windows cannot replace an open file.
      return this.close();
    });
  }
}
