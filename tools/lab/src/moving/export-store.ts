import { catalogRoutes, type OrderAudit, orderRoutes, type CatalogAudit } from '@toystore/contracts';
import { asFileError } from '../file-error.js';
import { LabError, messageOf } from '../lab-error.js';
import type { ServicePeer } from '../observation/service-peers.js';
import { salesViolations } from '../verification/orders-are-sales.js';
import { checkProduct, stockViolations } from '../verification/stock-conservation.js';
import { type MovedGroup, readStoreFile, type StoreFile, type StoreFileHead, writeStoreFile } from './store-file.js';

/** The leading order replica and the leading catalog, from which the complete state of a running store is read. */
export interface ExportedStore {
  readonly orders: ServicePeer;
  readonly catalog: ServicePeer;
  /** The ISO 4217 code of the prices, if it is known. */
  readonly currency?: string | undefined;
}

export interface ExportReport {
  readonly file: string;
  readonly orders: number;
  readonly products: number;
}

const deadlineMs = 600_000;
/**
 * The deadline for a request that pauses or resumes orders. It exceeds the replica's own time limit for pausing them.
 */
const holdDeadlineMs = 10_000;

/** A consistent snapshot of the store's complete state. */
interface StoreState {
  readonly orders: OrderAudit;
  readonly catalog: CatalogAudit;
  readonly states: Readonly<Record<MovedGroup, Uint8Array>>;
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
  await saveExport(file, { orders: orders.orders, hash: orders.hash, states }, store.currency);
  return { file, orders: orders.orders, products: catalog.products.filter(({ removed }) => !removed).length };
}

/** Writes an export file, and reads it back. */
export async function saveExport(
  file: string,
  { orders, hash, states }: StoreFile,
  currency: string | undefined,
): Promise<void> {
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

async function readStoreState({ orders, catalog }: ExportedStore): Promise<StoreState> {
  const hold = (method: 'POST' | 'DELETE'): Promise<Uint8Array> =>
    request(orders, { method, path: orderRoutes.hold, deadlineMs: holdDeadlineMs });
  const state = (peer: ServicePeer, path: string): Promise<Uint8Array> =>
    request(peer, { method: 'GET', path, deadlineMs });
  await hold('POST');
  let storeState: StoreState;
  try {
    const [orderAudit, catalogAudit] = await Promise.all([
      orders.orders.audit({ deadlineMs }),
      catalog.catalog.audit({ deadlineMs }),
    ]);
    if (orderAudit.kind !== 'audit') throw exportError(orderAudit.detail);
    if (catalogAudit.kind !== 'audit') throw exportError(catalogAudit.detail);
    const states = {
      orders: await state(orders, orderRoutes.auditState),
      catalog: await state(catalog, catalogRoutes.auditState),
    };
    storeState = { orders: orderAudit.audit, catalog: catalogAudit.audit, states };
  } catch (error) {
    await hold('DELETE').catch(() => undefined);
    throw error;
  }
  await hold('DELETE');
  return storeState;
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
