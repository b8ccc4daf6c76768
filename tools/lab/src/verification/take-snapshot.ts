import type { CatalogAudit, OrderAudit, OrderView } from '@toystore/contracts';
import { messageOf } from '../lab-error.js';
import type { ServicePeer } from '../observation/service-peers.js';
import { isUnchanged, whyNotAtRest, whyUnrecorded } from './idle-check.js';
import { type CatalogCopy, leadingCopy, whyCopiesDiffer } from './catalog-copies.js';
import type { StoreSnapshot, UncheckedReplica } from './store-snapshot.js';

const deadlineMs = 5_000;

/** The running processes that hold the store's state. */
export interface StoreMembers {
  readonly catalog: ServicePeer | undefined;
  /** The running catalogs, if the store has several. `catalog` is then not queried. */
  readonly catalogs?: readonly ServicePeer[];
  readonly replicas: readonly ServicePeer[];
  /** The replicas that do not run. */
  readonly unchecked?: readonly UncheckedReplica[];
}

/**
 * Reads the state of every process, and reports whether the store was idle throughout. An unresponsive process does not
 * cause a rejection.
 */
export async function takeSnapshot(members: StoreMembers): Promise<StoreSnapshot> {
  const reasons: string[] = [];
  const ask = async <T>(name: string, question: () => Promise<T>): Promise<readonly T[]> => {
    try {
      return [await question()];
    } catch (error) {
      reasons.push(`${name} does not respond: ${messageOf(error)}`);
      return [];
    }
  };
  const askReplicas = async <T>(question: (peer: ServicePeer) => Promise<T>): Promise<readonly T[]> =>
    (await Promise.all(members.replicas.map((peer) => ask(peer.spec.name, () => question(peer))))).flat();

  const audits = await askReplicas(auditReplica);
  const { catalog: catalogPeer, catalogs, unchecked = [] } = members;
  reasons.push(...whyNotAtRest(audits), ...whyUnrecorded(audits, { notRunning: unchecked.length }));
  const askCopies = async (peers: readonly ServicePeer[]): Promise<readonly CatalogCopy[]> =>
    (
      await Promise.all(
        peers.map((peer) => ask(peer.spec.name, async () => ({ name: peer.spec.name, audit: await auditCopy(peer) }))),
      )
    ).flat();
  const askSole = async (): Promise<CatalogAudit | undefined> => {
    if (catalogPeer !== undefined) return (await ask('the catalog', () => auditCatalog(catalogPeer)))[0];
    reasons.push('the catalog is not running');
    return undefined;
  };
  const copies = catalogs && (await askCopies(catalogs));
  if (copies !== undefined) reasons.push(...whyCopiesDiffer(copies));
  const catalog = copies === undefined ? await askSole() : leadingCopy(copies)?.audit;
  if (reasons.length > 0 || catalog === undefined) return { kind: 'at-work', reasons, catalog, audits, unchecked };

  const replicas = await askReplicas(async (peer) => ({
    audit: await auditReplica(peer),
    orders: await listOrders(peer),
  }));
  const after = await askReplicas(auditReplica);
  if (reasons.length === 0 && !isUnchanged(audits, after))
    reasons.push('orders were placed while they were being read');
  return reasons.length === 0
    ? { kind: 'at-rest', catalog, ...(copies && { copies }), replicas, unchecked }
    : { kind: 'at-work', reasons, catalog, audits: after, unchecked };
}

async function auditReplica({ orders }: ServicePeer): Promise<OrderAudit> {
  const answer = await orders.audit({ deadlineMs });
  if (answer.kind === 'audit') return answer.audit;
  throw new Error(answer.detail);
}

async function auditCatalog({ catalog }: ServicePeer): Promise<CatalogAudit> {
  const answer = await catalog.audit({ deadlineMs });
  if (answer.kind === 'audit') return answer.audit;
  throw new Error(answer.detail);
}

async function auditCopy({ catalog }: ServicePeer): Promise<CatalogAudit> {
  const answer = await catalog.auditCopy({ deadlineMs });
  if (answer.kind === 'audit') return answer.audit;
  throw new Error(answer.detail);
}

/** The orders of one replica, page by page: all, or those with a number greater than `after`. */
export async function listOrders({ orders }: ServicePeer, after = -1): Promise<readonly OrderView[]> {
  const all: OrderView[] = [];
  for (;;) {
    const answer = await orders.ordersAfter(all.at(-1)?.number ?? after, { deadlineMs });
    if (answer.kind !== 'page')
      throw new Error(answer.kind === 'unavailable' ? answer.detail : 'it lists orders only while it is the leader');
    for (const order of answer.page.orders) all.push(order);
    if (!answer.page.more || answer.page.orders.length === 0) return all;
  }
}
