import type { StateMachine } from '@quorumkit/leader';
import { OfflineGroup } from '@quorumkit/leader/internal';
import type { ShopSettings } from '@toystore/contracts';
import { type StockCommand, StockStateMachine } from '@toystore/domain/catalog';
import { type OrderCommand, OrderStateMachine, type PlacedOrder } from '@toystore/domain/order';
import { reconcile, type Reconciliation } from '@toystore/domain/recovery';
import { LabError, messageOf } from '../lab-error.js';
import { salesViolations } from '../verification/orders-are-sales.js';
import { checkProduct, stockViolations } from '../verification/stock-conservation.js';
import { exportError } from './export-error.js';
import type { StoreFile } from './store-file.js';

/** Loads a group's state into a new state machine. */
type GroupSource = <C>(machine: StateMachine<C>) => OfflineGroup<C>;

export interface ReconciledStore extends StoreFile {
  /** The number of toys for sale. */
  readonly products: number;
  /** The settings that the catalog has stored. */
  readonly settings: ShopSettings;
  readonly reconciliation: Reconciliation;
  /** Whether each of the two states had sales that the other lacked. */
  readonly hasDiverged: boolean;
}

/** The state of a whole store in this process's memory. */
export class StoreState {
  private readonly orders = new OrderStateMachine();
  private readonly stock = new StockStateMachine();
  private readonly orderGroup: OfflineGroup<OrderCommand>;
  private readonly catalogGroup: OfflineGroup<StockCommand>;

  constructor(orders: GroupSource, catalog: GroupSource) {
    this.orderGroup = orders(this.orders);
    this.catalogGroup = catalog(this.stock);
  }

  static ofExports({ orders, catalog }: StoreFile['states']): StoreState {
    return new StoreState(
      (machine) => OfflineGroup.ofExport(orders, machine),
      (machine) => OfflineGroup.ofExport(catalog, machine),
    );
  }

  /** Reconciles the state that `load` returns. Any failure is reported as that of an export. */
  static reconciled(load: () => StoreState): ReconciledStore {
    try {
      return load().reconcile();
    } catch (cause) {
      throw exportError(messageOf(cause), cause);
    }
  }

  /** Throws unless the states of the export `file` load and satisfy the store's invariants. */
  static verified(file: string, { states, orders, hash }: StoreFile): StoreState {
    try {
      const state = StoreState.ofExports(states);
      const isAsExported = state.figures.orders === orders && state.figures.hash === hash;
      const violation = isAsExported
        ? state.firstViolation()
        : 'Its orders differ from those that its first line describes.';
      if (violation !== undefined) throw new Error(violation);
      return state;
    } catch (cause) {
      throw new LabError('invalid-command', `${file} cannot be imported: ${messageOf(cause)} Nothing was changed.`, {
        cause,
      });
    }
  }

  get placedOrders(): readonly PlacedOrder[] {
    return this.orders.ledger.ordersFrom(0, this.orders.ledger.orderCount);
  }

  get figures(): Pick<ReconciledStore, 'orders' | 'hash' | 'products'> {
    const { orderCount, hash } = this.orders.ledger;
    return { orders: orderCount, hash, products: this.stock.ledger.list().length };
  }

  get settings(): ShopSettings {
    return this.stock.ledger.settings;
  }

  /** Stores those of `settings` that the catalog lacks, and returns its new state, or undefined if it lacks none. */
  catalogWith(settings: ShopSettings): Uint8Array | undefined {
    if (Object.keys(settings).every((name) => name in this.settings)) return undefined;
    this.catalogGroup.apply({ kind: 'version', settings: { ...settings, ...this.settings } });
    return this.catalogGroup.export();
  }

  /**
   * Makes the two states consistent, which may have been read at different sales, and returns them for an export.
   *
   * @throws Error if they are empty, or still violate an invariant.
   */
  private reconcile(): ReconciledStore {
    const { orderGroup, catalogGroup } = this;
    const [orders, stock] = [this.orders.ledger, this.stock.ledger];
    if (!stock.isLoaded && orders.orderCount === 0) throw new Error('It has no orders and no toys.');
    const hasDiverged = this.hasDiverged();
    const reconciliation = reconcile(
      { ledger: orders, apply: (command, needs) => orderGroup.apply(command, needs) },
      { ledger: stock, apply: (command, needs) => catalogGroup.apply(command, needs) },
    );
    const violation = this.firstViolation();
    if (violation !== undefined) throw new Error(violation);
    // The catalog rejects an order leader whose term is below the highest that it has seen.
    const states = { orders: orderGroup.export(stock.term), catalog: catalogGroup.export() };
    return { ...this.figures, states, settings: this.settings, reconciliation, hasDiverged };
  }

  /** In one history, the state with more sales has sold at least as many units of each toy. */
  private hasDiverged(): boolean {
    const [orders, stock] = [this.orders.ledger, this.stock.ledger];
    const lead = orders.orderCount - stock.soldDebits;
    if (lead === 0) return orders.soldDigest !== stock.soldDigest;
    const surplus = new Map(orders.soldByProduct().map(({ name, quantity }) => [name, quantity]));
    for (const { name, sold } of [...stock.list(), ...stock.listRemoved()])
      surplus.set(name, (surplus.get(name) ?? 0) - sold);
    return surplus.values().some((units) => units * lead < 0);
  }

  /** Runs the checks of `verify` that need no running store. Returns the first violation, or undefined if all hold. */
  private firstViolation(): string | undefined {
    const [orders, stock] = [this.orders.ledger, this.stock.ledger];
    if (orders.recomputeHash() !== orders.hash) return 'The orders do not match their hash.';
    const products = [...stock.list(), ...stock.listRemoved().map((product) => ({ ...product, removed: true }))];
    const soldByProduct = [...orders.soldByProduct()];
    const audit = { replica: 'orders', orders: orders.orderCount, soldDigest: orders.soldDigest, soldByProduct };
    const [violation] = [
      ...stockViolations(products.map(checkProduct)),
      ...salesViolations(
        { products, soldDebits: stock.soldDebits, soldDigest: stock.soldDigest },
        { audit, orders: soldByProduct },
      ),
    ];
    return violation && `${violation.subject}: ${violation.detail}`;
  }
}
