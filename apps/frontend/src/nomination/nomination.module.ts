import { Module } from '@nestjs/common';
import { LeaderDirectory } from '@quorumkit/leader';
import { CoarseClock } from '@toystore/cluster';
import { HmacAuthenticator, JsonLogger } from '@toystore/service';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { logDirectoryEvents } from './directory-log.js';
import { LeaderWatch } from './leader-watch.js';

/**
 * After an order has had no response for this long, `LeaderDirectory` asks the leader to confirm that it still
 * leads. The other replicas notice a paused leader within 1 s. A leader that confirms is only busy, and the order keeps
 * waiting for it.
 */
const attemptTimeoutMs = 750;

/** Lets the frontend track the order replicas' leader and, if it fails, request that a replica start an election. */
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
      // Disable the built-in check of the leader, because `LeaderWatch` runs it as a scheduled job.
      heartbeatIntervalMs: 0,
      attemptTimeoutMs,
      trace: logDirectoryEvents(logger),
    },
    { clock: new CoarseClock() },
  );
}
