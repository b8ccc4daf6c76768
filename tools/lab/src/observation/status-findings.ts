import { findEarlierRelease } from './earlier-release.js';
import { withOrderAvailability } from './order-availability.js';
import type { ServicePeer } from './service-peers.js';
import type { StatusReport } from './status-report.js';

/** Adds the fields of `status` that describe the whole store and need further requests. Never rejects. */
export async function withFindings(report: StatusReport, peer: (name: string) => ServicePeer): Promise<StatusReport> {
  const [availability, release] = await Promise.all([
    withOrderAvailability(report, peer),
    findEarlierRelease(report, peer),
  ]);
  return { ...availability, ...release };
}
