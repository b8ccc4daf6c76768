import { type DynamicModule, Module } from '@nestjs/common';
import { type CallAuthenticator, type GroupOptions, LeaderModule, raft } from '@quorumkit/leader';
import type { Observer } from '@toystore/domain/observer';
import { HealthModule, MetricsModule, type Readiness } from '@toystore/service';
import type { FaultMode } from './faults/fault-mode.js';
import type { OrderConfig } from './order-config.js';
import { OrderModule, type OrderModuleOptions } from './order.module.js';
import { observedPorts } from './observed-ports.js';

export interface ReplicaModuleOptions {
  readonly config: OrderConfig;
  readonly replica: OrderModuleOptions;
  /** Signs what the replicas send each other; incoming calls are verified by the application's guard. */
  readonly auth: CallAuthenticator;
  readonly readiness: Readiness;
  /** The server that keeps the log, if any. */
  readonly engine?: GroupOptions['engine'];
  /** Present only when the process was started with fault injection. */
  readonly faults?: FaultMode | undefined;
  readonly observer?: Observer | undefined;
}

/**
 * The log since the last snapshot is in memory, and is applied again at a start. Orders and keys are in parts, so that a
 * snapshot is small however many there are. One for a server costs more: it goes over the network.
 */
const snapshotEveryBytes = { inFolder: 2 * 1024 * 1024, onServer: 16 * 1024 * 1024 };

/** Everything that one process of the order group runs. All of its routes are internal. */
@Module({})
export class ReplicaModule {
  static forRoot({
    config,
    replica,
    auth,
    readiness,
    faults,
    observer,
    ...given
  }: ReplicaModuleOptions): DynamicModule {
    const { nodeId, members, dataDir } = config;
    const limits = { snapshotEveryBytes: snapshotEveryBytes[given.engine === undefined ? 'inFolder' : 'onServer'] };
    const engine = given.engine ?? raft({ priorityTakeoverStableMs: config.takeoverStableMs, campaignsAtStart: true });
    return {
      module: ReplicaModule,
      imports: [
        LeaderModule.forRoot({
          isGlobal: true,
          metrics: replica.metrics,
          groups: [
            {
              name: 'orders',
              nodeId,
              members,
              dataDir,
              auth,
              engine,
              limits,
              decorate: observer === undefined ? faults?.decorate : observedPorts(nodeId, observer, faults?.decorate),
            },
          ],
        }),
        OrderModule.forRoot(replica),
        ...(observer === undefined ? [] : [observer.routes]),
        HealthModule.forRoot(readiness),
        MetricsModule.forRoot({ registry: replica.metrics }),
        ...(faults === undefined ? [] : [faults.module]),
      ],
    };
  }
}
