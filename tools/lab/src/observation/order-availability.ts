import { messageOf } from '../lab-error.js';
import type { ServiceKind } from '../topology/store-topology.js';
import { describeChecks, queryFailedChecks } from './failed-checks.js';
import { blockingMembers } from './lost-files.js';
import type { ServicePeer } from './service-peers.js';
import { isUnknown, type StatusReport } from './status-report.js';

/** This deadline exceeds the one second that a replica allows for its own probe of the catalog. */
const deadlineMs = 2_000;

type Finding = Pick<StatusReport, 'ordersRefused' | 'ordersUnknown'>;

/**
 * Adds to the report the reason why no order can be placed, or why that cannot be determined. An order needs a leading
 * order replica that reaches a leading catalog, and both must pass all of their own readiness checks. A process that
 * the lab cannot query may be one of those leaders, so it is no evidence of an outage. Never rejects.
 */
export async function withOrderAvailability(
  report: StatusReport,
  peer: (name: string) => ServicePeer,
): Promise<StatusReport> {
  const { leader, catalogLeader, services } = report;
  // A member that cannot be queried may complete the majority.
  const blocking = blockingMembers(services, isUnknown).map(({ name }) => name);
  if (blocking.length > 0) return { ...report, ordersRefused: `${blocking.join(', ')} cannot write to disk` };
  const ofOrders = leader === null ? withoutLeader('order', report) : {};
  const ofCatalogs = catalogLeader === null ? withoutLeader('catalog', report) : {};
  const outage = [ofOrders, ofCatalogs].find(({ ordersRefused }) => ordersRefused !== undefined);
  if (outage !== undefined || leader === null) return { ...report, ...(outage ?? ofOrders) };
  const findings = await Promise.all([
    // Prefer the order leader's own report, because it may reach a catalog that this supervisor cannot reach.
    fitnessOf(peer(leader)).then((fitness) => fitness ?? ofCatalogs),
    ...[catalogLeader ?? [], leader].flat().map((name) => checksOf(peer(name))),
  ]);
  const finding =
    findings.find(({ ordersRefused }) => ordersRefused) ?? findings.find(({ ordersUnknown }) => ordersUnknown);
  return { ...report, ...finding };
}

async function checksOf(leader: ServicePeer): Promise<Finding> {
  const checks = await queryFailedChecks(leader);
  if (checks === undefined) return { ordersUnknown: `${leader.spec.name} stopped responding` };
  const problems = describeChecks(checks);
  return problems === null ? {} : { ordersRefused: `${leader.spec.name} cannot sell (${problems})` };
}

function withoutLeader(kind: ServiceKind, { services }: StatusReport): Finding {
  const members = services.filter((service) => service.kind === kind);
  const name = kind === 'order' ? 'order replica' : 'catalog';
  const unknown = members.filter(isUnknown).length;
  if (unknown > 0)
    return {
      ordersUnknown: `no leader was found, but ${unknown} of ${members.length} ${name}${members.length === 1 ? '' : 's'} could not be queried`,
    };
  const emptyCount = members.filter(({ role, lastLogIndex }) => role === 'learner' && lastLogIndex === 0).length;
  if (2 * emptyCount > members.length)
    return {
      ordersRefused: `no ${name} can be elected, because ${emptyCount} of ${members.length} have no data. Keep all data folders, and restore the store (docs/store/backup.md)`,
    };
  const respondingCount = members.filter(({ term }) => term !== null).length;
  return {
    ordersRefused: `no ${name} is the leader, and ${respondingCount} of ${members.length} ${respondingCount === 1 ? 'responds' : 'respond'}`,
  };
}

/** Queries whether the leader can place orders. Resolves to undefined if it responds with an error. */
async function fitnessOf({ spec: { name }, transport }: ServicePeer): Promise<Finding | undefined> {
  try {
    const { status, body } = await transport.request({ method: 'GET', path: '/leader/fitness', deadlineMs });
    if (status !== 200) return undefined;
    const { fit, why } = JSON.parse(body.toString('utf8')) as { readonly fit: boolean; readonly why: string | null };
    return fit ? {} : { ordersRefused: `${name} leads the order replicas but cannot reach the catalog (${why})` };
  } catch (error) {
    return { ordersUnknown: `${name} leads the order replicas but stopped responding (${messageOf(error)})` };
  }
}
