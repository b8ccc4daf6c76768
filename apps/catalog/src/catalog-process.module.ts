import { type DynamicModule, Module } from '@nestjs/common';
import { CachePublisherModule } from '@quorumkit/cache';
import { type CallAuthenticator, type GroupOptions, LeaderModule } from '@quorumkit/leader';
import { toyListBytesMax } from '@toystore/contracts';
import { HealthModule, MetricsModule, type Readiness } from '@toystore/service';
import { register } from 'prom-client';
import type { CatalogConfig } from './catalog-config.js';
import { CatalogModule } from './catalog.module.js';
import type { FaultMode } from './faults/fault-mode.js';
import { ToysFile } from './toys/toys-file.js';
import { wayToSubscribers } from './way-to-subscribers.js';

export interface CatalogProcessOptions {
  readonly config: CatalogConfig;
  /** Signs what the catalog sends; incoming calls are verified by the application's guard. */
  readonly auth: CallAuthenticator;
  readonly readiness: Readiness;
  /** The server that keeps the log, if any. */
  readonly engine?: GroupOptions['engine'];
  /** Present only when the process was started with fault injection. */
  readonly faults?: FaultMode | undefined;
}

/** Of a log in the folder. What was logged since the last snapshot is applied again at a start. */
const snapshotEveryBytes = 2 * 1024 * 1024;

/** Everything that a catalog's process runs. Alone it is a group of one voter, so that stock has a log, recovery and snapshots. */
@Module({})
export class CatalogProcessModule {
  static forRoot({ config, auth, readiness, faults, engine }: CatalogProcessOptions): DynamicModule {
    const {
      nodeId,
      members,
      hasStandBys,
      dataDir,
      leaseMs,
      invalidationMode: mode,
      toysCsvPath,
      toysCsvEncoding,
      catalogCsvPath,
      restockIntervalMs,
      restockLevel,
    } = config;
    // A whole toy list is one command.
    const limits = { commandBytesMax: toyListBytesMax, ...(engine === undefined && { snapshotEveryBytes }) };
    return {
      module: CatalogProcessModule,
      imports: [
        LeaderModule.forRoot({
          isGlobal: true,
          groups: [
            {
              name: 'catalog',
              nodeId,
              members,
              dataDir,
              auth,
              limits,
              ...(engine && { engine }),
              ...(faults && { decorate: faults.decorate }),
            },
          ],
        }),
        CachePublisherModule.forRoot({
          isGlobal: true,
          leaseMs,
          mode,
          auth,
          ...(auth.deriveKey && { openCaller: wayToSubscribers(nodeId, auth.deriveKey) }),
        }),
        CatalogModule.forRoot({
          initialStock: new ToysFile(toysCsvPath, toysCsvEncoding),
          restock: { intervalMs: restockIntervalMs, level: restockLevel },
          catalogCsvPath,
          hasStandBys,
          metrics: register,
        }),
        HealthModule.forRoot(readiness),
        MetricsModule.forRoot(),
        ...(faults === undefined ? [] : [faults.module]),
      ],
    };
  }
}
