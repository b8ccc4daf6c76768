import { type ArgumentsHost, Catch, type ExceptionFilter, type HttpException } from '@nestjs/common';
import { FILTER_CATCH_EXCEPTIONS } from '@nestjs/common/constants.js';
import { ApplicationConfig, HttpAdapterHost } from '@nestjs/core';
import { respondToMessage } from './leader-error-message.js';
import { LeaderError } from '../../primitives/errors/leader-errors.js';
import { toHttp } from './leader-error-response.js';

/**
 * An exception filter that converts a `LeaderError` into the corresponding HTTP status and a problem details body. For
 * example, a follower responds with 421 and `leader: {id, url}`. GraphQL clients receive the same fields in
 * `extensions`, and senders of microservice or WebSocket messages also receive them.
 *
 * `LeaderModule` binds this filter globally. If the application has its own global filter that catches these errors, or
 * all errors, that filter takes precedence. In that case, bind this filter to a controller to use it there anyway.
 */
@Catch(LeaderError)
export class LeaderErrorFilter implements ExceptionFilter<LeaderError> {
  constructor(private readonly adapterHost: HttpAdapterHost) {}

  catch(error: LeaderError, host: ArgumentsHost): unknown {
    if (host.getType() !== 'http') return respondToMessage(error, host);
    const response = toHttp(error) as HttpException;
    this.adapterHost.httpAdapter.reply(host.getArgByIndex(1), response.getResponse(), response.getStatus());
    return undefined;
  }
}

/**
 * The global filter that `LeaderModule` binds. It delegates to the application's own global filter if one catches the
 * error.
 */
@Catch(LeaderError)
export class ApplicationLeaderErrorFilter extends LeaderErrorFilter {
  constructor(
    adapterHost: HttpAdapterHost,
    private readonly application: ApplicationConfig,
  ) {
    super(adapterHost);
  }

  override catch(error: LeaderError, host: ArgumentsHost): unknown {
    // The list may contain a proxy of this filter instead of `this`.
    const own = this.application
      .getGlobalFilters()
      .findLast((filter) => !(filter instanceof ApplicationLeaderErrorFilter) && catches(filter, error));
    return own === undefined ? super.catch(error, host) : own.catch(error, host);
  }
}

function catches(filter: object, error: Error): boolean {
  const types = (Reflect.getMetadata(FILTER_CATCH_EXCEPTIONS, filter.constructor) ??
    []) as readonly (new () => unknown)[];
  return types.length === 0 || types.some((type) => error instanceof type);
}
