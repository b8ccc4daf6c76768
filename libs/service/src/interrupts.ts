/** The conventional shell exit codes: 128 plus the signal number. */
const exitCodes = { SIGINT: 130, SIGTERM: 143 } as const;
const hangUpExitCode = 129;

export type InterruptSignal = keyof typeof exitCodes;

/**
 * Signals within this interval count as one. Under npm, one Ctrl-C arrives twice: from the terminal, and forwarded by
 * npm.
 */
const sameKeyPressMs = 1_000;

/**
 * Handles SIGINT and SIGTERM for a command-line program.
 *
 * The first signal calls `onFirst` and aborts `signal`, to request a graceful stop. Another signal at least one second
 * later calls `onAgain`, which by default exits the process immediately. The listeners stay installed for the lifetime
 * of the process.
 */
export class Interrupts {
  private readonly stop = new AbortController();
  private first: { readonly exitCode: number; readonly atMs: number } | undefined;

  constructor({
    onFirst,
    onAgain = (name) => process.exit(exitCodes[name]),
  }: {
    readonly onFirst: (name: InterruptSignal) => void;
    readonly onAgain?: (name: InterruptSignal) => void;
  }) {
    for (const name of ['SIGINT', 'SIGTERM'] as const) {
      process.on(name, () => {
        const nowMs = performance.now();
        if (this.first === undefined) {
          this.first = { exitCode: exitCodes[name], atMs: nowMs };
          onFirst(name);
          this.stop.abort();
        } else if (nowMs - this.first.atMs >= sameKeyPressMs) onAgain(name);
      });
    }
  }

  /**
   * Requests a graceful stop because the terminal was closed. It calls neither callback, and does nothing after a
   * signal.
   */
  hangUp(): void {
    this.first ??= { exitCode: hangUpExitCode, atMs: performance.now() };
    this.stop.abort();
  }

  /** Aborted by the first SIGINT or SIGTERM, or by `hangUp`. */
  get signal(): AbortSignal {
    return this.stop.signal;
  }

  /** The exit code that the process should use, or `undefined` before the first signal. */
  get exitCode(): number | undefined {
    return this.first?.exitCode;
  }
}
