import { HttpException } from '@nestjs/common';

import { CacheProblem } from '../problem/problem.js';
import { CacheOverloadedError, FillTimeoutError } from '../serving/cache-errors.js';
import { UnshareableResponse } from '../serving/response/unshareable-response.js';

/**
 * Whether a stale response may be served instead of this error (RFC 5861 §4). That is allowed for a 5xx status and for
 * a failure without a response, but never for a status that the owner returned about the request itself, such as a 4xx.
 */
export function isServerFault(error: unknown): boolean {
  if (error instanceof UnshareableResponse) return false;
  return !(error instanceof HttpException) || error.getStatus() >= 500;
}

/** Works like `isServerFault`, but only for an error that already has its status. */
export function isHttpFault(error: unknown): boolean {
  const hasStatus = [HttpException, FillTimeoutError, CacheOverloadedError].some((type) => error instanceof type);
  return hasStatus && isServerFault(error);
}

/** Whether the error may depend on headers that are not in the key, as a 304 or a 412 does. A 404 or a 410 does not. */
export function isAboutRequest(error: unknown): boolean {
  const status = error instanceof HttpException ? error.getStatus() : 500;
  return [206, 304].includes(status) || (status >= 400 && status < 500 && ![404, 410].includes(status));
}

export function rejectAsHttp(error: unknown): never {
  if (error instanceof CacheOverloadedError)
    throw new CacheProblem(503, 'Service Unavailable', error.message, { retryAfterSeconds: 1, cause: error });
  if (error instanceof FillTimeoutError)
    throw new CacheProblem(504, 'Gateway Timeout', error.message, { cause: error });
  throw error;
}

/**
 * Ends a request whose client has left while it waited for a load that failed with another request's error. That error
 * is not the cause, because filters would log it for this request, and an interceptor may pass it to a connected client.
 */
export function rejectDepartedWaiter(): never {
  const detail =
    'The client disconnected while this request waited for the result of another, which could not be shared. The handler did not run for this request; try again.';
  throw new CacheProblem(503, 'Service Unavailable', detail, { retryAfterSeconds: 1 });
}
