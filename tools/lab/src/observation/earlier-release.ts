import { headerNames, logVersionMax, logVersionWithCosts, ordersAfterPath, type OrdersPage } from '@toystore/contracts';
import type { ServicePeer } from './service-peers.js';
import type { StatusReport } from './status-report.js';

const deadlineMs = 2_000;

/** `unknown`: the process did not respond. */
type Evidence = 'earlier' | 'none' | 'unknown';

/**
 * Determines whether a release before 0.2.0 runs in the store or has stored its orders. The logs do not name the release
 * that wrote them, but a new store records the cost of its first order, and earlier releases neither record nor keep
 * costs. The result is empty if there is no such evidence and no order replica responded. Never rejects.
 */
export async function findEarlierRelease(
  { services }: StatusReport,
  peer: (name: string) => ServicePeer,
): Promise<Pick<StatusReport, 'hasEarlierRelease'>> {
  const responding = services.filter(({ term }) => term !== null);
  const [ofProcesses, ofOrders] = await Promise.all([
    Promise.all(responding.map(({ name }) => checkProcess(peer(name)))),
    Promise.all(responding.filter(({ kind }) => kind === 'order').map(({ name }) => checkFirstOrder(peer(name)))),
  ]);
  if ([...ofProcesses, ...ofOrders].includes('earlier')) return { hasEarlierRelease: true };
  return ofOrders.includes('none') ? { hasEarlierRelease: false } : {};
}

function checkProcess(peer: ServicePeer): Promise<Evidence> {
  return check<{ readonly role: string; readonly commands?: number }>(
    peer,
    '/leader/status',
    // A process reports version 0 until it has opened its log.
    ({ role, commands = 0 }) => role !== 'stopped' && commands < logVersionWithCosts,
  );
}

function checkFirstOrder(peer: ServicePeer): Promise<Evidence> {
  return check<OrdersPage>(peer, `${ordersAfterPath(-1)}&limit=1`, ({ orders }) =>
    orders.some(({ cost }) => cost === undefined),
  );
}

async function check<Body>(
  { transport }: ServicePeer,
  path: string,
  isEarlier: (body: Body) => boolean,
): Promise<Evidence> {
  try {
    const headers = { [headerNames.logVersion]: String(logVersionMax) };
    const { status, body } = await transport.request({ method: 'GET', path, headers, deadlineMs });
    if (status !== 200) return 'unknown';
    return isEarlier(JSON.parse(body.toString('utf8')) as Body) ? 'earlier' : 'none';
  } catch {
    // An unresponsive process is not an error of the command.
    return 'unknown';
  }
}
