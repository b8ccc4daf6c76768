import type { Provider } from '@nestjs/common';
import { ApplicationConfig, ModulesContainer } from '@nestjs/core';

import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { HandlerMarking } from './handler-marking.js';
import { RequestArrivals } from './request-arrivals.js';
import { RouteAdvice } from './route-advice.js';
import { RouteCheck } from './route-check.js';
import { RouteSurvey } from '../interceptor/route-survey.js';

/** The providers that serve requests from a `CoherentCache` in the same module: the interceptor and its helpers. */
export const cacheServing: readonly Provider[] = [
  CacheInterceptor,
  HandlerMarking,
  { provide: RouteSurvey, inject: [ModulesContainer, ApplicationConfig], useFactory: RouteSurvey.of },
  RouteCheck,
  RouteAdvice,
  RequestArrivals,
];
