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
import type { AnswerFacts } from './harden.js';
import type { FastPath, ServerLimits } from './server-factory.js';
import { ServiceAdapter } from './service-adapter.js';

interface CommonAppOptions {
  readonly logger: JsonLogger;
  /** Translates the app's own errors; what it leaves goes to the general translation. */
  readonly toProblem?: ProblemTranslation;
  /** Answers ahead of the framework: no guard, filter or hook sees what it answers. */
  readonly fastPath?: FastPath;
  /** Level of the request lines. Default `info` on public apps, `debug` on internal ones. */
  readonly requestLogLevel?: LogLevel;
  /** Facts of the answer for the request's line, such as how a cache came by it. Called when the answer is sent. */
  readonly answerFacts?: AnswerFacts;
  /** Most bytes of a body. Default 16 KiB public, 8 MiB internal. */
  readonly bodyBytesMax?: number;
  /** Overrides of the listener's limits; for tests of slow clients. */
  readonly limits?: Partial<ServerLimits>;
}

/** A public app takes JSON from anyone; an internal one takes JSON and bytes from authenticated callers. */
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
