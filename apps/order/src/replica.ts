import type { Server } from 'node:http';
import { LeaderGroups, LeaderHealthIndicator, nodeFileOps, StreamHost } from '@quorumkit/leader';
import {
  authenticatorOf,
  createJsonLogger,
  createServiceApp,
  openDataFolder,
  type ReadinessResult,
  serveStreamedCalls,
  type ServiceRun,
} from '@toystore/service';
import { register } from 'prom-client';
import { storeEngine } from '@toystore/domain/engine';
import type { Observer } from '@toystore/domain/observer';
import { LogVersion } from '@toystore/domain/upgrade';
import { callStreams, traceRequests } from '@toystore/domain/streams';
import {
  admissionOptionsDefault,
  catalogCallOptionsDefault,
  Leadership,
  SettlementWaiters,
} from '@toystore/domain/order';
import type { OrderConfig } from './order-config.js';
import { PlaceOrderController } from './place-order.controller.js';
import { ReplicaModule } from './replica.module.js';
import { wayToCatalog } from './way-to-catalog.js';

/** How long a replica that was the leader waits for its successor to end its pending orders, ms. */
const succession = { waitMsMax: 1_200, lookAgainMs: 10 };

/** How long callers have to take their answers before the listener closes, ms. */
const streamsGraceMs = 1_000;

/** Puts one replica of the order group together and listens. */
export async function startReplica(config: OrderConfig, service: ServiceRun, observer?: Observer): Promise<void> {
  const logger = createJsonLogger({ level: config.logLevel, worker: config.nodeId });
  service.useLogger(logger);
  service.useShutdownDelay(config.shutdownDelayMs);
  await openDataFolder(config.dataDir, nodeFileOps);
  const authenticator = await authenticatorOf(config, logger);
  const auth = authenticator.calling;
  const catalog = wayToCatalog(config.catalogMembers, { self: config.nodeId, ...auth });
  const faults = config.faultInjection ? (await import('./faults/fault-mode.js')).faultMode(logger) : undefined;
  const catalogCalls = { ...catalogCallOptionsDefault, timeoutMs: config.debitTimeoutMs };
  const replica = {
    catalog: faults?.catalog(catalog) ?? catalog,
    ordersCsvPath: config.ordersCsvPath,
    catalogCalls,
    admission: { ...admissionOptionsDefault, keyBytesMax: config.keyMemoryMb * 1024 * 1024 },
    metrics: register,
  };

  const engine = await storeEngine(config);
  const module = ReplicaModule.forRoot({
    config,
    replica,
    auth,
    readiness: service.readiness,
    faults,
    engine,
    observer,
  });
  const app = await createServiceApp(module, { kind: 'internal', logger, auth: authenticator });
  traceRequests(app.getHttpServer() as Server);
  const routes = app.get(PlaceOrderController).streamed;
  const serve = serveStreamedCalls(faults?.streamed(routes) ?? routes, { logger });
  const streams = StreamHost.of(app.getHttpServer() as Server);
  const calls = callStreams(config.nodeId, auth.deriveKey, serve);
  streams.serve(calls.path, calls.service);
  // Behind the hand-over, which is added later and so runs first: pending orders are answered on them.
  service.beforeShutdown('end the streams', () => streams.drain(streamsGraceMs));
  service.readiness.register('orders', () => readinessOf(app.get(LeaderHealthIndicator)));
  service.readiness.register('sales', () => salesReadinessOf(app.get(Leadership)));
  service.readiness.register('release', () => app.get(LogVersion).readiness);
  // While requests are still taken: the pending orders are ended by the successor, and this replica must hear of it.
  service.beforeShutdown('hand leadership over', async () => {
    await app
      .get(LeaderGroups)
      .find('orders')
      ?.handOver((what, error) => logger.warn(`${what}: ${String(error)}`));
    await untilAnswered(app.get(SettlementWaiters));
  });
  service.afterShutdown('close the connections to the catalog', () => catalog.close());
  await service.listen(app, { host: config.host, port: config.port });
}

/** A follower is as ready as a leader. */
function readinessOf(health: LeaderHealthIndicator): ReadinessResult {
  const [group] = health.check({ group: 'orders' });
  return group?.obstacle === null
    ? { ready: true }
    : { ready: false, reason: group?.obstacle.why ?? 'it has no group' };
}

/** A leader without the catalog still finds orders, and another replica would do no better. */
function salesReadinessOf({ sales }: Leadership): ReadinessResult {
  return sales?.isOpen === false
    ? { ready: true, lacks: sales.tooOld ?? 'it leads, and has no session with the catalog' }
    : { ready: true };
}

async function untilAnswered(waiters: SettlementWaiters): Promise<void> {
  const giveUpAt = performance.now() + succession.waitMsMax;
  while (waiters.count > 0 && performance.now() < giveUpAt) {
    await new Promise((resolve) => setTimeout(resolve, succession.lookAgainMs));
  }
}
