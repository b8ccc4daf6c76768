import { type CanActivate, type ExecutionContext, SetMetadata } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';

import { rawBodyOf, rawTargetOf } from './raw-body.js';
import { streamCallerOf } from './stream-caller.js';

import type { CallVerifier } from './hmac-authenticator.js';

const openRouteKey = Symbol.for('@toystore/service:open-route');

/**
 * Exempts a handler or controller of an internal application from authentication. Use it only for routes that change no
 * state and reveal nothing confidential, such as health checks and metrics.
 */
export const OpenRoute = (): ClassDecorator & MethodDecorator => SetMetadata(openRouteKey, true);

/**
 * The global guard that authenticates the callers of an internal application. It runs after routing, so it protects
 * every handler regardless of how the request spells the path. A call on a persistent `StreamTransport` connection
 * needs no signature of its own, because its caller was authenticated when the connection was opened.
 */
export class InternalCallGuard implements CanActivate {
  private readonly openRoutes = new Map<object, Map<object, boolean>>();

  constructor(private readonly verifier: CallVerifier) {}

  canActivate(context: ExecutionContext): boolean {
    if (this.isOpenRoute(context)) return true;
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    if (streamCallerOf(request.raw) === undefined)
      this.verifier.verify({
        method: request.method,
        path: rawTargetOf(request),
        headers: request.headers,
        body: rawBodyOf(request),
      });
    return true;
  }

  // Whether the route has `@OpenRoute()`. The result is cached, because metadata never changes after startup and
  // looking it up costs as much as computing a hash.
  private isOpenRoute(context: ExecutionContext): boolean {
    const controller = context.getClass();
    const handler = context.getHandler();
    let ofController = this.openRoutes.get(controller);
    if (ofController === undefined) this.openRoutes.set(controller, (ofController = new Map()));
    let isOpenRoute = ofController.get(handler);
    // The cache key includes the controller, because an inherited handler may be open in one controller and protected
    // in another.
    if (isOpenRoute === undefined) ofController.set(handler, (isOpenRoute = isOpen(handler) || isOpen(controller)));
    return isOpenRoute;
  }
}

function isOpen(target: object): boolean {
  return Reflect.getMetadata(openRouteKey, target) === true;
}
