import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import type { GroupConfig } from '../../group/options/parse-group-options.js';

/** @throws InvalidOptionsError if the group's members call each other, and it has neither a secret nor `auth`. */
export function requireSecretForCalls(
  { config, hasCallers }: { readonly config: GroupConfig; readonly hasCallers: boolean },
  features: { readonly hasStateMachine: boolean; readonly hasLeaderRoutes: boolean },
): void {
  const { name, isClosed, sharedLog, members, isJoining } = config;
  if (!isClosed) return;
  if (sharedLog === undefined && (members.length > 1 || isJoining))
    throw missingSecretError(name, 'members on embedded Raft call each other');
  // On a server, an instance cannot know that it is the only one.
  if (sharedLog === undefined || !hasCallers) return;
  const feature = features.hasStateMachine
    ? 'its state machine'
    : features.hasLeaderRoutes
      ? 'a route with @LeaderOnly or @ForwardToLeader'
      : "another package, such as the cache's acrossInstances()";
  throw missingSecretError(name, `its instances call each other for ${feature}`);
}

/**
 * Returns the error for a group that needs calls between processes, but has neither `LEADER_SECRET` nor `auth`.
 *
 * @param why - The reason why the group needs calls.
 */
export function missingSecretError(group: string, why: string): InvalidOptionsError {
  return new InvalidOptionsError(`Group ${group}`, [
    `auth: ${why}, so the group needs a secret. This process has not joined it. Set the same LEADER_SECRET for all of ` +
      'its processes, for example from `openssl rand -hex 32`. To join members that are running without a secret, set ' +
      "the option auth: process.env.LEADER_SECRET ? undefined : 'none'. Until you set the secret, any client that " +
      "reaches a member can then read the group's data and start its jobs",
  ]);
}
