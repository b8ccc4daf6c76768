import type { HttpAdapterHost } from '@nestjs/core';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { HttpResponse, HttpCall, HttpCaller } from '../calls/http-caller.js';
import type { Scheduler } from '../calls/scheduler.js';
import { InvalidationController } from '../invalidation/invalidation.controller.js';
import { LeaseRenewer } from '../lease/lease-renewer.js';
import { CacheProblem } from '../problem/problem.js';
import { CachePublisher } from '../publishing/cache-publisher.js';
import { parsePublisherOptions } from '../publishing/parse-publisher-options.js';
import { PublisherCounters } from '../publishing/publisher-metrics.js';
import type { CachePublisherOptions } from '../publishing/publisher-options.js';
import { SubscriberCalls } from '../publishing/subscriber-calls.js';
import { SubscribersController } from '../publishing/subscribers.controller.js';
import type { CoherentCacheOptions } from '../serving/cache-options.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { createSubscriberCache } from './coherent-cache-testing.module.js';

/** Handles a call of this package's protocol without HTTP. It is synchronous, like the real handlers. */
export type Endpoint = (call: HttpCall) => HttpResponse;

interface Reachable {
  readonly endpoint: Endpoint;
}

/**
 * Creates the real publisher and controller of the service that owns the data and sends invalidations, on a network
 * that the test provides.
 *
 * In `ports`, `callerOf` creates the client for the subscriber with a given ID.
 */
export function createPublisherInMemory(
  options: Omit<CachePublisherOptions, 'auth' | 'metrics'>,
  ports: {
    readonly scheduler: Scheduler;
    readonly callerOf: (subscriberId: string) => HttpCaller;
  },
): { readonly publisher: CachePublisher } & Reachable {
  const config = parsePublisherOptions({ ...options, auth: 'none', callbackHosts: 'any', metrics: false });
  const calls = new SubscriberCalls(
    ({ id }) => ports.callerOf(id),
    config.deliveryTimeoutMs,
    () => ports.scheduler.now(),
  );
  const publisher = new CachePublisher({
    config,
    scheduler: ports.scheduler,
    calls,
    counters: new PublisherCounters(false),
  });
  const controller = new SubscribersController(publisher, config);
  const endpoint: Endpoint = (call) =>
    respondWith(call.method === 'POST' ? 201 : 200, () => {
      const request = requestOf(call, 'subscribers');
      if (call.method === 'POST') return controller.subscribe(request);
      if (call.method === 'PUT') return controller.heartbeat(request);
      controller.unsubscribe(request);
      return {};
    });
  return { publisher, endpoint };
}

/**
 * Creates the real cache and lease renewer of a service that caches another service's data, on a network that the test
 * provides. Its endpoint is the real handler of invalidation (DELETE) requests.
 */
export function createSubscriberInMemory(
  options: Omit<CoherentCacheOptions, 'auth' | 'metrics' | 'origin' | 'callbackUrl'>,
  ports: {
    readonly scheduler: Scheduler;
    readonly owner: HttpCaller;
  },
): { readonly cache: CoherentCache; readonly lease: LeaseRenewer } & Reachable {
  const cache = createSubscriberCache(options, ports.scheduler);
  const endpoint: Endpoint = (call) => {
    const headers: Record<string, string> = {};
    const adapter = {
      httpAdapter: { setHeader: (_response: unknown, name: string, value: string) => void (headers[name] = value) },
    };
    const controller = new InvalidationController(cache, adapter as unknown as HttpAdapterHost);
    const response = respondWith(204, () => void controller.invalidate(requestOf(call, 'cache'), undefined));
    return { ...response, headers };
  };
  return { cache, lease: new LeaseRenewer(cache.runtime, ports.owner), endpoint };
}

/**
 * Converts a call into a request object. Path parameters are taken by position, and get the names that the two
 * controllers expect.
 */
function requestOf({ method, path, headers = {}, body }: HttpCall, root: 'cache' | 'subscribers'): IncomingRequest {
  const url = new URL(path, 'http://127.0.0.1');
  const [, first, second] = url.pathname.slice(1).split('/').map(decodeURIComponent);
  const params: Record<string, string> =
    root === 'cache' ? { collection: first ?? '', name: second ?? '' } : { id: first ?? '' };
  const sent: unknown = body === undefined ? undefined : JSON.parse(JSON.stringify(body));
  return { method, url: path, headers, params, query: Object.fromEntries(url.searchParams), body: sent };
}

function respondWith(status: number, handle: () => unknown): HttpResponse {
  try {
    return { status, headers: {}, body: Buffer.from(JSON.stringify(handle() ?? {})) };
  } catch (error) {
    if (!(error instanceof CacheProblem)) throw error;
    return { status: error.getStatus(), headers: {}, body: Buffer.from(JSON.stringify(error.getResponse())) };
  }
}
