import { type ArgumentsHost, Catch, type ExceptionFilter } from '@nestjs/common';
import { problemDetails } from '@toystore/contracts';
import type { FastifyReply, FastifyRequest } from 'fastify';

import { callScheme } from '../auth/www-authenticate.js';
import { rawTargetOf } from '../auth/raw-body.js';
import type { JsonLogger } from '../log/json-logger.js';

import { ProblemError } from './problem-error.js';
import { problemOf, type ProblemTranslation } from './problem-of.js';

/** The parts of a failed request that appear in the problem document and in the log. */
export interface FailedRequest {
  readonly method: string;
  /** The raw request target. */
  readonly path: string;
}

export interface ProblemResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Responds to every error with problem details, whether it comes from a handler, guard, pipe, parser or the router. An
 * error without a translation becomes a generic 500, and its stack trace is logged.
 */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  constructor(
    private readonly logger: JsonLogger,
    private readonly translate: ProblemTranslation = () => undefined,
  ) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const http = host.switchToHttp();
    this.answer(error, http.getRequest<FastifyRequest>(), http.getResponse<FastifyReply>());
  }

  /** Sends the response for an error. Fastify's own error hooks, which run outside Nest, also call this method. */
  answer(error: unknown, request: FastifyRequest, reply: FastifyReply): void {
    if (reply.sent || reply.raw.headersSent) {
      // The response has already started, so the only way to signal the failure is to destroy the connection.
      this.logger.write('error', 'failed while sending the response', { path: rawTargetOf(request), failure: error });
      reply.raw.destroy();
      return;
    }
    const { status, headers, body } = this.answerTo(error, { method: request.method, path: rawTargetOf(request) });
    for (const [name, value] of Object.entries(headers)) {
      // Keeps a more specific `WWW-Authenticate` header that a guard or handler has already set.
      if (name !== 'www-authenticate' || value !== callScheme || !reply.hasHeader(name)) reply.header(name, value);
    }
    reply
      .status(status)
      .serializer((text: unknown) => text as string)
      .send(body);
  }

  /** Builds the response for an error, to be sent either over HTTP or on a stream between two processes. */
  answerTo(error: unknown, request: FailedRequest): ProblemResponse {
    const problem = this.translate(error) ?? problemOf(error) ?? this.failure(error, request);
    const { retryAfterMs, errors, extensions, headers, title } = problem.extra;
    const details = problemDetails(problem.code, problem.message, {
      status: problem.status,
      ...(title !== undefined && { title }),
      instance: request.path.split('?', 1)[0] ?? '/',
      extensions: { ...extensions, ...(errors === undefined ? {} : { errors }) },
    });
    return {
      status: problem.status,
      headers: {
        ...(problem.status === 401 && { 'www-authenticate': callScheme }),
        ...(retryAfterMs !== undefined && { 'retry-after': String(Math.max(1, Math.ceil(retryAfterMs / 1000))) }),
        ...headers,
        'content-type': 'application/problem+json',
        'cache-control': 'no-store',
      },
      body: JSON.stringify(details),
    };
  }

  private failure(error: unknown, { method, path }: FailedRequest): ProblemError {
    this.logger.write('error', 'request failed', { method, path, failure: error });
    return new ProblemError('internal', 'The server failed. Its log has the details.', { cause: error });
  }
}
