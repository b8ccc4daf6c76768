import { findImpairedMembers } from './impaired-members.js';
import { withOrderAvailability } from './order-availability.js';
import type { ServicePeer } from './service-peers.js';
import { findSlowMembers } from './slow-members.js';
import type { StatusReport } from './status-report.js';

/**
 * Adds to a status report whether orders can be placed, and which members are slow or impaired. Most of these need
 * further requests. Never rejects.
 */
export async function withFindings(report: StatusReport, peer: (name: string) => ServicePeer): Promise<StatusReport> {
  const [availability, slow] = await Promise.all([withOrderAvailability(report, peer), findSlowMembers(report, peer)]);
  return { ...availability, ...slow, ...findImpairedMembers(report) };
}
