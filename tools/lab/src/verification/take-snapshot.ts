import type { CatalogAudit, OrderAudit, OrdersPage } from '@toystore/contracts';
import { messageOf } from '../lab-error.js';
import { lacksFiles } from '../observation/lost-files.js';
import type { ServicePeer } from '../observation/service-peers.js';
import { isUnchanged, whyNotIdle, whyUnrecorded } from './idle-check.js';
import { type CatalogCopy, leadingCopy, whyCopiesDiffer } from './catalog-copies.js';
import { listOrders } from './list-orders.js';
import type { StoreSnapshot, UncheckedReplica } from './store-snapshot.js';

const deadlineMs = 5_000;

/** The running processes that hold the store's state. */
export interface StoreMembers {
  readonly catalog: ServicePeer | undefined;
  /** The running catalog processes, if there are several. They are queried instead of `catalog`. */
  readonly catalogs?: readonly ServicePeer[];
  readonly replicas: readonly ServicePeer[];
  /** The order and catalog replicas that are not running, and therefore cannot be verified. */
  readonly unchecked?: readonly UncheckedReplica[];
}

/**
 * Reads the state of every process, and reports whether the store was idle throughout. An unresponsive process does not
 * cause a rejection.
 */
export async function takeSnapshot(members: StoreMembers): Promise<StoreSnapshot> {
  const snapshot = await readStates(members);
  const { catalog, catalogs = catalog === undefined ? [] : [catalog], replicas } = members;
  const peers = [...catalogs, ...replicas];
  const isLost = await Promise.all(peers.map(lacksFiles));
  const lostFiles = peers.filter((_, offset) => isLost[offset]).map(({ spec }) => spec.name);
  return lostFiles.length === 0 ? snapshot : { ...snapshot, lostFiles };
}

async function readStates(members: StoreMembers): Promise<StoreSnapshot> {
  const reasons: string[] = [];
  const query = async <T>(name: string, request: () => Promise<T>): Promise<readonly T[]> => {
    try {
      return [await request()];
    } catch (error) {
      reasons.push(`${name} does not respond: ${messageOf(error)}`);
      return [];
    }
  };
  const queryReplicas = async <T>(request: (peer: ServicePeer) => Promise<T>): Promise<readonly T[]> =>
    (await Promise.all(members.replicas.map((peer) => query(peer.spec.name, () => request(peer))))).flat();

  const audits = await queryReplicas(auditReplica);
  const { catalog: catalogPeer, catalogs, unchecked = [] } = members;
  reasons.push(...whyNotIdle(audits), ...whyUnrecorded(audits, { notRunning: unchecked.length }));
  const queryCopies = async (peers: readonly ServicePeer[]): Promise<readonly CatalogCopy[]> =>
    (
      await Promise.all(
        peers.map((peer) =>
          query(peer.spec.name, async () => ({ name: peer.spec.name, audit: await auditCopy(peer) })),
        ),
      )
    ).flat();
  const querySoleCatalog = async (): Promise<CatalogAudit | undefined> => {
    if (catalogPeer !== undefined) return (await query('the catalog', () => auditCatalog(catalogPeer)))[0];
    reasons.push('the catalog is not running');
    return undefined;
  };
  const copies = catalogs && (await queryCopies(catalogs));
  if (copies !== undefined) reasons.push(...whyCopiesDiffer(copies));
  const catalog = copies === undefined ? await querySoleCatalog() : leadingCopy(copies)?.audit;
  if (reasons.length > 0 || catalog === undefined) return { kind: 'at-work', reasons, catalog, audits, unchecked };

  const pages = new Map<string, OrdersPage>();
  const replicas = await queryReplicas(async (peer) => ({
    audit: await auditReplica(peer),
    orders: await listOrders(peer, -1, pages),
  }));
  const after = await queryReplicas(auditReplica);
  if (reasons.length === 0 && !isUnchanged(audits, after))
    reasons.push('orders were placed while they were being read');
  return reasons.length === 0
    ? { kind: 'at-rest', catalog, ...(copies && { copies }), replicas, unchecked }
    : { kind: 'at-work', reasons, catalog, audits: after, unchecked };
}

async function auditReplica({ orders }: ServicePeer): Promise<OrderAudit> {
  const response = await orders.audit({ deadlineMs });
  if (response.kind === 'audit') return response.audit;
  throw new Error(response.detail);
}

async function auditCatalog({ catalog }: ServicePeer): Promise<CatalogAudit> {
  const response = await catalog.audit({ deadlineMs });
  if (response.kind === 'audit') return response.audit;
  throw new Error(response.detail);
}

async function auditCopy({ catalog }: ServicePeer): Promise<CatalogAudit> {
  const response = await catalog.auditCopy({ deadlineMs });
  if (response.kind === 'audit') return response.audit;
  throw new Error(response.detail);
}
