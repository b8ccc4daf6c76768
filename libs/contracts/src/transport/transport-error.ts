export interface CallTarget {
  readonly method: string;
  readonly path: string;
  readonly receiver: string;
}

const describe = ({ method, path, receiver }: CallTarget): string => `${method} ${path} at ${receiver}`;

/** The connection could not be established, or broke before the response was complete. */
export class ConnectionFailedError extends Error {
  readonly code = 'CONNECTION_FAILED';
  /** True only when no byte of the call can have reached the peer: the connection was refused or never made. */
  readonly definite: boolean;

  constructor(target: CallTarget, failure: { definite: boolean; cause: unknown }) {
    const reason = failure.cause instanceof Error ? failure.cause.message : String(failure.cause);
    super(
      failure.definite
        ? `No connection for ${describe(target)}: ${reason}. Nothing was sent; retry, or try another replica.`
        : `The connection broke during ${describe(target)}: ${reason}. The call may have been executed; retry only if that is safe.`,
      { cause: failure.cause },
    );
    this.name = 'ConnectionFailedError';
    this.definite = failure.definite;
  }
}

/** No complete response arrived before the deadline. */
export class DeadlineExceededError extends Error {
  readonly code = 'DEADLINE_EXCEEDED';
  /** True only when the deadline had passed before anything was sent. */
  readonly definite: boolean;
  readonly deadlineMs: number;

  constructor(target: CallTarget, deadline: { deadlineMs: number; definite: boolean; cause?: unknown }) {
    super(
      deadline.definite
        ? `The deadline of ${describe(target)} had passed before it was sent. Nothing was sent.`
        : `${describe(target)} received no response within ${Math.round(deadline.deadlineMs)} ms. It may have been executed; retry only if that is safe.`,
      { cause: deadline.cause },
    );
    this.name = 'DeadlineExceededError';
    this.definite = deadline.definite;
    this.deadlineMs = deadline.deadlineMs;
  }
}

/** The caller aborted the call through its `AbortSignal`. */
export class CallAbortedError extends Error {
  readonly code = 'CALL_ABORTED';
  /** True only when the signal had fired before anything was sent. */
  readonly definite: boolean;

  constructor(target: CallTarget, abort: { definite: boolean; cause?: unknown }) {
    super(`${describe(target)} was aborted by its caller${abort.definite ? ' before it was sent' : ''}.`, {
      cause: abort.cause,
    });
    this.name = 'CallAbortedError';
    this.definite = abort.definite;
  }
}

/** The peer's response violates the contract: its status is unexpected, or its body is not the expected message. */
export class UnexpectedAnswerError extends Error {
  readonly code = 'UNEXPECTED_ANSWER';
  /** True for statuses that reject a call before it is executed, such as 400, 401, 403, 404, 405, 413, 415 and 429. */
  readonly definite: boolean;
  readonly status: number;

  constructor(target: CallTarget, response: { status: number; reason: string; definite?: boolean; cause?: unknown }) {
    super(
      `${describe(target)} returned status ${response.status}, which this client cannot use: ${response.reason.replace(/\.$/, '')}.`,
      {
        cause: response.cause,
      },
    );
    this.name = 'UnexpectedAnswerError';
    this.status = response.status;
    this.definite = response.definite ?? rejectionStatuses.has(response.status);
  }
}

const rejectionStatuses: ReadonlySet<number> = new Set([
  400, 401, 403, 404, 405, 408, 413, 414, 415, 417, 421, 429, 431, 505,
]);

/** The errors with which a transport or a typed client rejects. */
export type TransportError = ConnectionFailedError | DeadlineExceededError | CallAbortedError | UnexpectedAnswerError;

/** Whether `error` is a `TransportError` that guarantees that the call was not executed. */
export function isDefiniteFailure(error: unknown): boolean {
  return (
    (error instanceof ConnectionFailedError ||
      error instanceof DeadlineExceededError ||
      error instanceof CallAbortedError ||
      error instanceof UnexpectedAnswerError) &&
    error.definite
  );
}
