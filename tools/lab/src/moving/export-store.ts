import type { Reconciliation } from '@toystore/domain/recovery';
import { blockingMembers } from '../observation/lost-files.js';
import type { ServicePeer } from '../observation/service-peers.js';
import { isOfOtherStore, type ServiceStatus } from '../observation/status-report.js';
import { salesViolations } from '../verification/orders-are-sales.js';
import { checkProduct, stockViolations } from '../verification/stock-conservation.js';
import { captureStore, readSettings, readStates, type SourceMembers } from './capture-store.js';
import { exportError } from './export-error.js';
import type { ExportedSettings } from './exported-settings.js';
import { type SavedExport, saveExport } from './save-export.js';

/** A running store, which may have no leaders. */
export interface RunningStore {
  readonly services: () => Promise<readonly ServiceStatus[]>;
  readonly peer: (name: string) => ServicePeer;
  readonly leader: (kind: 'order' | 'catalog') => Promise<ServicePeer>;
  readonly currency: string | undefined;
}

/** The fields of `Reconciliation` are present if the store could not write, or was stopped. */
export interface ExportReport extends SavedExport, Partial<Reconciliation> {
  /** The members that did not respond while the store could not write. They may have later orders. */
  readonly unread?: readonly string[];
}

/**
 * Like {@link exportStore}, but also exports a store that cannot write, because its files are gone or its disks are
 * full. Such a store places no orders, so its state is read without a pause from the members that have applied the most.
 */
export async function exportRunningStore(store: RunningStore, file: string): Promise<ExportReport> {
  const { currency } = store;
  const settingsOf = async (catalog: ServicePeer): Promise<ExportedSettings> => ({
    ...(await readSettings(catalog)),
    ...(currency && { currency }),
  });
  let services = await store.services();
  if (blockingMembers(services).length === 0) {
    try {
      const [orders, catalog] = [await store.leader('order'), await store.leader('catalog')];
      return await exportStore({ orders, catalog }, file, await settingsOf(catalog));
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
  const reconciled = StoreState.reconciled(() => StoreState.ofExports(states));
  const saved = await saveExport(reconciled, {
    file,
    settings: { ...(await settingsOf(members.catalog)), ...reconciled.settings },
  });
  const unread = services.flatMap(({ name, kind, term }) => (kind !== 'frontend' && term === null ? name : []));
  return { ...saved, ...reconciled.reconciliation, ...(unread.length > 0 && { unread }) };
}

function mostRecent(services: readonly ServiceStatus[], kind: 'order' | 'catalog'): string {
  const [member] = services
    .filter((service) => service.kind === kind && service.appliedIndex !== null && !isOfOtherStore(service, services))
    .sort((a, b) => (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0) || (b.term ?? 0) - (a.term ?? 0));
  if (member === undefined) throw exportError(`no ${kind === 'order' ? 'order replica' : 'catalog'} responds.`);
  return member.name;
}

/** Captures the complete state of a running store, checks it and writes it. Later orders are not included. */
async function exportStore(leaders: SourceMembers, file: string, settings: ExportedSettings): Promise<ExportReport> {
  const capture = await captureStore(leaders);
  const [orders, catalog] = [capture.orders.audit, capture.catalog.audit];
  const [broken] = [
    ...stockViolations(catalog.products.map(checkProduct)),
    ...salesViolations(catalog, { audit: orders, orders: orders.soldByProduct }),
  ];
  if (broken !== undefined)
    throw exportError(`${broken.subject}: ${broken.detail} To list all violations: npm run lab -- verify.`);
  const states = { orders: capture.orders.state, catalog: capture.catalog.state };
  const products = catalog.products.filter(({ removed }) => !removed).length;
  return saveExport({ orders: orders.orders, hash: orders.hash, products, states }, { file, settings });
}
