import type { HostedGroup } from './hosted-group.js';

/** The features of a group that determine what its routes can do. */
export interface CalledFeatures {
  readonly hasStateMachine: boolean;
  readonly acceptsJobRequests: boolean;
  /** Whether another package, such as the cache, serves calls through the group. */
  readonly hasServices: boolean;
}

/** Returns the warning for a group that serves calls without a secret. It lists what any client can do. */
export function openCallsWarning({ config, traits }: HostedGroup, features: CalledFeatures): string {
  const actions = [
    "read the log, including the jobs' data",
    features.hasStateMachine && 'propose commands',
    features.acceptsJobRequests && 'run, schedule, pause, cancel and remove jobs',
    'report false outcomes of jobs',
    features.hasServices && 'make the calls of packages that use the group, such as cache invalidations',
    'change the leader',
    traits.membersCallEachOther && 'change the membership',
    traits.hasPeerStreams && 'overwrite the log with Raft messages',
  ].filter((action) => action !== false);
  return (
    `[${config.name}] calls are not authenticated, so any client that can reach this process can: ${actions.join('; ')}. ` +
    "Set LEADER_SECRET on all members, or set the auth option ('none' if only members can reach each other)"
  );
}
