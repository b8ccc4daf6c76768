import type { ProblemCode } from '../problem/problem-types.js';
import type { MessageClass } from '../validation/property-spec.js';
import type { Exchanged } from './call-sender.js';
import { type ProblemResponse, readMessage, readProblem, unexpected } from './read-response.js';

/** Another service responded with a problem document. If a route does not catch it, its client receives that problem. */
export class UpstreamProblemError extends Error {
  override readonly name = 'UpstreamProblemError';

  constructor(readonly problem: ProblemResponse & { readonly code: ProblemCode }) {
    super(problem.detail);
  }
}

/**
 * Throws unless the response has a 2xx status. Use it for a call whose response has no body.
 *
 * @throws UpstreamProblemError if the service rejected the request or is unavailable
 * @throws UnexpectedAnswerError if the service failed, rejected the call's signature or sent no problem document
 */
export function requireSuccess({ response, target }: Exchanged): void {
  if (response.status >= 200 && response.status < 300) return;
  const problem = readProblem(response);
  const { code, members } = problem;
  const isBetweenServices = code === 'not-leader' || (code === 'unauthenticated' && 'reason' in members);
  if (code === undefined || code === 'internal' || isBetweenServices) throw unexpected(problem, target);
  throw new UpstreamProblemError({ ...problem, code });
}

/** Returns the validated body of a 2xx response, without unknown fields. It throws as {@link requireSuccess} does. */
export function readResult<T extends object>(type: MessageClass<T>, exchanged: Exchanged): T {
  requireSuccess(exchanged);
  return readMessage(type, exchanged.response, exchanged.target);
}
