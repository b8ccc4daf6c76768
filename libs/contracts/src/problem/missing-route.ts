import type { ProblemCode } from './problem-types.js';

/**
 * The problem with which every service responds to a path that it does not serve. Its `detail` is part of the contract,
 * because a route's own `NotFoundException` has the same type.
 */
export const noRouteProblem = { code: 'not-found', detail: 'No route matches this path.' } as const;

/** Whether a problem comes from a service that has no route for the call, rather than from a route. */
export function isMissingRoute({ code, detail }: { readonly code: ProblemCode; readonly detail: string }): boolean {
  return code === 'method-not-allowed' || (code === noRouteProblem.code && detail === noRouteProblem.detail);
}
