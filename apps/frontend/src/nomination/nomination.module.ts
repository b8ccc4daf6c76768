import { Module } from '@nestjs/common';
import { LeaderDirectory } from '@quorumkit/leader';
import { CoarseClock } from '@toystore/cluster';
import { HmacAuthenticator, JsonLogger } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { traceTo } from './directory-trace.js';
import { LeaderWatch } from './leader-watch.js';

/**
 * After this time without a response, the directory checks whether the leader still leads, and gives it 250 ms to
 * confirm. The other replicas notice a paused leader within 1 s. A leader that confirms is only busy, and the order
 * keeps waiting for it.
 */
const attemptTimeoutMs = 750;

/** Provides the `LeaderDirectory` of the order group, which finds the leader or nominates one, and keeps it current. */
@Module({
  providers: [
    {
      provide: LeaderDirectory,
      inject: [frontendConfig.KEY, HmacAuthenticator, JsonLogger],
      useFactory: createDirectory,
    },
    LeaderWatch,
  ],
  exports: [LeaderDirectory],
})
export class NominationModule {}

function createDirectory(
  { members }: FrontendConfig,
  authenticator: HmacAuthenticator,
  logger: JsonLogger,
): LeaderDirectory {
  return new LeaderDirectory(
    {
      group: 'orders',
      members,
      auth: authenticator.calling,
      // LeaderWatch runs the heartbeat as a scheduled job.
      heartbeatIntervalMs: 0,
      attemptTimeoutMs,
      trace: traceTo(logger),
    },
    { clock: new CoarseClock() },
  );
}
