import { type DynamicModule, Inject, Module, type OnModuleInit, type Provider } from '@nestjs/common';
import { APP_GUARD, APP_PIPE, ApplicationConfig, HttpAdapterHost } from '@nestjs/core';

import { HmacAuthenticator } from '../auth/hmac-authenticator.js';
import { InternalCallGuard } from '../auth/internal-call.guard.js';
import type { ResponseFacts } from '../http/harden.js';
import { RequestValidationPipe } from '../http/request-validation.pipe.js';
import { type ListenerKind, ServiceAdapter } from '../http/service-adapter.js';
import { JsonLogger } from '../log/json-logger.js';
import { RequestLog, type RequestSelector } from '../log/request-log.js';
import type { ProblemTranslation } from '../problem/problem-of.js';
import { ProblemFilter } from '../problem/problem.filter.js';

export interface HttpPipelineOptions {
  /** An `internal` application accepts only authenticated calls, and logs requests at level `debug`. */
  readonly kind: ListenerKind;
  /** Selects the requests that an `internal` application logs at level `info` instead. */
  readonly logsAtInfo?: RequestSelector;
  /** Translates the application's own errors to problem documents. */
  readonly toProblem?: ProblemTranslation;
  /** Returns extra fields about a response for its line in the request log. */
  readonly answerFacts?: ResponseFacts;
}

const OPTIONS = Symbol('HTTP pipeline options');

const authentication: Provider = {
  provide: APP_GUARD,
  inject: [HmacAuthenticator],
  useFactory: (authenticator: HmacAuthenticator) => new InternalCallGuard(authenticator),
};

/**
 * Binds the global validation pipe, the exception filter that writes problem documents, the request log and, in an
 * internal application, the guard that authenticates callers. Requires the providers of `ServiceModule`.
 */
@Module({})
export class HttpPipelineModule implements OnModuleInit {
  private readonly filter: ProblemFilter;

  constructor(
    @Inject(OPTIONS) private readonly options: HttpPipelineOptions,
    private readonly logger: JsonLogger,
    private readonly adapterHost: HttpAdapterHost,
    application: ApplicationConfig,
  ) {
    this.filter = new ProblemFilter(logger, options.toProblem);
    // Nest prefers the global filter that was bound last. As an APP_FILTER of an imported module, this catch-all filter
    // would be bound after those of the root module and hide them. Bound here, it precedes all others.
    application.addGlobalFilter(this.filter);
  }

  static forRoot(options: HttpPipelineOptions): DynamicModule {
    return {
      module: HttpPipelineModule,
      providers: [
        { provide: OPTIONS, useValue: options },
        { provide: APP_PIPE, useFactory: () => new RequestValidationPipe(options.kind) },
        ...(options.kind === 'internal' ? [authentication] : []),
      ],
    };
  }

  onModuleInit(): void {
    const { httpAdapter } = this.adapterHost;
    if (!(httpAdapter instanceof ServiceAdapter)) return;
    const { kind, answerFacts, logsAtInfo } = this.options;
    const log = new RequestLog(this.logger, kind === 'public' ? 'info' : 'debug', logsAtInfo);
    httpAdapter.bind({ filter: this.filter, log, answerFacts, isAuthenticated: kind === 'internal' });
  }
}
