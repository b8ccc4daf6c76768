import { type FieldProblem, type ProblemCode, problemTypes, type ProblemToSend } from '@toystore/contracts';

/** The optional parts of a problem, in addition to its type and detail. */
export interface ProblemExtra {
  /** How long the client should wait before a retry, in ms. It is rounded up to whole seconds for `Retry-After`. */
  readonly retryAfterMs?: number;
  /** All validation errors of the request body. */
  readonly errors?: readonly FieldProblem[];
  /** Extension members of the problem document, such as `leader` and `term`. */
  readonly extensions?: Readonly<Record<string, unknown>>;
  /** Additional response headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** `status` and `title` override those of the problem type, for an HTTP error that has no type of its own. */
  readonly status?: number;
  readonly title?: string;
  readonly cause?: unknown;
}

/**
 * An error that is sent to the client as a problem document. The type, title and status come from `problemTypes` in
 * `@toystore/contracts`. The client sees `detail`, so it must not contain confidential information.
 *
 * @example
 * throw new ProblemError('unknown-product', "There is no product 'tuxx'.");
 */
export class ProblemError extends Error {
  readonly code: ProblemCode;
  readonly status: number;
  readonly extra: ProblemExtra;

  constructor(code: ProblemCode, detail: string, extra: ProblemExtra = {}) {
    super(detail, extra.cause === undefined ? undefined : { cause: extra.cause });
    this.name = 'ProblemError';
    this.code = code;
    this.status = extra.status ?? problemTypes[code].status;
    this.extra = extra;
  }

  /** Creates the error from a `ProblemToSend`, such as the one that `writeRefusal` returns for a rejected order. */
  static of({ code, detail, ...written }: ProblemToSend, extra: ProblemExtra = {}): ProblemError {
    return new ProblemError(code, detail, { ...written, ...extra });
  }
}
