import type { Server } from 'node:http';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { LeaderGroups, LeaderHealthIndicator, nodeFileOps, StreamHost } from '@quorumkit/leader';
import {
  ConfigError,
  authenticatorOf,
  createJsonLogger,
  createServiceApp,
  type JsonLogger,
  openDataFolder,
  serveStreamedCalls,
  type ServiceRun,
} from '@toystore/service';
import { CatalogEpoch, CatalogOpening, StockStateMachine } from '@toystore/domain/catalog';
import { storeEngine } from '@toystore/domain/engine';
import { LogVersion } from '@toystore/domain/upgrade';
import { callStreams, traceRequests } from '@toystore/domain/streams';
import { filter, firstValueFrom, startWith } from 'rxjs';
import type { CatalogConfig } from './catalog-config.js';
import { CatalogProcessModule } from './catalog-process.module.js';
import { DebitsController } from './debits.controller.js';
import { LeaderGuard } from './leader.guard.js';
import { SalesController } from './sales.controller.js';
import { ToysFileError } from './toys/toys-file-error.js';

/** How long callers have to take their answers before the listener closes, ms. */
const streamsGraceMs = 1_000;

/**
 * Puts a catalog together and listens. Resolves when its log is applied and it is open for sales, or when it holds the
 * stock that another one sells from.
 */
export async function startCatalog(config: CatalogConfig, service: ServiceRun): Promise<void> {
  const logger = createJsonLogger({ level: config.logLevel, worker: config.nodeId });
  service.useLogger(logger);
  service.useShutdownDelay(config.shutdownDelayMs);
  await openDataFolder(config.dataDir, nodeFileOps);
  const authenticator = await authenticatorOf(config, logger);
  const auth = authenticator.calling;

  const faults = config.faultInjection ? (await import('./faults/fault-mode.js')).faultMode(logger) : undefined;
  const engine = await storeEngine(config);
  const module = CatalogProcessModule.forRoot({ config, auth, readiness: service.readiness, faults, engine });
  const app = await createServiceApp(module, { kind: 'internal', logger, auth: authenticator });
  const streams = StreamHost.of(app.getHttpServer() as Server);
  traceRequests(app.getHttpServer() as Server);
  const routes = { ...app.get(SalesController).streamed, ...app.get(DebitsController).streamed };
  const serve = serveStreamedCalls(routes, { logger });
  const calls = callStreams(config.nodeId, auth.deriveKey, serve);
  streams.serve(calls.path, calls.service);
  // Behind the hand-over, which is added later and so runs first.
  service.beforeShutdown('end the streams', () => streams.drain(streamsGraceMs));
  if (config.hasStandBys) joinStandBys(app, { service, logger });
  service.readiness.register('release', () => app.get(LogVersion).readiness);
  const epoch = app.get(CatalogEpoch);
  service.readiness.register('log', () => {
    const obstacle = app.get(LeaderHealthIndicator).check({ group: 'catalog' })[0]?.obstacle?.why;
    // One that cannot write sells nothing, and still shows what it has.
    if (epoch.isOpen) return obstacle === undefined ? { ready: true } : { ready: true, lacks: obstacle };
    if (config.hasStandBys && isUpToDate(app)) return { ready: true };
    return { ready: false, reason: obstacle ?? 'the log is not applied yet' };
  });
  await service.listen(app, { host: config.host, port: config.port });
  const { opened } = app.get(CatalogOpening);
  await (config.hasStandBys ? Promise.race([opened, stockIsThere(app)]) : opened).catch((error: unknown) => {
    throw error instanceof ToysFileError ? asSettingProblems(error) : error;
  });
}

/** Only the catalog serving as leader answers for the stock, and one that leaves hands leadership over first. */
function joinStandBys(
  app: NestFastifyApplication,
  { service, logger }: { readonly service: ServiceRun; readonly logger: JsonLogger },
): void {
  // Behind the guard that authenticates: asking a quorum costs its members something.
  app.useGlobalGuards(app.get(LeaderGuard));
  service.beforeShutdown('hand leadership over', async () => {
    await app
      .get(LeaderGroups)
      .find('catalog')
      ?.handOver((what, error) => logger.warn(`${what}: ${String(error)}`));
  });
}

/** A stand-by is as ready as the catalog that leads. */
function isUpToDate(app: NestFastifyApplication): boolean {
  const [group] = app.get(LeaderHealthIndicator).check({ group: 'catalog' });
  return group?.ready === true && app.get(StockStateMachine).ledger.isLoaded;
}

/** From here on the initial stock, which whoever leads first has read, cannot be what keeps this process from opening. */
async function stockIsThere(app: NestFastifyApplication): Promise<void> {
  const machine = app.get(StockStateMachine);
  await firstValueFrom(
    machine.changes$.pipe(
      startWith(undefined),
      filter(() => machine.ledger.isLoaded),
    ),
  );
}

/** The initial stock is a setting like the others: what is wrong with it is listed in the same form. */
function asSettingProblems({ path, problems }: ToysFileError): ConfigError {
  return new ConfigError(
    problems.map(({ where, wanted }) => ({ variable: 'TOYS_CSV', given: `${path}, ${where}`, wanted })),
  );
}
