import { explainRejection, type RefusalReason, type RejectedCall } from './rejection.js';

/** An internal call failed authentication and was not executed. The caller can safely sign it again and retry. */
export class UnauthenticatedCallError extends Error {
  readonly code = 'UNAUTHENTICATED';
  readonly definite = true;

  constructor(
    readonly reason: RefusalReason,
    call?: RejectedCall,
    readonly wwwAuthenticate?: string,
  ) {
    super(`${explainRejection(reason, call)} Nothing was done.`);
    this.name = 'UnauthenticatedCallError';
  }
}
