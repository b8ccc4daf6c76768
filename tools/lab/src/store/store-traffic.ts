import type { TrafficPorts } from '@toystore/demo/traffic';
import { messageOf } from '../lab-error.js';
import { leaderStatus } from '../observation/observe-service.js';
import type { ServicePeer, ServicePeers } from '../observation/service-peers.js';
import type { Supervisor } from '../supervision/supervisor.js';
import { listOrders } from '../verification/take-snapshot.js';
import type { AcknowledgedOrder } from '../verification/acknowledged-orders.js';
import { type ListedOrders, RunningCheck, wholeCheck } from '../verification/check-orders.js';
import type { VerifyReport } from '../verification/verify-report.js';

/** Who does not say in this time who leads is left out of one look. */
const leaderDeadlineMs = 400;

/** What shoppers need of the order replicas that run. */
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
  const whoLeads: TrafficPorts['whoLeads'] = async () => {
    const said = await Promise.all(
      running().map(async (peer) => ({
        name: peer.spec.name,
        status: await leaderStatus(peer, { deadlineMs: leaderDeadlineMs }).catch(ignoreSilence),
      })),
    );
    // A deposed leader that has not heard of it yet says so too.
    return said
      .filter(({ status }) => status?.role === 'leader')
      .map(({ name, status }) => ({ name, term: status?.term ?? 0 }))
      .sort((one, other) => other.term - one.term)[0];
  };
  const ordersFrom = async (from: number): Promise<ListedOrders | undefined> => {
    // One that is cut off from the others lacks what is new.
    const leader = (await whoLeads())?.name;
    const isLeader = ({ spec }: ServicePeer): boolean => spec.name === leader;
    for (const peer of running().sort((one, other) => Number(isLeader(other)) - Number(isLeader(one)))) {
      const orders = await listOrders(peer, from - 1).catch(ignoreSilence);
      if (orders !== undefined) return { replica: peer.spec.name, orders };
    }
    return undefined;
  };
  return {
    whoLeads,
    runningCheck: () => new RunningCheck(ordersFrom),
    async checkAll(acknowledged) {
      try {
        return wholeCheck(await verify(acknowledged), acknowledged.length);
      } catch (error) {
        const why = `The orders could not be checked: ${messageOf(error)}`;
        return { kind: 'whole', checked: 0, lost: 0, doubled: 0, remarks: [why], ok: false };
      }
    },
  };
}

/** A replica that dies or hangs is no failure here: another one is asked, or the next look. */
function ignoreSilence(error: unknown): undefined {
  if (error instanceof Error) return undefined;
  throw error;
}
