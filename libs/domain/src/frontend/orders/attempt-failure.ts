import type { FailureKind } from '@quorumkit/leader';
import { UnexpectedAnswerError } from '@toystore/contracts';

/**
 * Thrown when a replica's response is not final. The error makes the leader directory retry, with another leader if
 * necessary.
 */
export class UnsettledAttemptError extends Error {
  override readonly name = 'UnsettledAttemptError';
  readonly code = 'UNSETTLED_ATTEMPT';

  constructor(
    readonly replica: string,
    /** Whether the attempt certainly had no effect. */
    readonly definite: boolean,
    response: string,
  ) {
    super(
      `Replica ${replica} responded with '${response}'. ${definite ? 'Nothing was written' : 'The order may have been placed'}; the same call can be retried.`,
    );
  }
}

/**
 * HTTP 408, with which a server closes a connection that has been idle for too long. An order that is sent at that
 * moment receives this status as its response, and succeeds when it is retried on another connection.
 */
const requestTimeout = 408;

/**
 * Classifies a failed attempt for the leader directory. The errors of the transport, of the directory (an attempt that
 * timed out) and of this module have a `definite` property, which is true if the attempt certainly had no effect. An
 * error without that property indicates a fault in the store, and is classified as `final`.
 */
export function failureKindOf(error: unknown): Exclude<FailureKind, 'notLeader'> {
  // The replica rejected the call for a reason outside the order API, such as a wrong cluster secret. A retry would be
  // rejected in the same way.
  if (error instanceof UnexpectedAnswerError && error.definite && error.status !== requestTimeout) return 'final';
  const { definite } = Object(error) as { readonly definite?: unknown };
  if (definite === true) return 'unreachable';
  return definite === false ? 'indeterminate' : 'final';
}
