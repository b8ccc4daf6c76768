import { mkdir, open, readFile, rename, truncate, writeFile, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { formatJournalLine, parseJournalLine, pendingOrders, type JournalLine } from './journal.js';
import { formatOrderRow, isCompleteRow, orderCsvHeader, parseOrderRows, upgradeOrderCsv } from './order-csv.js';
import type { AcknowledgedOrder, IntendedOrder, OrderRecords } from './order-records.js';
import { RecordsError } from './records-error.js';

export interface OrderFiles {
  /** The folder for the files. It is created if it does not exist. */
  readonly folder: string;
  /** The client's name, which determines the file names: `client-1` writes `client-1.csv` and `client-1.journal`. */
  readonly client: string;
  /** The URL of the toy store at which the orders are placed. */
  readonly store: string;
  /** Called for each line of the existing files that cannot be used. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

interface LineFile {
  readonly path: string;
  /** Whether a last line without a newline is a whole record. */
  readonly isComplete: (line: string) => boolean;
  readonly warn: (message: string) => void;
}

/**
 * Stores one client's orders in two append-only files. Only one process may use them at a time. The methods reject with
 * a {@link RecordsError}.
 */
export class FileOrderRecords implements OrderRecords {
  private constructor(
    private readonly files: OrderFiles,
    private readonly csv: FileHandle,
    private readonly journal: FileHandle,
    private readonly openByKey: Map<string, IntendedOrder>,
    private readonly recorded: AcknowledgedOrder[],
  ) {}

  static open(files: OrderFiles): Promise<FileOrderRecords> {
    return explained(files, { definite: true }, () => FileOrderRecords.openFiles(files));
  }

  private static async openFiles(files: OrderFiles): Promise<FileOrderRecords> {
    const { folder, client, store } = files;
    await mkdir(folder, { recursive: true });
    const lineFile = (extension: string, isComplete: LineFile['isComplete']): LineFile => {
      const path = join(folder, `${client}.${extension}`);
      return { path, isComplete, warn: (message) => files.onWarning?.(`${path}, ${message}`) };
    };
    const journalFile = lineFile('journal', (line) => parseJournalLine(line) !== undefined);
    const journal = await openForAppending(journalFile);
    const pending = new Map(pendingOrders(journal.text, store, journalFile.warn).map((order) => [order.key, order]));
    const csvFile = lineFile('csv', (line) => isCompleteRow(line, [...pending.keys()]));
    const csv = await openOrderCsv(csvFile).catch(async (error: unknown) => {
      await journal.handle.close();
      throw error;
    });
    if (csv.text === '') await appendDurably(csv.handle, orderCsvHeader);
    const acknowledged = [...parseOrderRows(csv.text, csvFile.warn)];
    const records = new FileOrderRecords(files, csv.handle, journal.handle, pending, acknowledged);
    // An order is written to the CSV file before the journal marks it as done. Repair a crash between those steps.
    for (const { key } of acknowledged) if (pending.has(key)) await records.settle(key);
    return records;
  }

  pending(): readonly IntendedOrder[] {
    return [...this.openByKey.values()];
  }

  acknowledged(): readonly AcknowledgedOrder[] {
    return this.recorded;
  }

  async intend(order: IntendedOrder): Promise<void> {
    this.openByKey.set(order.key, order);
    await this.appendToJournal({ kind: 'intended', store: this.files.store, ...order });
  }

  async acknowledge(order: AcknowledgedOrder): Promise<void> {
    this.recorded.push(order);
    await explained(this.files, { definite: false }, () => appendDurably(this.csv, formatOrderRow(order)));
    await this.settle(order.key);
  }

  giveUp(key: string): Promise<void> {
    return this.settle(key);
  }

  async close(): Promise<void> {
    await Promise.all([this.csv.close(), this.journal.close()]);
  }

  private async settle(key: string): Promise<void> {
    this.openByKey.delete(key);
    await this.appendToJournal({ kind: 'settled', key });
  }

  private appendToJournal(line: JournalLine): Promise<void> {
    return explained(this.files, { definite: false }, () => appendDurably(this.journal, formatJournalLine(line)));
  }
}

async function explained<T>(
  files: OrderFiles,
  { definite }: { definite: boolean },
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    if (cause instanceof RecordsError) throw cause;
    throw new RecordsError(files, { definite, cause });
  }
}

/** Opens the order file. A file in an older format is first replaced, atomically, by one in the current format. */
async function openOrderCsv(file: LineFile): Promise<{ handle: FileHandle; text: string }> {
  const { path } = file;
  const csv = await openForAppending(file);
  const upgraded = upgradeOrderCsv(csv.text);
  if (upgraded === undefined) return csv;
  await csv.handle.close();
  await writeFile(`${path}.tmp`, upgraded, { flush: true });
  await rename(`${path}.tmp`, path);
  await syncFolder(dirname(path));
  return openForAppending(file);
}

/** Makes a rename durable. Otherwise, a power failure could restore the old file and lose the rows appended since. */
async function syncFolder(path: string): Promise<void> {
  // Windows cannot open a folder as a file.
  if (process.platform === 'win32') return;
  const folder = await open(path, 'r');
  await folder.sync().finally(() => folder.close());
}

/**
 * Opens a line-based file so that the next record starts on a new line. A last line without a newline gets one if it is
 * complete, and is removed if a crash truncated it.
 */
async function openForAppending({ path, isComplete, warn }: LineFile): Promise<{ handle: FileHandle; text: string }> {
  const handle = await open(path, 'a+');
  const bytes = await readFile(path);
  const completeBytes = bytes.lastIndexOf(0x0a) + 1;
  const [text, last] = [bytes.toString('utf8', 0, completeBytes), bytes.toString('utf8', completeBytes)];
  if (last === '') return { handle, text };
  if (isComplete(last)) {
    await appendDurably(handle, '\n');
    return { handle, text: `${text}${last}\n` };
  }
  // Truncate by path, because Windows cannot truncate through a handle that was opened for appending.
  await truncate(path, completeBytes);
  warn(`line ${text.split('\n').length} is incomplete, and was removed: ${JSON.stringify(last.slice(0, 200))}`);
  return { handle, text };
}

async function appendDurably(handle: FileHandle, text: string): Promise<void> {
  await handle.appendFile(text);
  await handle.datasync();
}
