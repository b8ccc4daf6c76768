import { Catch, HttpException, type ArgumentsHost, type ExceptionFilter } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';

import type { ShapeProblem } from '../protocol/shape.js';

/** The error for a rejected call. Its response body is a problem details object (RFC 9457). */
export class CacheProblem extends HttpException {
  constructor(
    status: number,
    title: string,
    detail: string,
    readonly extra: {
      readonly errors?: readonly ShapeProblem[];
      readonly retryAfterSeconds?: number;
      /** The `WWW-Authenticate` header of a 401 response (RFC 9110, section 11.6.1). */
      readonly wwwAuthenticate?: string | undefined;
      readonly cause?: Error;
    } = {},
  ) {
    const { errors, cause } = extra;
    const body = {
      type: 'about:blank',
      title,
      status,
      detail,
      ...(errors && { errors }),
      error: { code: status, message: detail },
    };
    super(body, status, { cause });
  }
}

export function invalidMessage(errors: readonly ShapeProblem[]): CacheProblem {
  const detail = errors.map(({ pointer, detail: requirement }) => `${pointer || 'The message'} ${requirement}`).join('; ');
  return new CacheProblem(400, 'Bad Request', `${detail}. Nothing was changed.`, { errors });
}

/** Sends a `CacheProblem` as `application/problem+json`, regardless of the host application's own exception filters. */
@Catch(CacheProblem)
export class CacheProblemFilter implements ExceptionFilter<CacheProblem> {
  constructor(private readonly adapterHost: HttpAdapterHost) {}

  catch(problem: CacheProblem, host: ArgumentsHost): void {
    const { httpAdapter } = this.adapterHost;
    const response: unknown = host.switchToHttp().getResponse();
    httpAdapter.setHeader(response, 'Content-Type', 'application/problem+json');
    if (problem.extra.retryAfterSeconds !== undefined)
      httpAdapter.setHeader(response, 'Retry-After', String(problem.extra.retryAfterSeconds));
    if (problem.getStatus() === 401)
      httpAdapter.setHeader(response, 'WWW-Authenticate', problem.extra.wwwAuthenticate ?? 'Quorumkit realm="cache"');
    httpAdapter.reply(response, problem.getResponse(), problem.getStatus());
  }
}
