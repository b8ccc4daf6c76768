import type { Server } from 'node:http';
import { CoherentCache, LeaseRenewer } from '@quorumkit/cache';
import { StreamHost } from '@quorumkit/leader';
import type { Observer } from '@toystore/domain/observer';
import { callStreams, traceRequests } from '@toystore/domain/streams';
import {
  authenticatorOf,
  createJsonLogger,
  createServiceApp,
  type FastPath,
  type LogFacts,
  ProblemFilter,
  type Readiness,
  RequestLog,
  type ServiceRun,
} from '@toystore/service';
import type { FastifyReply } from 'fastify';
import { register } from 'prom-client';
import { ApiDocument } from './docs/api-document.js';
import type { FrontendConfig } from './frontend-config.js';
import { InternalModule } from './internal.module.js';
import { leaderReadiness } from './nomination/leader-readiness.js';
import { LeaderWatch } from './nomination/leader-watch.js';
import { outgoingCalls } from './outgoing-calls.js';
import { createOrderPath } from './orders/order-path.js';
import { OrdersController } from './orders/orders.controller.js';
import { cacheRefusal } from './products/cache-refusal.js';
import { compressLists } from './products/compressed-lists.js';
import { createHitPath } from './products/hit-path.js';
import { createInvalidationPath } from './products/invalidation-path.js';
import { serveInvalidations } from './products/streamed-invalidations.js';
import { PublicModule } from './public.module.js';
import { readStorefront } from './storefront/storefront-page.js';

/** Longer than one question with its repetition. */
const fillTimeoutMs = 1800;
/** How long the catalog has to take its answers before the listener closes, ms. */
const streamsGraceMs = 1_000;
/** On a stream the catalog has proved who it is when that was opened. */
const provenCaller = { verify: () => 'catalog' };

/**
 * Puts the frontend together: two applications in one process, on two listeners, around one cache, one leader directory
 * and one authenticator. The internal one listens first: the catalog calls it back as soon as the cache asks for a lease.
 */
export async function startFrontend(config: FrontendConfig, service: ServiceRun, observer?: Observer): Promise<void> {
  const logger = createJsonLogger({ level: config.logLevel, worker: config.nodeId });
  service.useLogger(logger);
  service.useShutdownDelay(config.shutdownDelayMs);
  const authenticator = await authenticatorOf(config, logger);
  const auth = authenticator.calling;
  const calls = outgoingCalls(config, { auth, logger });
  let internalUrl = '';
  // The cache and the orders live in the application that they are answered in front of.
  let answerHit: FastPath = () => false;
  let answerOrder: FastPath = () => false;

  const publicApp = await createServiceApp(
    PublicModule.forRoot({
      products: {
        catalog: calls.catalog,
        cache: {
          name: 'frontend',
          subscriberId: config.nodeId,
          origin: calls.catalogAddress,
          callbackUrl: () => config.callbackUrl ?? internalUrl,
          auth,
          capacity: config.cacheCapacity,
          fillTimeoutMs,
          logDecisions: config.logLevel === 'debug',
          metrics: register,
        },
      },
      orders: { group: calls.orderGroup, deadlineMs: config.orderDeadlineMs, ordersMax: config.ordersMax },
      nomination: { directory: calls.directory, logger, heartbeatIntervalMs: config.heartbeatIntervalMs },
      storefront: await readStorefront({ isObserved: observer !== undefined }),
      observer,
      readiness: service.readiness,
      registry: register,
    }),
    {
      kind: 'public',
      logger,
      answerFacts: cacheFacts,
      toProblem: cacheRefusal,
      fastPath: (request, response) => answerHit(request, response) || answerOrder(request, response),
    },
  );
  await compressLists(publicApp);
  publicApp.get(ApiDocument).describe(publicApp);
  const cache = publicApp.get(CoherentCache);
  observer?.notice({
    kind: 'started',
    frontend: config.nodeId,
    orders: calls.directory,
    catalog: calls.catalogGroup,
    cache,
  });
  answerHit = createHitPath(cache, new RequestLog(logger, 'info'), publicApp);
  answerOrder = createOrderPath(publicApp.get(OrdersController), {
    log: new RequestLog(logger, 'info'),
    problems: new ProblemFilter(logger, cacheRefusal),
  });
  const internalApp = await createServiceApp(InternalModule.forRoot({ cache, auth, readiness: service.readiness }), {
    kind: 'internal',
    logger,
    auth: authenticator,
    fastPath: createInvalidationPath(cache, authenticator, new RequestLog(logger, 'debug')),
  });

  const streams = StreamHost.of(internalApp.getHttpServer() as Server);
  const takeInvalidation = createInvalidationPath(cache, provenCaller, new RequestLog(logger, 'debug'));
  const invalidations = callStreams(config.nodeId, auth.deriveKey, serveInvalidations(takeInvalidation));
  streams.serve(invalidations.path, invalidations.service);
  for (const app of [publicApp, internalApp]) traceRequests(app.getHttpServer() as Server);

  registerReadiness(service.readiness, { cache, leaderWatch: publicApp.get(LeaderWatch) });
  // Behind the lease, which is given back first: steps that are added later run earlier.
  service.beforeShutdown('end the streams', () => streams.drain(streamsGraceMs));
  // While requests in flight finish they read past the cache, and no sale has to wait for this frontend any more.
  service.beforeShutdown('give the lease back', () => publicApp.get(LeaseRenewer).stop());
  service.afterShutdown('close connections', () => calls.close());
  internalUrl = await service.listen(internalApp, { host: config.internalHost, port: config.internalPort });
  await service.listen(publicApp, { host: config.host, port: config.port });
}

/** Ready for shoppers: what they ask for can be read. Having no leader is told, and is no reason to send them away. */
function registerReadiness(
  readiness: Readiness,
  { cache, leaderWatch }: { readonly cache: CoherentCache; readonly leaderWatch: LeaderWatch },
): void {
  readiness.register('catalog', () =>
    cache.stats().leaseInForce ? { ready: true } : { ready: false, reason: 'no lease from the catalog is in force' },
  );
  readiness.register('leader', () => leaderReadiness(leaderWatch));
}

/** How the cache came by an answer, as its `Cache-Status` says. */
function cacheFacts(reply: FastifyReply): LogFacts | undefined {
  const status = reply.getHeader('cache-status');
  return status === undefined ? undefined : { cache: status };
}
