import { createReadStream } from 'node:fs';

const [lineFeed, quote, comma, zero, nine] = [0x0a, 0x22, 0x2c, 0x30, 0x39];

/**
 * Returns how many orders a store had when it wrote the last row of this `orders.csv`. A row that a crash has cut off
 * counts if its number is complete. A file that is missing or unreadable proves no order.
 */
export async function ordersInCopy(path: string): Promise<number> {
  const rows = new RowNumbers();
  try {
    for await (const chunk of createReadStream(path, { highWaterMark: 1 << 20 })) rows.read(chunk as Buffer);
  } catch {
    // A damaged copy must not prevent a start, an export or a restore. The rows before the damage still count.
    return rows.last + 1;
  }
  return rows.last + 1;
}

/** Reads a file from its start, because a shopper's note can contain lines that look like rows. */
class RowNumbers {
  last = -1;
  private isQuoted = false;
  /** The digits at the start of the current row. Undefined in the header, and after the row's first cell. */
  private digits: string | undefined;

  read(chunk: Buffer): void {
    for (let offset = 0; offset < chunk.length; offset++) {
      const byte = chunk[offset] as number;
      if (byte === quote) this.isQuoted = !this.isQuoted;
      if (byte === lineFeed && !this.isQuoted) this.digits = '';
      else if (this.digits !== undefined) this.readFirstCell(this.digits, byte);
    }
  }

  private readFirstCell(digits: string, byte: number): void {
    if (byte === comma && digits !== '') this.last = Number(digits);
    this.digits = byte >= zero && byte <= nine ? digits + String.fromCharCode(byte) : undefined;
  }
}
