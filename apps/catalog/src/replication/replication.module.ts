import { Module } from '@nestjs/common';
import { LeaderModule, type LeaderModuleOptions } from '@quorumkit/leader';
import { type InjectedFaults, LostFilesMonitor } from '@toystore/cluster';
import { engineOfMember } from '@toystore/cluster/engine';
import { toyListBytesMax } from '@toystore/contracts';
import { HmacAuthenticator, METRICS_REGISTRY } from '@toystore/service';
import type { Registry } from 'prom-client';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { FAULTS } from '../faults/fault-injection.module.js';

/** How much log is written to local disk between two snapshots. That part of the log is applied again at startup. */
const snapshotEveryBytes = 2 * 1024 * 1024;

/**
 * Makes this process a member of the Raft group `catalog`. A catalog without stand-by replicas is a group of one voter,
 * so that it uses the same log, recovery and snapshots as a replicated one.
 */
@Module({
  imports: [
    LeaderModule.forRootAsync({
      isGlobal: true,
      names: ['catalog'],
      inject: [catalogConfig.KEY, HmacAuthenticator, METRICS_REGISTRY, { token: FAULTS, optional: true }],
      useFactory: leaderOptions,
    }),
  ],
  providers: [LostFilesMonitor],
})
export class ReplicationModule {}

async function leaderOptions(
  config: CatalogConfig,
  authenticator: HmacAuthenticator,
  metrics: Registry,
  faults?: InjectedFaults,
): Promise<LeaderModuleOptions> {
  const { nodeId, members, dataDir } = config;
  const engine = await engineOfMember(config, { group: 'catalog', csvPath: config.catalogCsvPath });
  return {
    metrics,
    groups: [
      {
        name: 'catalog',
        nodeId,
        members,
        dataDir,
        // Signs outgoing calls. The application's global guard verifies incoming ones.
        auth: authenticator.calling,
        // An import writes a whole toy list as one log command, so the command size limit must allow for it.
        limits: { commandBytesMax: toyListBytesMax, ...(engine === undefined && { snapshotEveryBytes }) },
        ...(engine && { engine }),
        ...(faults && { decorate: { files: faults.files } }),
      },
    ],
  };
}
