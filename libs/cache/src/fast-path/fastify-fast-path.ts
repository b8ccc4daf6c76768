import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';

import { cachedRouteConfigKey, type CachedOptions } from '../interceptor/cached.decorator.js';
import { nodeRequestOf } from '../interceptor/node-request.js';
import { findKey, isStillKey, type FoundKey } from '../interceptor/request-key.js';
import { isWrapped } from '../interceptor/route-identity.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { isForJson } from './declared-response.js';
import { FastPathRefusedError } from './fast-path-errors.js';
import { sendHit, type FastifyHook, type FastifyReplyLike, type FastifyRequestLike } from './fastify-hit.js';
import { FastifyRoutes, type EarlyStage } from './fastify-routes.js';
import { findHit } from './hit.js';
import { ResponseExposure } from './response-exposure.js';
import { admit, type GuardedRoute } from './route-guards.js';
import { RouteSurvey, sentByDecorator, type CachedRoute } from './route-survey.js';
import { handlerForGuards } from './routed-handler.js';

/**
 * Mounts the fast path as a Fastify hook. The hook sends the same headers and bytes as the interceptor, but bypasses
 * Nest's pipeline, which costs more than the response itself. A route's `fastPath` option determines the stage of the
 * hook, and what happens if the route has a step that the hook would skip:
 *
 * | `fastPath` | Stage        | A guard          | Another interceptor, a later hook or a serializer |
 * | ---------- | ------------ | ---------------- | ------------------------------------------------- |
 * | omitted    | `preHandler` | runs in the hook | the interceptor serves the hit                    |
 * | `true`     | `onRequest`  | startup fails    | startup fails                                     |
 */
@Injectable()
export class FastifyFastPath implements OnModuleInit {
  constructor(
    private readonly cache: CoherentCache,
    private readonly exposure: ResponseExposure,
    private readonly adapterHost: HttpAdapterHost,
    private readonly survey: RouteSurvey,
    private readonly fastifyRoutes: FastifyRoutes,
  ) {}

  onModuleInit(): void {
    if (!this.cache.runtime.config.fastPath || this.adapterHost.httpAdapter?.getType() !== 'fastify') return;
    const all = this.survey.cachedRoutes();
    const ours = all.filter(({ caches }) => caches.every((cache) => cache === this.cache));
    const required = ours.filter(({ options }) => options.fastPath === true);
    const optional = ours.filter((route) => route.options.fastPath === undefined && this.skipsNothing(route));
    for (const route of required) {
      const skipped = this.survey.stepsBefore(route);
      if (skipped.length > 0) throw new FastPathRefusedError(route.name, skipped);
    }
    // If two controllers inherit a handler, its routes share one options object, so the hook could not distinguish them.
    const isServable = (route: CachedRoute): boolean =>
      !isWrapped(route) && all.filter(({ options }) => options === route.options).length === 1;
    this.mount('onRequest', required.filter(isServable).flatMap(asServed));
    this.mount('preHandler', optional.filter(isServable).flatMap(asServed));
  }

  /** Returns whether the fast path's Fastify hook can do everything that Nest would do for a hit on this route. */
  private skipsNothing(route: CachedRoute): boolean {
    const { options, guards, handler } = route;
    const isPlain = options.scope !== 'private' && sentByDecorator(handler).length === 0;
    return guards !== undefined && isPlain && this.survey.isCachedAlone(route);
  }

  private mount(stage: EarlyStage, routes: readonly ServedRoute[]): void {
    if (routes.length === 0) return;
    // Skip routes that declare a content type other than JSON. Fastify would reject an object there, and objects are
    // the only values that the hook serves.
    const forJson = routes.filter(({ declared }) => isForJson(declared));
    const servedRoutes = new Map(forJson.map((route) => [route.options, route]));
    const hook = hookFor(this.cache.runtime, this.exposure, servedRoutes);
    this.fastifyRoutes.addHook(stage, hook);
    this.fastifyRoutes.whenReady(() => {
      for (const { name, options } of routes) {
        const skipped = this.fastifyRoutes.stepsAfter(options, stage, hook);
        if (skipped.length === 0) continue;
        if (options.fastPath === true) throw new FastPathRefusedError(name, skipped);
        servedRoutes.delete(options);
      }
    });
  }
}

type ServedRoute = CachedRoute & GuardedRoute;

/** Returns the route as the hook serves it, or nothing if the hook could not run its guards as Nest does. */
function asServed(route: CachedRoute): readonly ServedRoute[] {
  const handler = handlerForGuards(route);
  // `guards` is undefined here only for a request-scoped route with `fastPath: true`, and `onModuleInit` has checked
  // that such a route has no guards.
  return handler === undefined ? [] : [{ ...route, handler, guards: route.guards ?? [] }];
}

/** The arguments of one call of the hook, with the request's route and key. */
interface HookCall {
  readonly request: FastifyRequestLike;
  readonly reply: FastifyReplyLike;
  readonly done: () => void;
  readonly route: ServedRoute;
  readonly found: FoundKey;
}

/**
 * Creates the hook that serves hits. On a miss, the request continues to Nest, and its guards run only there. Guards
 * run twice, first in the hook and then in Nest, in two cases: when a guard denies the request or throws, so that
 * Nest's exception filters respond, and when the hit has become unusable while the guards were running.
 */
function hookFor(
  runtime: CacheRuntime,
  exposure: ResponseExposure,
  routes: Map<CachedOptions, ServedRoute>,
): FastifyHook {
  function beforeGuards(call: HookCall): void {
    const { request, reply, done, route, found } = call;
    const hit = findHit(runtime, request, found.key);
    if (hit === undefined) return done();
    if (route.guards.length === 0) return sendHit(runtime, reply, hit, route);
    const admission = admit(route, call);
    if (typeof admission === 'boolean') return admission ? afterGuards(call) : done();
    void admission.then(
      (isAdmitted) => (isAdmitted ? afterGuards(call) : done()),
      () => done(),
    );
  }

  function afterGuards({ request, reply, done, route, found }: HookCall): void {
    if (!isPlainReply(exposure, route, reply)) {
      // Leave the route's later hits to the interceptor too, so that they do not run the guards twice.
      routes.delete(route.options);
      return done();
    }
    const hit = isStillKey(runtime, route.options, request, found) ? findHit(runtime, request, found.key) : undefined;
    if (hit === undefined) done();
    else sendHit(runtime, reply, hit, route);
  }

  return (request, reply, done) => {
    const options = request.routeOptions.config?.[cachedRouteConfigKey];
    const route = options === undefined ? undefined : routes.get(options);
    if (route === undefined || request.method !== 'GET') return done();
    const found = findKey(runtime, route, request);
    if (found.kind === 'bypass' || !isPlainReply(exposure, route, reply)) return done();
    const call: HookCall = { request, reply, done, route, found };
    const confirmed = runtime.mode.confirm(nodeRequestOf(request), route.options.maxStalenessMs);
    if (typeof confirmed === 'boolean') return confirmed ? beforeGuards(call) : done();
    confirmed.then((isConfirmed) => (isConfirmed ? beforeGuards(call) : done())).catch(done);
  };
}

/** Whether Fastify would send the entry's bytes. A content type from a hook or a guard may select another format. */
function isPlainReply(exposure: ResponseExposure, { options }: ServedRoute, reply: FastifyReplyLike): boolean {
  return exposure.exposureOf(options, reply) === 'nothing' && reply.getHeader('content-type') === undefined;
}
