import type { Measurements } from '../../wire/calls/measurements.js';
import { betterConnected, nearerToServer, type PlacementView, slowReadMs } from './better-placed.js';

/** A successor has about a second, for up to three calls to the server, before any member may claim leadership. */
const claimReadMsMax = 300;

export interface Successor {
  readonly id: string;
  /** The leader's fault that this member does not have. */
  readonly reason: 'network' | 'slow_server';
}

/**
 * Returns the better placed member with the highest priority that can do the leader's work. Good connections count for
 * more than quick reads, so that leadership cannot alternate between two members that each have one of the faults.
 */
export function chooseSuccessor(
  leader: string,
  view: PlacementView & { readonly hasJobs: boolean },
): Successor | undefined {
  // A member without the jobs must not claim leadership ahead of the successor.
  const hasQuickRival = view.reports.some(
    ({ leaderJobs = 'declared', serverCallMs }) =>
      view.hasJobs && leaderJobs !== 'declared' && serverCallMs === undefined,
  );
  const ranked = (members: readonly Measurements[]): readonly Measurements[] =>
    members
      .filter(({ canLead, leaderJobs }) => canLead && !(view.hasJobs && leaderJobs === 'unknown'))
      .filter(({ serverReadMs = 0 }) => !hasQuickRival || serverReadMs <= claimReadMsMax)
      .sort((one, other) => other.priority - one.priority);

  const connected = ranked(betterConnected(leader, view));
  const reachable = connected.find(({ serverReadMs = 0 }) => serverReadMs < slowReadMs) ?? connected[0];
  if (reachable !== undefined) return { id: reachable.id, reason: 'network' };
  const nearer = ranked(nearerToServer(leader, view)).find(
    ({ id }) => !betterConnected(id, { ...view, busyMs: 0 }).some((better) => better.canLead || better.id === leader),
  );
  return nearer && { id: nearer.id, reason: 'slow_server' };
}
