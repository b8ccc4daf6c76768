import type { TrafficPorts } from '@toystore/demo/traffic';
import { messageOf } from '../lab-error.js';
import { leaderStatus } from '../observation/observe-service.js';
import type { ServicePeer, ServicePeers } from '../observation/service-peers.js';
import type { Supervisor } from '../supervision/supervisor.js';
import { listOrders } from '../verification/list-orders.js';
import type { AcknowledgedOrder } from '../verification/acknowledged-orders.js';
import { type ListedOrders, RunningCheck, finalCheck } from '../verification/check-orders.js';
import type { VerifyReport } from '../verification/verify-report.js';

/** A replica that does not report its role within this time is omitted from that poll. */
const leaderDeadlineMs = 400;

/** Returns the functions with which the simulated shoppers query the order replicas, such as to find the leader. */
export function replicaPorts(
  supervisor: Supervisor,
  peers: ServicePeers,
  verify: (acknowledged: readonly AcknowledgedOrder[]) => Promise<VerifyReport>,
): Omit<TrafficPorts, 'urls'> {
  const running = (): ServicePeer[] =>
    supervisor
      .services()
      .filter(({ spec, state }) => spec.kind === 'order' && state === 'running')
      .map(({ name }) => peers.peer(name));
  const findLeader: TrafficPorts['whoLeads'] = async () => {
    const reports = await Promise.all(
      running().map(async (peer) => ({
        name: peer.spec.name,
        status: await leaderStatus(peer, { deadlineMs: leaderDeadlineMs }).catch(ignoreFailure),
      })),
    );
    // A deposed leader claims leadership until it learns of its successor, so the highest term wins.
    return reports
      .filter(({ status }) => status?.role === 'leader')
      .map(({ name, status }) => ({ name, term: status?.term ?? 0 }))
      .sort((one, other) => other.term - one.term)[0];
  };
  const ordersFrom = async (from: number): Promise<ListedOrders | undefined> => {
    // The leader is queried first, because a partitioned replica lacks the newest orders.
    const leader = (await findLeader())?.name;
    const isLeader = ({ spec }: ServicePeer): boolean => spec.name === leader;
    for (const peer of running().sort((one, other) => Number(isLeader(other)) - Number(isLeader(one)))) {
      const orders = await listOrders(peer, from - 1).catch(ignoreFailure);
      if (orders !== undefined) return { replica: peer.spec.name, orders };
    }
    return undefined;
  };
  return {
    whoLeads: findLeader,
    runningCheck: () => new RunningCheck(ordersFrom),
    async checkAll(acknowledged, earlier) {
      const report = await verify(acknowledged).catch((error: unknown) => ({
        violations: [{ invariant: 'at-rest' as const, subject: 'store', detail: messageOf(error) }],
      }));
      return finalCheck(report, acknowledged.length, earlier);
    },
  };
}

/** Ignores the error of a dead or hanging replica, because another replica or the next poll provides the result. */
const ignoreFailure = (): undefined => undefined;
