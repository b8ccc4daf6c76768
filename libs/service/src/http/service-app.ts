import 'reflect-metadata';

import type { DynamicModule, Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';

import type { CallVerifier } from '../auth/hmac-authenticator.js';
import { InternalCallGuard } from '../auth/internal-call.guard.js';
import type { JsonLogger } from '../log/json-logger.js';
import type { LogLevel } from '../log/log-level.js';
import { RequestLog } from '../log/request-log.js';
import type { ProblemTranslation } from '../problem/problem-of.js';
import { ProblemFilter } from '../problem/problem.filter.js';

import { DtoPipe } from './dto.pipe.js';
import type { ResponseFacts } from './harden.js';
import type { FastPath } from './server-factory.js';
import { ServiceAdapter, type ServiceAdapterOptions } from './service-adapter.js';

interface CommonAppOptions extends ServiceAdapterOptions {
  readonly logger: JsonLogger;
  /** Maps the application's own errors to problem+json responses. Errors that it does not handle go to `problemOf`. */
  readonly toProblem?: ProblemTranslation;
  /** Responds before the framework sees a request. No guard, filter or hook runs for such a response. */
  readonly fastPath?: FastPath;
  /** The level of the request log. The default is `info` in a public application, and `debug` in an internal one. */
  readonly requestLogLevel?: LogLevel;
  /**
   * Returns extra fields for a request's log line, such as the cache status. It is called when the response has been
   * sent.
   */
  readonly answerFacts?: ResponseFacts;
}

/**
 * A public application accepts JSON from any client. An internal one accepts JSON and bytes from authenticated callers.
 */
export type ServiceAppOptions =
  | (CommonAppOptions & { readonly kind: 'public' })
  | (CommonAppOptions & { readonly kind: 'internal'; readonly auth: CallVerifier | 'none' });

/**
 * Creates a Nest application on a `ServiceAdapter` from parts that the caller has constructed. It does not listen yet.
 * An application that gets these parts by dependency injection imports `ServiceModule` and `HttpPipelineModule` instead.
 *
 * Every error response is a problem document, and internal handlers run only for authenticated calls.
 */
export async function createServiceApp(
  module: Type | DynamicModule,
  options: ServiceAppOptions,
): Promise<NestFastifyApplication> {
  const { kind, logger, answerFacts } = options;
  const filter = new ProblemFilter(logger, options.toProblem);
  const log = new RequestLog(logger, options.requestLogLevel ?? (kind === 'public' ? 'info' : 'debug'));
  const adapter = new ServiceAdapter(kind, options);
  adapter.bind({ filter, log, answerFacts, isAuthenticated: options.kind === 'internal' && options.auth !== 'none' });
  adapter.useFastPath(options.fastPath);

  const app = await NestFactory.create<NestFastifyApplication>(module, adapter, { logger, abortOnError: false });
  app.useGlobalFilters(filter);
  app.useGlobalPipes(new DtoPipe());
  if (options.kind === 'internal' && options.auth !== 'none') app.useGlobalGuards(new InternalCallGuard(options.auth));
  return app;
}
