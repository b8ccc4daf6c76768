import { catalogRoutes } from '@toystore/contracts';
import type { FastifyInstance, FastifyRequest, onResponseHookHandler } from 'fastify';
import type { KnownFrontends } from './known-frontends.js';

/**
 * Reports to `frontends` each successful request with which a frontend's cache subscribes, renews its lease or
 * unsubscribes. Call it before the routes are registered.
 *
 * The controller of those routes belongs to `@quorumkit/cache`, so it cannot be decorated here. A global interceptor
 * would also run for every sale, whereas this Fastify hook is added only to the subscription routes.
 */
export function observeSubscriptions(fastify: FastifyInstance, frontends: KnownFrontends): void {
  const onResponse: onResponseHookHandler = (request, reply, done) => {
    if (reply.statusCode < 300) report(request, frontends);
    done();
  };
  fastify.addHook('onRoute', (route) => {
    if (!route.url.startsWith(catalogRoutes.subscribers)) return;
    const existingHooks = [route.onResponse ?? []].flat();
    route.onResponse = [...existingHooks, onResponse];
  });
}

/** The request has succeeded, so the controller has validated its body and parameters. */
function report({ method, params, body }: FastifyRequest, frontends: KnownFrontends): void {
  if (method === 'POST') {
    const { id, callbackUrl } = body as { readonly id: string; readonly callbackUrl: string };
    frontends.subscribed({ id, url: callbackUrl });
    return;
  }
  const { id } = params as { readonly id: string };
  if (method === 'DELETE') frontends.unsubscribed(id);
  else frontends.renewed(id);
}
