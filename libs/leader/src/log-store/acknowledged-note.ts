import { writeFully } from './file-ops.js';
import type { FileOps, WritableFile } from './file-ops.js';
import { encodeAcknowledged } from './format/acknowledged.js';
import type { Acknowledged } from './format/acknowledged.js';
import { LogFiles } from './log-files.js';
import { replaceFile } from './replace-file.js';

/**
 * The minimum interval between two writes of the file that records how far the log was acknowledged. Each write costs a
 * round trip through the thread pool.
 */
const writeIntervalMs = 50;

interface NoteContext {
  readonly pause: (ms: number) => Promise<void>;
  readonly onFailure: (error: unknown) => void;
}

/**
 * A small file next to the log that records the position up to which the log was acknowledged. Recovery uses it to
 * distinguish two causes of an invalid last frame. If the frame was acknowledged, it has been corrupted, and the
 * replica must not continue without it. Otherwise, a crash interrupted the write, and the frame is truncated.
 *
 * The note is written after a group commit and is never synced. It therefore costs only one write to the page cache,
 * and it survives a crash of the process. The recorded position is never ahead of the acknowledged one, but it may lag
 * after a power failure. After a kill, it may lag by up to `writeIntervalMs`, but frames that recent have had no time to become
 * corrupted.
 */
export class AcknowledgedNote {
  readonly #file: WritableFile;
  readonly #pause: (ms: number) => Promise<void>;
  readonly #onFailure: (error: unknown) => void;
  #isClosing = false;
  /** Cuts short the delay (`writeIntervalMs`) between two writes of this file. */
  #endPause: () => void = () => undefined;
  #next: Acknowledged | undefined;
  #writing: Promise<void> | undefined;

  private constructor(file: WritableFile, { pause, onFailure }: NoteContext) {
    this.#file = file;
    this.#pause = pause;
    this.#onFailure = onFailure;
  }

  static async begin(
    files: FileOps,
    names: LogFiles,
    position: Acknowledged,
    context: NoteContext,
  ): Promise<AcknowledgedNote> {
    const path = names.acknowledged();
    await replaceFile(files, path, encodeAcknowledged(position), LogFiles.temporary(path));
    return new AcknowledgedNote(await files.open(path), context);
  }

  /**
   * Schedules a write of the position and returns immediately. Of the positions that are set during a write or the
   * pause after it, only the latest is written.
   */
  set(position: Acknowledged): void {
    this.#next = position;
    this.#writing ??= this.#write();
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    this.#endPause();
    await this.#writing;
    await this.#file.close();
  }

  async #write(): Promise<void> {
    try {
      for (let next = this.#next; next !== undefined; next = this.#next) {
        this.#next = undefined;
        await writeFully(this.#file, encodeAcknowledged(next), 0);
        if (this.#isClosing) continue;
        await Promise.race([this.#pause(writeIntervalMs), new Promise<void>((resolve) => (this.#endPause = resolve))]);
      }
    } catch (error) {
      this.#onFailure(error);
    } finally {
      this.#writing = undefined;
    }
  }
}
