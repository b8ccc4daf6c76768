import { STATUS_CODES } from 'node:http';

import { HttpException } from '@nestjs/common';
import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type ProblemCode,
  problemTypes,
  UnexpectedAnswerError,
  UpstreamProblemError,
} from '@toystore/contracts';

import { UnauthenticatedCallError } from '../auth/unauthenticated-call-error.js';

import { ProblemError, type ProblemExtra } from './problem-error.js';

/** Translates an application's own errors to problems. It returns `undefined` to leave an error to `problemOf`. */
export type ProblemTranslation = (error: unknown) => ProblemError | undefined;

const codeOfStatus: ReadonlyMap<number, ProblemCode> = new Map<number, ProblemCode>([
  [400, 'bad-request'],
  [401, 'unauthenticated'],
  [403, 'forbidden'],
  [404, 'not-found'],
  [405, 'method-not-allowed'],
  [408, 'request-timeout'],
  [409, 'conflict'],
  [413, 'payload-too-large'],
  [414, 'uri-too-long'],
  [415, 'unsupported-media-type'],
  [417, 'expectation-failed'],
  [421, 'not-leader'],
  [429, 'overloaded'],
  [431, 'headers-too-large'],
  [501, 'not-implemented'],
  [502, 'bad-gateway'],
  [503, 'unavailable'],
  [504, 'outcome-unknown'],
  [505, 'http-version-not-supported'],
]);

/**
 * The problem codes for HTTP statuses that have a narrower meaning when @quorumkit/leader throws them with a problem
 * document.
 */
const codeOfLibraryStatus: ReadonlyMap<number, ProblemCode> = new Map<number, ProblemCode>([
  [412, 'stale-fence'],
  [422, 'key-reused'],
]);

const unavailableRetryMs = 1000;
/** The retry delay after an authentication failure between services. It is long, because an operator must act. */
const rejectedRetryMs = 30_000;

/**
 * Translates an error to a problem. Returns `undefined` for an error whose details must not reach the client. The
 * filter logs such an error, and responds with a generic 500.
 */
export function problemOf(error: unknown): ProblemError | undefined {
  if (error instanceof ProblemError) return error;
  if (error instanceof UnauthenticatedCallError) {
    const { wwwAuthenticate } = error;
    return new ProblemError('unauthenticated', error.message, {
      extensions: { reason: error.reason },
      ...(wwwAuthenticate !== undefined && { headers: { 'www-authenticate': wwwAuthenticate } }),
      cause: error,
    });
  }
  if (error instanceof HttpException) return ofHttpException(error);
  if (error instanceof UpstreamProblemError) return ofUpstreamProblem(error);
  if (error instanceof UnexpectedAnswerError && error.status === 401 && error.definite) {
    return new ProblemError(
      'unavailable',
      'The services of this store cannot authenticate each other. Nothing was done. The operator can find the reason in their logs.',
      { retryAfterMs: rejectedRetryMs, cause: error },
    );
  }
  if (error instanceof UnexpectedAnswerError) {
    return new ProblemError('bad-gateway', 'An upstream service sent a response that cannot be used.', {
      cause: error,
    });
  }
  if (
    error instanceof ConnectionFailedError ||
    error instanceof DeadlineExceededError ||
    error instanceof CallAbortedError
  ) {
    return error.definite
      ? new ProblemError('unavailable', 'A service that this request needs cannot be reached. Nothing was done.', {
          retryAfterMs: unavailableRetryMs,
          cause: error,
        })
      : new ProblemError(
          'outcome-unknown',
          'A service that this request needs did not respond in time. The request may have been executed.',
          {
            cause: error,
          },
        );
  }
  return ofFrameworkError(error);
}

function ofUpstreamProblem(cause: UpstreamProblemError): ProblemError {
  const { code, status, detail, retryAfterMs, members } = cause.problem;
  const title = typeof members['title'] === 'string' ? members['title'] : undefined;
  return new ProblemError(code, detail, { status, title, retryAfterMs, extensions: extensionsOf(members), cause });
}

/** Keeps the exception's status and message. Only the message of a 500 is withheld, because it may be internal. */
function ofHttpException(error: HttpException): ProblemError | undefined {
  const status = error.getStatus();
  if (status === 500) return undefined;
  const response = error.getResponse();
  const isDocument = typeof response === 'object' && 'type' in response && 'title' in response;
  const code = codeOfStatus.get(status) ?? (isDocument ? codeOfLibraryStatus.get(status) : undefined);
  const extra = { extensions: extensionsOf(response), cause: error };
  return code === undefined
    ? ofOtherStatus(status, detailOf(error), extra)
    : new ProblemError(code, detailOf(error) ?? problemTypes[code].title, extra);
}

/**
 * Builds the problem for a status that has no problem type of its own: `bad-request` for 4xx and `internal` for 5xx,
 * with the status's standard title.
 */
function ofOtherStatus(status: number, detail: string | undefined, extra: ProblemExtra): ProblemError {
  const title = STATUS_CODES[status] ?? `Status ${status}`;
  return new ProblemError(status >= 500 ? 'internal' : 'bad-request', detail ?? title, { ...extra, status, title });
}

function detailOf(error: HttpException): string | undefined {
  const response = error.getResponse();
  const { message, detail } = (typeof response === 'object' ? response : { message: response }) as Record<
    string,
    unknown
  >;
  const text = Array.isArray(message) ? message.join('; ') : (message ?? detail);
  if (typeof text === 'string' && text !== '') return text;
  return error.message === '' ? undefined : error.message;
}

const standardMembers = new Set(['statusCode', 'message', 'error', 'type', 'title', 'status', 'detail', 'instance']);

function extensionsOf(response: string | object): Record<string, unknown> {
  if (typeof response === 'string') return {};
  return Object.fromEntries(Object.entries(response).filter(([name]) => !standardMembers.has(name)));
}

/** The error responses for Fastify's own errors. The messages are fixed, so that they never echo the request. */
const frameworkDetails: Readonly<Record<string, { code: ProblemCode; detail: string }>> = {
  FST_ERR_CTP_BODY_TOO_LARGE: { code: 'payload-too-large', detail: 'The body is too large.' },
  FST_ERR_CTP_INVALID_MEDIA_TYPE: {
    code: 'unsupported-media-type',
    detail: 'The body must be application/json in UTF-8.',
  },
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: {
    code: 'bad-request',
    detail: 'The length of the body does not match its Content-Length.',
  },
  FST_ERR_BAD_URL: { code: 'bad-request', detail: 'The URL is not percent-encoded UTF-8.' },
  FST_ERR_PARAM_LEN: { code: 'uri-too-long', detail: 'A segment of the URL path is too long.' },
  FST_ERR_MAX_PARAM_LENGTH: { code: 'uri-too-long', detail: 'A segment of the URL path is too long.' },
};

function ofFrameworkError(error: unknown): ProblemError | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  const { code, statusCode } = error as { code?: unknown; statusCode?: unknown };
  const known = typeof code === 'string' && code.startsWith('FST_') ? frameworkDetails[code] : undefined;
  if (known !== undefined) return new ProblemError(known.code, known.detail, { cause: error });
  if (typeof statusCode !== 'number' || statusCode < 400 || statusCode >= 500) return undefined;
  const problem = codeOfStatus.get(statusCode);
  if (problem === undefined) return ofOtherStatus(statusCode, undefined, { cause: error });
  return new ProblemError(problem, `${problemTypes[problem].title}.`, { cause: error });
}
