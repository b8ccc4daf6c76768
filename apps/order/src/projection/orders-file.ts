import { type FileHandle, mkdir, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ProjectedFile } from './projected-file.js';

/**
 * The file that `OrdersProjection` writes. Every write has an explicit position, so a partly failed write can be
 * repeated exactly. Writes are not synced individually: data that a crash loses or tears is detected and repaired at
 * the next start.
 */
export class OrdersFile {
  private projected: ProjectedFile;
  private pending: (() => Promise<void>) | undefined;

  private constructor(
    private readonly file: FileHandle,
    private readonly foundBytes: number,
  ) {
    this.projected = new ProjectedFile(foundBytes);
  }

  static async open(path: string): Promise<OrdersFile> {
    await mkdir(dirname(path), { recursive: true });
    // Create the file first, because 'r+' requires it to exist. 'a+' cannot be used, because it ignores write
    // positions.
    await (await open(path, 'a')).close();
    const file = await open(path, 'r+');
    return new OrdersFile(file, (await file.stat()).size);
  }

  /**
   * Appends `text` after the verified part of the file, unless the file already has it there. If this method rejects,
   * the write must be retried successfully with `repeat` before `follow` is called again.
   */
  async follow(text: string): Promise<void> {
    const bytes = Buffer.from(text);
    const { isComparing, verifiedBytes } = this.projected;
    const found = isComparing ? await this.read(verifiedBytes, bytes.length) : Buffer.alloc(0);
    const step = this.projected.follow(bytes, found);
    if (step.kind === 'present') return;
    this.pending = async () => {
      if (step.truncateFirst) await this.file.truncate(step.position);
      await writeFully(this.file, step.bytes, step.position);
    };
    await this.repeat();
  }

  /** The number of bytes at the start of the file that are known to be correct. */
  get followedBytes(): number {
    return this.projected.verifiedBytes;
  }

  /**
   * Skips verification of the file's first `bytes` bytes, provided that they end with `text`, and returns whether they
   * do. Call this method before the first `follow`.
   */
  async skipTo(bytes: number, text: string): Promise<boolean> {
    const expected = Buffer.from(text);
    const start = bytes - expected.length;
    if (start < 0 || bytes > this.foundBytes || !(await this.read(start, expected.length)).equals(expected))
      return false;
    this.projected = new ProjectedFile(this.foundBytes, bytes);
    return true;
  }

  async startsWith(text: string): Promise<boolean> {
    const expected = Buffer.from(text);
    return (await this.read(0, expected.length)).equals(expected);
  }

  sync(): Promise<void> {
    return this.file.datasync();
  }

  /** Whether the last write failed. */
  get mustRepeat(): boolean {
    return this.pending !== undefined;
  }

  /** Retries the last write if it failed. */
  async repeat(): Promise<void> {
    await this.pending?.();
    this.pending = undefined;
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
