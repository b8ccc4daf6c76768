import type { ServicePeer } from './service-peers.js';
import type { ServiceStatus, SlowMember, StatusReport } from './status-report.js';

/** An order takes five round trips, so shoppers notice a link from this round-trip time on. */
const slowMs = 100;
const samples = 3;
const deadlineMs = 3_000;

/**
 * Finds the members behind slow links. A leader's heartbeats give the same result wherever the lab runs. If they show
 * nothing, as on PostgreSQL and etcd, the lab times its own requests. Never rejects.
 */
export async function findSlowMembers(
  { services }: StatusReport,
  peer: (name: string) => ServicePeer,
): Promise<Pick<StatusReport, 'slow'>> {
  let slow = services.flatMap(slowByHeartbeats);
  if (slow.length === 0) {
    const responding = services.filter(({ term }) => term !== null);
    slow = (await Promise.all(responding.map(({ name }) => slowByRequests(name, peer(name))))).flat();
  }
  return slow.length === 0 ? {} : { slow };
}

/** If all of several followers are slow, the link that they share is the leader's. */
function slowByHeartbeats({ name: leader, roundTripsMs = {} }: ServiceStatus): readonly SlowMember[] {
  const followers = Object.entries(roundTripsMs).map(([name, roundTripMs]) => ({ name, roundTripMs, to: leader }));
  const slow = followers.filter(({ roundTripMs }) => roundTripMs >= slowMs);
  if (slow.length < Math.max(2, followers.length)) return slow;
  return [{ name: leader, roundTripMs: Math.min(...Object.values(roundTripsMs)), to: 'each of its followers' }];
}

async function slowByRequests(name: string, { transport }: ServicePeer): Promise<readonly SlowMember[]> {
  let roundTripMs = Infinity;
  for (let sample = 0; sample < samples && roundTripMs >= slowMs; sample++) {
    const sentAt = performance.now();
    const [result] = await Promise.allSettled([
      transport.request({ method: 'GET', path: '/leader/status', deadlineMs }),
    ]);
    if (result.status === 'rejected') return [];
    roundTripMs = Math.min(roundTripMs, Math.round(performance.now() - sentAt));
  }
  return roundTripMs < slowMs ? [] : [{ name, roundTripMs, to: 'this machine' }];
}
