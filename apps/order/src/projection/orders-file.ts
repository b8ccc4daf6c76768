import { type FileHandle, mkdir, open } from 'node:fs/promises';
import { dirname } from 'node:path';

const headerBytesMax = 4096;

/**
 * The file that `OrdersProjection` writes. It only grows. After a restart, its content is compared with the expected
 * text byte by byte, and what is missing at the end is appended. Writes therefore need no individual sync.
 */
export class OrdersFile {
  private position = 0;

  private constructor(
    private readonly file: FileHandle,
    private readonly foundBytes: number,
  ) {}

  static async open(path: string): Promise<OrdersFile> {
    await mkdir(dirname(path), { recursive: true });
    // Create the file first, because 'r+' requires it to exist. 'a+' cannot be used, because it ignores write
    // positions.
    await (await open(path, 'a')).close();
    const file = await open(path, 'r+');
    return new OrdersFile(file, (await file.stat()).size);
  }

  /**
   * Appends `text` after the verified part of the file, unless the file already has it there. Resolves to false, and
   * changes nothing, if the file has other content there. A call that rejects can be repeated.
   */
  async verifyOrAppend(text: string): Promise<boolean> {
    const bytes = Buffer.from(text);
    const found = this.isAhead ? await this.read(this.position, bytes.length) : Buffer.alloc(0);
    if (!found.equals(bytes.subarray(0, found.length))) return false;
    await writeFully(this.file, bytes.subarray(found.length), this.position + found.length);
    this.position += bytes.length;
    return true;
  }

  /** The number of bytes at the start of the file that are known to be correct. */
  get verifiedBytes(): number {
    return this.position;
  }

  /** Whether the file has content after its verified part. */
  get isAhead(): boolean {
    return this.position < this.foundBytes;
  }

  /**
   * Skips verification of the file's first `bytes` bytes, provided that they end with `text`, and returns whether they
   * do. Call this method before the first `verifyOrAppend`.
   */
  async skipTo(bytes: number, text: string): Promise<boolean> {
    const expected = Buffer.from(text);
    const start = bytes - expected.length;
    if (start < 0 || bytes > this.foundBytes || !(await this.read(start, expected.length)).equals(expected))
      return false;
    this.position = bytes;
    return true;
  }

  /** Resolves to at most `count` of the bytes after the verified part. */
  peek(count: number): Promise<Buffer> {
    return this.read(this.position, count);
  }

  /** Adds the next `count` bytes to the verified part, after the caller has checked them. */
  skip(count: number): void {
    this.position += count;
  }

  /** Resolves to the first line with its line break, or to undefined if the file has no complete line. */
  async readHeader(): Promise<string | undefined> {
    return /^[^\n]*\n/.exec((await this.read(0, headerBytesMax)).toString())?.[0];
  }

  sync(): Promise<void> {
    return this.file.datasync();
  }

  close(): Promise<void> {
    return this.file.close();
  }

  private async read(position: number, count: number): Promise<Buffer> {
    const bytes = Buffer.alloc(count);
    let length = 0;
    for (let more = -1; length < count && more !== 0; length += more)
      more = (await this.file.read(bytes, length, count - length, position + length)).bytesRead;
    return bytes.subarray(0, length);
  }
}

/** Writes in a loop, because a full disk first causes a short write, and an error only on the next write. */
async function writeFully(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let offset = 0; offset < bytes.length;) {
    const { bytesWritten } = await file.write(bytes, offset, bytes.length - offset, position + offset);
    offset += bytesWritten;
  }
}
