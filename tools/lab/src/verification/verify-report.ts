import type { CatalogAudit, OrderAudit } from '@toystore/contracts';
import { acknowledgedViolations, duplicateViolations, type AcknowledgedOrder } from './acknowledged-orders.js';
import { copyViolations } from './catalog-copies.js';
import { numberViolations } from './dense-numbers.js';
import { salesViolations } from './orders-are-sales.js';
import { agreementViolations } from './replicas-agree.js';
import { checkProduct, stockViolations, type ProductVerdict } from './stock-conservation.js';
import type { ReplicaSnapshot, StoreSnapshot, UncheckedReplica } from './store-snapshot.js';
import type { Violation } from './violation.js';

/** The result of the `lab verify` command. */
export interface VerifyReport {
  readonly ok: boolean;
  /** The number of placed orders on the replica that has applied the most. */
  readonly orders: number;
  readonly replicas: readonly { readonly name: string; readonly appliedIndex: number; readonly hash: string }[];
  /**
   * The replicas that were not checked because they are dead or paused. Each is a violation unless `allowUnchecked` is
   * set.
   */
  readonly unchecked?: readonly UncheckedReplica[];
  readonly products: readonly ProductVerdict[];
  readonly violations: readonly Violation[];
}

/**
 * Checks the toy store's invariants. The logged orders are compared with the catalog's sales only if no orders are in
 * flight. A replica that cannot be queried counts as a violation, unless `allowUnchecked` is set.
 */
export function judgeStore(
  snapshot: StoreSnapshot,
  acknowledged: readonly AcknowledgedOrder[] = [],
  { allowUnchecked = false }: { readonly allowUnchecked?: boolean } = {},
): VerifyReport {
  const unchecked = snapshot.unchecked ?? [];
  const missing = [...lostFilesViolations(snapshot), ...(allowUnchecked ? [] : uncheckedViolations(unchecked))];
  switch (snapshot.kind) {
    case 'at-rest': {
      const { catalog, copies = [], replicas } = snapshot;
      const products = catalog.products.map(checkProduct);
      const mayLag = replicas.length <= unchecked.length;
      return report(
        products,
        replicas.map(({ audit }) => audit),
        unchecked,
        [
          ...missing,
          ...stockViolations(products),
          ...agreementViolations(replicas),
          ...copyViolations(copies),
          ...replicas.flatMap((replica) => [
            ...numberViolations(replica),
            ...orderViolations(replica, { catalog, acknowledged, mayLag }),
          ]),
          ...duplicateViolations(acknowledged),
        ],
      );
    }
    case 'at-work': {
      const products = snapshot.catalog?.products.map(checkProduct) ?? [];
      const busyViolations = snapshot.reasons.map((detail): Violation => ({
        invariant: 'at-rest',
        subject: 'store',
        detail,
      }));
      return report(products, snapshot.audits, unchecked, [
        ...missing,
        ...busyViolations,
        ...stockViolations(products),
        ...duplicateViolations(acknowledged),
      ]);
    }
  }
}

/**
 * Compares a replica's orders with the sales and the acknowledged orders. Without a majority, the newest orders may be
 * only on the replicas that are down, so a replica that lacks them proves no loss.
 */
function orderViolations(
  replica: ReplicaSnapshot,
  {
    catalog,
    acknowledged,
    mayLag,
  }: { readonly catalog: CatalogAudit; readonly acknowledged: readonly AcknowledgedOrder[]; readonly mayLag: boolean },
): readonly Violation[] {
  const { replica: name, orders } = replica.audit;
  if (!mayLag || orders >= catalog.soldDebits)
    return [...salesViolations(catalog, replica), ...acknowledgedViolations(acknowledged, replica)];
  const detail = `${name} has ${orders} of ${catalog.soldDebits} orders, and the others may be on the replicas that are down`;
  const applied = acknowledged.filter(({ number }) => number < orders);
  return [{ invariant: 'at-rest', subject: 'store', detail }, ...acknowledgedViolations(applied, replica)];
}

function lostFilesViolations({ lostFiles = [] }: StoreSnapshot): readonly Violation[] {
  return lostFiles.map((name) => ({
    invariant: 'data-on-disk',
    subject: name,
    detail: 'Its log files were deleted, moved or replaced. Do not stop it yet: the status command says what to do.',
  }));
}

function uncheckedViolations(unchecked: readonly UncheckedReplica[]): readonly Violation[] {
  return unchecked.map(({ name, state }) => ({
    invariant: 'all-checked',
    subject: name,
    detail: `It is ${state}, so its data was not checked.`,
  }));
}

function report(
  products: readonly ProductVerdict[],
  audits: readonly OrderAudit[],
  unchecked: readonly UncheckedReplica[],
  violations: readonly Violation[],
): VerifyReport {
  return {
    ok: violations.length === 0,
    orders: audits.reduce((most, { orders }) => Math.max(most, orders), 0),
    replicas: audits.map(({ replica, appliedIndex, hash }) => ({ name: replica, appliedIndex, hash })),
    ...(unchecked.length > 0 && { unchecked }),
    products,
    violations,
  };
}
