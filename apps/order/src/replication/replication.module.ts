import { Module } from '@nestjs/common';
import { LeaderModule, type LeaderModuleOptions, type PortDecorators, raft } from '@quorumkit/leader';
import { LostFilesMonitor } from '@toystore/cluster';
import { engineOfMember } from '@toystore/cluster/engine';
import { OBSERVER, type Observer } from '@toystore/domain/observer';
import { HmacAuthenticator, METRICS_REGISTRY } from '@toystore/service';
import type { Registry } from 'prom-client';
import { type OrderConfig, orderConfig } from '../config/order.config.js';
import { PORT_FAULTS } from '../faults/fault-tokens.js';
import { observedPorts } from './observed-ports.js';

/**
 * How much log is written between two snapshots. That part of the log is held in memory and is applied again at
 * startup. A snapshot on local disk is small, because it only refers to separately stored blocks of orders and
 * idempotency keys. A snapshot for a database server costs more, because it is sent over the network.
 */
const snapshotEveryBytes = { inFolder: 2 * 1024 * 1024, onServer: 16 * 1024 * 1024 };

/**
 * How long a starting replica waits for each replica with a higher priority. On a busy machine, replicas that are
 * started together become ready up to a few seconds apart.
 */
const priorityWaitMs = 5_000;

/** This process's member of the group `orders`: leader election and the replicated log. */
@Module({
  imports: [
    LeaderModule.forRootAsync({
      isGlobal: true,
      names: ['orders'],
      inject: [
        orderConfig.KEY,
        HmacAuthenticator,
        METRICS_REGISTRY,
        { token: OBSERVER, optional: true },
        { token: PORT_FAULTS, optional: true },
      ],
      useFactory: leaderOptions,
    }),
  ],
  providers: [LostFilesMonitor],
})
export class ReplicationModule {}

async function leaderOptions(
  config: OrderConfig,
  authenticator: HmacAuthenticator,
  metrics: Registry,
  observer?: Observer,
  faults?: PortDecorators,
): Promise<LeaderModuleOptions> {
  const { nodeId, members, dataDir, takeoverStableMs } = config;
  const server = await engineOfMember(config, { group: 'orders', csvPath: config.ordersCsvPath });
  return {
    metrics,
    groups: [
      {
        name: 'orders',
        nodeId,
        members,
        dataDir,
        priorityWaitMs,
        // Signs outgoing calls. The application's global guard verifies incoming ones.
        auth: authenticator.calling,
        engine: server ?? raft({ priorityTakeoverStableMs: takeoverStableMs, campaignsAtStart: true }),
        limits: {
          snapshotEveryBytes: server === undefined ? snapshotEveryBytes.inFolder : snapshotEveryBytes.onServer,
        },
        decorate: observer === undefined ? faults : observedPorts(nodeId, observer, faults),
      },
    ],
  };
}
