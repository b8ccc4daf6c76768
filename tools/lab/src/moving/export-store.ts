import { type CatalogAudit, catalogRoutes, type OrderAudit, orderRoutes } from '@toystore/contracts';
import type { Reconciliation } from '@toystore/domain/recovery';
import { asFileError } from '../file-error.js';
import { LabError, messageOf } from '../lab-error.js';
import { blockingMembers } from '../observation/lost-files.js';
import type { ServicePeer } from '../observation/service-peers.js';
import { isOfOtherStore, type ServiceStatus } from '../observation/status-report.js';
import { salesViolations } from '../verification/orders-are-sales.js';
import { checkProduct, stockViolations } from '../verification/stock-conservation.js';
import { type MovedGroup, readStoreFile, type StoreFile, type StoreFileHead, writeStoreFile } from './store-file.js';
import type { ReconciledStore, StoreState } from './store-state.js';

/** The leading order replica and the leading catalog, from which the complete state of a running store is read. */
export interface ExportedStore {
  readonly orders: ServicePeer;
  readonly catalog: ServicePeer;
  /** The ISO 4217 code of the prices, if it is known. */
  readonly currency?: string | undefined;
}

/** A running store, which may have no leaders. */
export interface RunningStore {
  readonly services: () => Promise<readonly ServiceStatus[]>;
  readonly peer: (name: string) => ServicePeer;
  readonly leader: (kind: 'order' | 'catalog') => Promise<ServicePeer>;
  readonly currency: string | undefined;
}

/** The fields of `Reconciliation` are present if the store could not write, or was stopped. */
export interface ExportReport extends Partial<Reconciliation> {
  readonly file: string;
  readonly orders: number;
  readonly products: number;
  /** The members that did not respond while the store could not write. They may have later orders. */
  readonly unread?: readonly string[];
}

/** A consistent snapshot of the store's complete state. */
interface PausedState {
  readonly orders: OrderAudit;
  readonly catalog: CatalogAudit;
  readonly states: StoreFile['states'];
}

const deadlineMs = 600_000;
/**
 * The deadline for a request that pauses or resumes orders. It exceeds the replica's own time limit for pausing them.
 */
const holdDeadlineMs = 10_000;

/**
 * Like {@link exportStore}, but also exports a store that cannot write, because its files are gone or its disks are
 * full. Such a store places no orders, so its state is read without a pause from the members that have applied the most.
 */
export async function exportRunningStore(store: RunningStore, file: string): Promise<ExportReport> {
  const { currency } = store;
  let services = await store.services();
  if (blockingMembers(services).length === 0) {
    try {
      const [orders, catalog] = [await store.leader('order'), await store.leader('catalog')];
      return await exportStore({ orders, catalog, currency }, file);
    } catch (error) {
      // The members may have noticed only now that they cannot write.
      services = await store.services();
      if (blockingMembers(services).length === 0) throw error;
    }
  }
  const members = {
    orders: store.peer(mostRecent(services, 'order')),
    catalog: store.peer(mostRecent(services, 'catalog')),
  };
  const states = await readStates(members);
  // Imported lazily, because the business rules take half a second to load.
  const { StoreState } = await import('./store-state.js');
  const report = await exportReconciled(() => StoreState.ofExports(states), { file, currency });
  const unread = services.flatMap(({ name, kind, term }) => (kind !== 'frontend' && term === null ? name : []));
  return { ...report, ...(unread.length > 0 && { unread }) };
}

/** Reconciles the states that `load` returns, and writes them to a file. */
export async function exportReconciled(
  load: () => StoreState,
  { file, currency }: { readonly file: string; readonly currency?: string | undefined },
): Promise<ExportReport & Reconciliation> {
  let store: ReconciledStore;
  try {
    store = load().reconcile();
  } catch (cause) {
    throw exportError(messageOf(cause), cause);
  }
  await save(file, store, currency);
  return { file, orders: store.orders, products: store.products, ...store.reconciliation };
}

