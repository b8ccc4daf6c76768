import type { Provider } from '@nestjs/common';

import { ExpressFastPath } from '../fast-path/express-fast-path.js';
import { FastifyFastPath } from '../fast-path/fastify-fast-path.js';
import { FastifyRoutes } from '../fast-path/fastify-routes.js';
import { ResponseExposure } from '../fast-path/response-exposure.js';
import { RouteSurvey } from '../fast-path/route-survey.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { INSPECTED_APPLICATION, type InspectedApplication } from '../serving/inspected-application.js';
import { HandlerMarking } from './handler-marking.js';
import { RequestArrivals } from './request-arrivals.js';
import { RequestContexts } from './request-contexts.js';
import { RouteAdvice } from './route-advice.js';
import { RouteCheck } from './route-check.js';

/**
 * The providers that serve requests from a `CoherentCache` in the same module: the interceptor, the fast path and their
 * helpers.
 */
export const cacheServing: readonly Provider[] = [
  CacheInterceptor,
  HandlerMarking,
  RouteSurvey,
  RouteCheck,
  RouteAdvice,
  RequestArrivals,
  RequestContexts,
  ResponseExposure,
  ExpressFastPath,
  FastifyRoutes,
  FastifyFastPath,
  {
    provide: INSPECTED_APPLICATION,
    inject: [ResponseExposure, RequestContexts, ExpressFastPath],
    useFactory: (
      { exposureOf }: ResponseExposure,
      { contextsOf }: RequestContexts,
      { acceptsJson }: ExpressFastPath,
    ): InspectedApplication => ({ exposureOf, contextsOf, acceptsJson }),
  },
];
