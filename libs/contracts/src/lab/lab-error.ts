/**
 * Why a command to the lab (the local process supervisor) was rejected or failed. `not-available` and `invalid-command`
 * are errors of the caller. The other codes concern the state of the store.
 */
export type LabErrorCode =
  | 'invalid-command'
  | 'not-available'
  | 'no-store'
  | 'store-running'
  | 'port-taken'
  | 'not-built'
  | 'data-folder'
  | 'store-exists'
  | 'not-exported'
  | 'unknown-name'
  | 'no-leader'
  | 'already-running'
  | 'already-dead'
  | 'already-paused'
  | 'not-paused'
  | 'not-cut'
  | 'no-answer'
  | 'rejected'
  | 'signal-failed'
  | 'start-failed'
  | 'not-ready';

/** The lab could not execute a command. `definite` is true if the command certainly changed nothing. */
export class LabError extends Error {
  override readonly name = 'LabError';
  readonly code: LabErrorCode;
  readonly definite: boolean;

  constructor(code: LabErrorCode, message: string, options: { definite?: boolean; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.definite = options.definite ?? true;
  }

  reworded(rewrite: (message: string) => string): LabError {
    return new LabError(this.code, rewrite(this.message), { definite: this.definite, cause: this });
  }

  /** The CLI's exit code: 2 for an invalid or unavailable command, 1 if the shop's current state prevented it. */
  get exitCode(): 1 | 2 {
    return this.code === 'invalid-command' || this.code === 'not-available' ? 2 : 1;
  }
}