function mostRecent(services: readonly ServiceStatus[], kind: 'order' | 'catalog'): string {
  const [member] = services
    .filter((service) => service.kind === kind && service.appliedIndex !== null && !isOfOtherStore(service, services))
    .sort((a, b) => (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0) || (b.term ?? 0) - (a.term ?? 0));
  if (member === undefined) throw exportError(`no ${kind === 'order' ? 'order replica' : 'catalog'} responds.`);
  return member.name;
}

/**
 * Writes the complete state of a running store to a file. Orders are paused for a few tenths of a second while the
 * state is read, and later orders are not included. The state is checked before it is written, and the file is read
 * back afterwards.
 */
export async function exportStore(store: ExportedStore, file: string): Promise<ExportReport> {
  const { orders, catalog, states } = await readStoreState(store);
  const [broken] = [
    ...stockViolations(catalog.products.map(checkProduct)),
    ...salesViolations(catalog, { audit: orders, orders: orders.soldByProduct }),
  ];
  if (broken !== undefined)
    throw exportError(`${broken.subject}: ${broken.detail} To list all violations: npm run lab -- verify.`);
  await save(file, { orders: orders.orders, hash: orders.hash, states }, store.currency);
  return { file, orders: orders.orders, products: catalog.products.filter(({ removed }) => !removed).length };
}

/** Writes an export file, and reads it back. */
async function save(file: string, { orders, hash, states }: StoreFile, currency: string | undefined): Promise<void> {
  const head: StoreFileHead = {
    format: 'toystore-export',
    version: 1,
    exportedAt: new Date().toISOString(),
    orders,
    hash,
    ...(currency && { currency }),
  };
  try {
    await writeStoreFile(file, head, Object.entries(states) as [MovedGroup, Uint8Array][]);
    await readStoreFile(file);
  } catch (error) {
    throw error instanceof LabError ? error : exportError(`${messageOf(asFileError(error))}.`, error);
  }
}

async function readStoreState(store: ExportedStore): Promise<PausedState> {
  const hold = (method: 'POST' | 'DELETE'): Promise<Uint8Array> =>
    request(store.orders, { method, path: orderRoutes.hold, deadlineMs: holdDeadlineMs });
  await hold('POST');
  let storeState: PausedState;
  try {
    const [orders, catalog] = await Promise.all([
      store.orders.orders.audit({ deadlineMs }),
      store.catalog.catalog.audit({ deadlineMs }),
    ]);
    if (orders.kind !== 'audit') throw exportError(orders.detail);
    if (catalog.kind !== 'audit') throw exportError(catalog.detail);
    storeState = { orders: orders.audit, catalog: catalog.audit, states: await readStates(store) };
  } catch (error) {
    await hold('DELETE').catch(() => undefined);
    throw error;
  }
  await hold('DELETE');
  return storeState;
}

/** The orders are read first, so that the catalog's state contains the sale of each of them. */
async function readStates({ orders, catalog }: ExportedStore): Promise<StoreFile['states']> {
  return {
    orders: await request(orders, { method: 'GET', path: orderRoutes.auditState, deadlineMs }),
    catalog: await request(catalog, { method: 'GET', path: catalogRoutes.auditState, deadlineMs }),
  };
}

async function request(
  { internal, spec }: ServicePeer,
  call: { readonly method: 'GET' | 'POST' | 'DELETE'; readonly path: string; readonly deadlineMs: number },
): Promise<Uint8Array> {
  const { status, body } = await internal.request(call);
  if (status < 300) return body;
  throw exportError(`${spec.name} responded with ${status}: ${body.toString('utf8', 0, 500)}`);
}

export function exportError(why: string, cause?: unknown): LabError {
  return new LabError('not-exported', `The store was not exported, and no file was written: ${why}`, { cause });
}
