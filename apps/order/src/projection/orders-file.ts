import type { FileHandle } from 'node:fs/promises';

const headerBytesMax = 4096;

/**
 * The bytes of an open `orders.csv`. The caller passes the text that the file should have, piece by piece from its
 * start. What the file already has is verified, and the rest is appended. Nothing is ever overwritten.
 *
 * Writes need no individual sync, because the next start appends whatever a crash has cut off.
 */
export class OrdersFile {
  /** The number of bytes at the start of the file that are known to be correct. */
  verifiedBytes = 0;

  private constructor(
    private readonly handle: FileHandle,
    private readonly bytesAtOpen: number,
  ) {}

  static async from(handle: FileHandle): Promise<OrdersFile> {
    return new OrdersFile(handle, (await handle.stat()).size);
  }

  get hasUnverifiedBytes(): boolean {
    return this.verifiedBytes < this.bytesAtOpen;
  }

  /**
   * Ensures that `text` comes next after the verified bytes, by appending as much of it as is missing. Resolves to
   * false, and changes nothing, if the file has other content there. A call that rejects can be repeated.
   */
  async verifyOrAppend(text: string): Promise<boolean> {
    const expected = Buffer.from(text);
    const found = this.hasUnverifiedBytes ? await this.readUnverified(expected.length) : Buffer.alloc(0);
    if (!found.equals(expected.subarray(0, found.length))) return false;
    await this.write(this.verifiedBytes + found.length, expected.subarray(found.length));
    this.verifiedBytes += expected.length;
    return true;
  }

  /** Resolves to whether the file has `text` immediately before the byte offset `end`. */
  async hasTextBefore(end: number, text: string): Promise<boolean> {
    const expected = Buffer.from(text);
    const start = end - expected.length;
    return start >= 0 && end <= this.bytesAtOpen && (await this.read(start, expected.length)).equals(expected);
  }

  /** Counts the next bytes as verified, after the caller has checked them in another way. */
  skip(byteCount: number): void {
    this.verifiedBytes += byteCount;
  }

  readUnverified(bytesMax: number): Promise<Buffer> {
    return this.read(this.verifiedBytes, bytesMax);
  }

  /** Resolves to the first line with its line break, or to undefined if the file has no complete line. */
  async readHeader(): Promise<string | undefined> {
    return /^[^\n]*\n/.exec((await this.read(0, headerBytesMax)).toString())?.[0];
  }

  sync(): Promise<void> {
    return this.handle.datasync();
  }

  close(): Promise<void> {
    return this.handle.close();
  }

  private async read(start: number, bytesMax: number): Promise<Buffer> {
    const bytes = Buffer.alloc(bytesMax);
    let length = 0;
    while (length < bytesMax) {
      const { bytesRead } = await this.handle.read(bytes, length, bytesMax - length, start + length);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return bytes.subarray(0, length);
  }

  /** Writes in a loop, because a full disk first causes a short write, and an error only on the next write. */
  private async write(start: number, bytes: Buffer): Promise<void> {
    let length = 0;
    while (length < bytes.length) {
      const { bytesWritten } = await this.handle.write(bytes, length, bytes.length - length, start + length);
      length += bytesWritten;
    }
  }
}
