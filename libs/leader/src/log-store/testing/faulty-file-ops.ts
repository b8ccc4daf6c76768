import type { FileOps, OpenFileOptions, WritableFile } from '../file-ops.js';

export type FileOperation = keyof FileOps | 'write' | 'truncate' | 'syncData';

export interface FileCall {
  readonly operation: FileOperation;
  readonly path: string;
  /** The 1-based position of this call among all file operations so far. */
  readonly number: number;
  /** The 1-based position of this call among the calls of the same operation. */
  readonly ofOperation: number;
  /** The number of bytes for a `write`, and 0 for other operations. */
  readonly bytes: number;
  /** The file offset for a `write`, and 0 for other operations. */
  readonly offset: number;
}

export type Fault =
  /** The call rejects with this code and has no effect. */
  | { readonly kind: 'fail'; readonly code: string }
  /** A `write` writes only the first `bytes` bytes and returns that count. */
  | { readonly kind: 'short'; readonly bytes: number }
  /** A `write` writes only the first `bytes` bytes and then rejects with this code. */
  | { readonly kind: 'torn'; readonly bytes: number; readonly code: string }
  /** The call waits for `until` and then runs normally. */
  | { readonly kind: 'delay'; readonly until: Promise<unknown> };

/** Returns the fault to inject into a call, or undefined to run the call normally. */
export type FaultPlan = (call: FileCall) => Fault | undefined;

/** Wraps the real disk or a simulated one, counts the calls, and injects the faults that a `FaultPlan` specifies. */
export class FaultyFileOps implements FileOps {
  readonly #inner: FileOps;
  readonly #canWriteThrough: boolean;
  readonly #counts = new Map<FileOperation, number>();
  #calls = 0;
  plan: FaultPlan;

  /**
   * If `canWriteThrough` is true, files may be opened in a mode in which every write is durable. The `plan` callback
   * then sees `write` calls without a following `syncData`.
   */
  constructor(inner: FileOps, plan: FaultPlan = () => undefined, { canWriteThrough = false } = {}) {
    this.#inner = inner;
    this.plan = plan;
    this.#canWriteThrough = canWriteThrough;
  }

  get calls(): number {
    return this.#calls;
  }

  count(operation: FileOperation): number {
    return this.#counts.get(operation) ?? 0;
  }

  makeFolder(path: string): Promise<void> {
    return this.#call('makeFolder', path, () => this.#inner.makeFolder(path));
  }

  list(folder: string): Promise<string[]> {
    return this.#call('list', folder, () => this.#inner.list(folder));
  }

  read(path: string): Promise<Buffer> {
    return this.#call('read', path, () => this.#inner.read(path));
  }

  open(path: string, openOptions?: OpenFileOptions): Promise<WritableFile> {
    const granted = this.#canWriteThrough ? openOptions : undefined;
    return this.#call('open', path, async () => this.#fileOf(path, await this.#inner.open(path, granted)));
  }

  create(path: string): Promise<WritableFile> {
    return this.#call('create', path, async () => this.#fileOf(path, await this.#inner.create(path)));
  }

  link(path: string, newPath: string): Promise<void> {
    return this.#call('link', newPath, () => this.#inner.link(path, newPath));
  }

  rename(path: string, newPath: string): Promise<void> {
    return this.#call('rename', newPath, () => this.#inner.rename(path, newPath));
  }

  remove(path: string): Promise<void> {
    return this.#call('remove', path, () => this.#inner.remove(path));
  }

  syncFolder(path: string): Promise<void> {
    return this.#call('syncFolder', path, () => this.#inner.syncFolder(path));
  }

  #fileOf(path: string, file: WritableFile): WritableFile {
    return {
      writesThrough: file.writesThrough === true,
      write: (bytes, offset) =>
        this.#call(
          'write',
          path,
          () => file.write(bytes, offset),
          { bytes: bytes.byteLength, offset },
          (first) => file.write(bytes.subarray(0, first), offset),
        ),
      truncate: (bytes) => this.#call('truncate', path, () => file.truncate(bytes)),
      syncData: () => this.#call('syncData', path, () => file.syncData()),
      close: () => file.close(),
    };
  }

  async #call<T>(
    operation: FileOperation,
    path: string,
    run: () => Promise<T>,
    extent = { bytes: 0, offset: 0 },
    runPart?: (bytes: number) => Promise<T>,
  ): Promise<T> {
    this.#calls += 1;
    const ofOperation = this.count(operation) + 1;
    this.#counts.set(operation, ofOperation);
    const fault = this.plan({ operation, path, number: this.#calls, ofOperation, ...extent });
    switch (fault?.kind) {
      case undefined:
        return run();
      case 'fail':
        throw diskError(fault.code, path);
      case 'short':
        return (runPart ?? run)(fault.bytes);
      case 'torn':
        await runPart?.(fault.bytes);
        throw diskError(fault.code, path);
      case 'delay':
        await fault.until;
        return run();
    }
  }
}

export function diskError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: simulated, '${path}'`), { code });
}
