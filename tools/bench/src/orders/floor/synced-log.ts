import { constants, openSync, write } from 'node:fs';
import { promisify } from 'node:util';

const writeAt = promisify(write);
const zeros = Buffer.alloc(2 ** 20);

/**
 * Writes the way the store's log does on Linux. The file is preallocated with zeros in steps of 1 MiB, so that most
 * writes do not change its size. It is opened with O_DSYNC, which makes each write include its `fdatasync`.
 */
export class SyncedLog {
  private readonly descriptor: number;
  private end = 0;
  private allocated = 0;
  private queue: { readonly line: string; readonly onDurable: () => void }[] = [];
  private isWriting = false;

  constructor(path: string) {
    this.descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_DSYNC);
  }

  /** Records that arrive during a write share the next write. A failed write ends the process. */
  append(record: object, onDurable: () => void): void {
    this.queue.push({ line: `${JSON.stringify(record)}\n`, onDurable });
    if (!this.isWriting) void this.flush();
  }

  private async flush(): Promise<void> {
    this.isWriting = true;
    while (this.queue.length > 0) {
      const group = this.queue.splice(0);
      this.end = await this.write(Buffer.from(group.map(({ line }) => line).join('')), this.end);
      if (this.end > this.allocated) this.allocated = await this.write(zeros, this.end);
      for (const { onDurable } of group) onDurable();
    }
    this.isWriting = false;
  }

  /** Resolves to the offset after the last byte. */
  private async write(bytes: Buffer, offset: number): Promise<number> {
    const { bytesWritten } = await writeAt(this.descriptor, bytes, 0, bytes.length, offset);
    if (bytesWritten < bytes.length) throw new Error(`Only ${bytesWritten} of ${bytes.length} bytes were written.`);
    return offset + bytesWritten;
  }
}
