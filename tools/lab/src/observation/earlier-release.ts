import { headerNames, logVersionMax, ordersAfterPath, type OrdersPage } from '@toystore/contracts';
import type { ServicePeer } from './service-peers.js';
import type { StatusReport } from './status-report.js';

const deadlineMs = 2_000;

/**
 * Determines whether a release before 0.2.0 has stored orders in the store. The logs do not name the release that wrote
 * them, but a new store records the cost of its first order, and earlier releases neither record nor keep costs. The
 * result is empty if no order replica responded. Never rejects.
 */
export async function findEarlierRelease(
  { services }: StatusReport,
  peer: (name: string) => ServicePeer,
): Promise<Pick<StatusReport, 'hasEarlierRelease'>> {
  const replicas = services.filter(({ kind, term }) => kind === 'order' && term !== null);
  const results = await Promise.all(replicas.map(({ name }) => lacksFirstCost(peer(name))));
  return results.some((result) => result !== undefined) ? { hasEarlierRelease: results.includes(true) } : {};
}

async function lacksFirstCost({ transport }: ServicePeer): Promise<boolean | undefined> {
  try {
    const path = `${ordersAfterPath(-1)}&limit=1`;
    const headers = { [headerNames.logVersion]: String(logVersionMax) };
    const { status, body } = await transport.request({ method: 'GET', path, headers, deadlineMs });
    if (status !== 200) return undefined;
    return (JSON.parse(body.toString('utf8')) as OrdersPage).orders.some(({ cost }) => cost === undefined);
  } catch {
    // An unresponsive order replica must not fail the `lab` command, so report the result as unknown.
    return undefined;
  }
}
