import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { type GroupOptions, sendSignal, spawnGroup } from './process-group.js';

/** A program in its own process group, with everything that it has printed. */
export class RunningProgram {
  /** Both stdout and stderr. */
  output = '';
  /** Resolves to the exit code or signal, or to `null` if the program could not be started. */
  readonly ended: Promise<number | NodeJS.Signals | null>;
  /** Resolves when every process that shares the program's output has ended too. */
  readonly closed: Promise<unknown>;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly readers = new Set<() => void>();

  constructor(
    private readonly command: string,
    args: readonly string[],
    options: GroupOptions = {},
  ) {
    this.child = spawnGroup(command, args, options);
    for (const stream of [this.child.stdout, this.child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
        for (const read of this.readers) read();
      });
    this.closed = new Promise((resolve) => this.child.once('close', resolve));
    this.ended = new Promise((resolve) => {
      this.child.once('exit', (code, signal) => resolve(code ?? signal));
      // A program that could not be started never exits.
      this.child.once('error', (error) => {
        this.output += String(error);
        resolve(null);
      });
    });
  }

  get isRunning(): boolean {
    return this.child.pid !== undefined && (this.child.exitCode ?? this.child.signalCode) === null;
  }

  /** Resolves to the whole output once it contains `text`. Rejects if the program ends first. */
  printed(text: string | RegExp): Promise<string> {
    return new Promise((resolve, reject) => {
      const read = (): void => {
        if (!(typeof text === 'string' ? this.output.includes(text) : text.test(this.output))) return;
        this.readers.delete(read);
        resolve(this.output);
      };
      this.readers.add(read);
      read();
      void this.ended.then((how) =>
        reject(new Error(`${this.command} ended with ${how} before it printed "${text}". It printed:\n${this.output}`)),
      );
    });
  }

  /** Signals the process group, unless the program has ended. */
  signal(signal: NodeJS.Signals): void {
    if (this.isRunning) sendSignal(-(this.child.pid as number), signal);
  }

  /** Sends a signal, and resolves like `ended`. */
  end(signal: NodeJS.Signals): Promise<number | NodeJS.Signals | null> {
    this.signal(signal);
    return this.ended;
  }
}
