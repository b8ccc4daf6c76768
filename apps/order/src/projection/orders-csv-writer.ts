import type { CsvCopy } from '@toystore/cluster';
import type { OrderLedger } from '@toystore/domain/order';
import { columnsOf, csvHeader, csvRows } from './orders-csv.js';
import { rowsPerWriteMax, VerifiedRows } from './verified-rows.js';

const lostTimes =
  'has times of orders that this replica lacks, as after a snapshot from a release that stores no times';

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
  private rows: VerifiedRows | undefined;
  /** Whether a snapshot has replaced the ledger's orders since the file was opened. */
  private isLedgerReplaced = false;

  constructor(
    private readonly csv: CsvCopy,
    private readonly ledger: OrderLedger,
    private readonly warn: (message: string) => void,
  ) {}

  get isUpToDate(): boolean {
    return this.rows?.isAtEndOfLedger === true && !this.isLedgerReplaced;
  }

  /** Whether the file is known to have no row that the ledger lacks. */
  get isVerified(): boolean {
    return this.rows?.isAtEndOfFile === true;
  }

  /** Makes the writer verify the file again, because a snapshot can have fewer orders, or other times. */
  noteSnapshot(): void {
    this.isLedgerReplaced = true;
  }

  /**
   * Resolves when the file has every order of the ledger. A call that rejects can be repeated.
   *
   * Each pass takes one step. Archiving and rewriting close the file too, so the next pass opens and verifies it again.
   * Both wait until the whole file is compared, because a row that is still unread may contradict the ledger.
   */
  async catchUp(): Promise<void> {
    for (;;) {
      const rows = this.rows ?? (await this.open());
      if (this.isLedgerReplaced) await this.close();
      else if (rows.isAtEndOfFile && rows.missingTimes === 'inLedger') await this.archive(lostTimes);
      else if (rows.isAtEndOfFile && this.needsRewrite(rows)) await this.rewrite(rows.count);
      else if (rows.isAtEndOfLedger) return;
      else await this.extendOrArchive(rows);
    }
  }

  async close(): Promise<void> {
    const { rows } = this;
    this.rows = undefined;
    await rows?.close();
  }

  private async open(): Promise<VerifiedRows> {
    this.isLedgerReplaced = false;
    this.rows = await VerifiedRows.open(this.csv, this.ledger);
    return this.rows;
  }

  private needsRewrite({ header, missingTimes }: VerifiedRows): boolean {
    return missingTimes === 'inFile' || header !== csvHeader(columnsOf(this.ledger));
  }

  private async extendOrArchive(rows: VerifiedRows): Promise<void> {
    if (!(await rows.extend())) await this.archive();
  }

  private async archive(cause?: string): Promise<void> {
    await this.close();
    this.warn(await this.csv.archive(cause));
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
