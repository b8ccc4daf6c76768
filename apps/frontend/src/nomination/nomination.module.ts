import { Module } from '@nestjs/common';
import { LeaderDirectory } from '@quorumkit/leader';
import { CoarseClock, type GroupConnection, PeerConnections, PeersModule } from '@toystore/cluster';
import { OrderClient, orderRoutes } from '@toystore/contracts';
import { JsonLogger } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { logDirectoryEvents } from './directory-log.js';
import { LeaderWatch } from './leader-watch.js';

/** The injection token of the `OrderGroup`. */
export const ORDER_GROUP = Symbol('ORDER_GROUP');
export type OrderGroup = GroupConnection<OrderClient>;

/** Connects to the order replicas, tracks their leader and, if it fails, requests that a replica start an election. */
@Module({
  imports: [PeersModule],
  providers: [
    { provide: ORDER_GROUP, inject: [frontendConfig.KEY, PeerConnections, JsonLogger], useFactory: connect },
    { provide: LeaderDirectory, inject: [ORDER_GROUP], useFactory: ({ directory }: OrderGroup) => directory },
    LeaderWatch,
  ],
  exports: [ORDER_GROUP, LeaderDirectory],
})
export class NominationModule {}

function connect({ members }: FrontendConfig, peers: PeerConnections, logger: JsonLogger): OrderGroup {
  return peers.openGroup({
    group: 'orders',
    members,
    // Disable the built-in check of the leader, because `LeaderWatch` runs it as a scheduled job.
    heartbeatIntervalMs: 0,
    // The other replicas notice a paused leader within 1 s.
    attemptTimeoutMs: 750,
    trace: logDirectoryEvents(logger),
    clock: new CoarseClock(),
    // Orders are sent over one stream, and reads below `/orders/` over another. Lists are large, and use HTTP.
    toMember: {
      connections: 64,
      stream: { takes: ({ method, path }) => method === 'POST' && path === orderRoutes.orders },
      streamedReads: `${orderRoutes.orders}/`,
    },
    createClient: (transport, id) => new OrderClient(transport, id),
  });
}
