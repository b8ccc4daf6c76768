import type { CatalogAudit, OrderAudit, OrderView } from '@toystore/contracts';
import type { CatalogCopy } from './catalog-copies.js';

export interface ReplicaSnapshot {
  readonly audit: OrderAudit;
  readonly orders: readonly OrderView[];
}

/** An order replica, or one of several catalogs, that cannot be queried because it is dead or paused. */
export interface UncheckedReplica {
  readonly name: string;
  readonly state: 'dead' | 'paused';
}

/** The state of the catalog and of every running replica, which did not change while it was read. */
export interface RestingStore {
  readonly kind: 'at-rest';
  readonly catalog: CatalogAudit;
  /** The stock figures of every running catalog, if the store has several. */
  readonly copies?: readonly CatalogCopy[];
  readonly replicas: readonly ReplicaSnapshot[];
  readonly unchecked?: readonly UncheckedReplica[];
}

/**
 * A snapshot of the shop, taken while it was busy or a process did not respond. The states of its processes cannot be
 * compared with each other, only checked individually.
 */
export interface WorkingStore {
  readonly kind: 'at-work';
  readonly reasons: readonly string[];
  readonly catalog: CatalogAudit | undefined;
  readonly audits: readonly OrderAudit[];
  readonly unchecked?: readonly UncheckedReplica[];
}

export type StoreSnapshot = (RestingStore | WorkingStore) & {
  /** The names of the processes that have lost the files of their logs. */
  readonly lostFiles?: readonly string[];
};
