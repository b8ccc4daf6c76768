import { findEarlierRelease } from './earlier-release.js';
import { findImpairedMembers } from './impaired-members.js';
import { withOrderAvailability } from './order-availability.js';
import type { ServicePeer } from './service-peers.js';
import { findSlowMembers } from './slow-members.js';
import type { StatusReport } from './status-report.js';

/**
 * Adds to a status report whether orders can be placed, which members are slow or impaired, and whether a release before
 * 0.2.0 has stored orders. Most of these need further requests. Never rejects.
 */
export async function withFindings(report: StatusReport, peer: (name: string) => ServicePeer): Promise<StatusReport> {
  const [availability, release, slow] = await Promise.all([
    withOrderAvailability(report, peer),
    findEarlierRelease(report, peer),
    findSlowMembers(report, peer),
  ]);
  return { ...availability, ...release, ...slow, ...findImpairedMembers(report) };
}
