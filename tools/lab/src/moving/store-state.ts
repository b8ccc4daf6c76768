import type { StateMachine } from '@quorumkit/leader';
import { OfflineGroup } from '@quorumkit/leader/internal';
import { type StockCommand, StockStateMachine } from '@toystore/domain/catalog';
import { type OrderCommand, OrderStateMachine } from '@toystore/domain/order';
import { reconcile, type Reconciliation } from '@toystore/domain/recovery';
import { salesViolations } from '../verification/orders-are-sales.js';
import { checkProduct, stockViolations } from '../verification/stock-conservation.js';
import type { StoreFile } from './store-file.js';

/** Loads a group's state into a new state machine. */
type GroupSource = <C>(machine: StateMachine<C>) => OfflineGroup<C>;

export interface ReconciledStore extends StoreFile {
  /** The number of toys for sale. */
  readonly products: number;
  readonly reconciliation: Reconciliation;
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

  get figures(): Omit<ReconciledStore, 'states' | 'reconciliation'> {
    const { orderCount, hash } = this.orders.ledger;
    return { orders: orderCount, hash, products: this.stock.ledger.list().length };
  }

  /**
   * Makes the two states consistent, which may have been read at different sales, and returns them for an export.
   *
   * @throws Error if they are empty, or still violate an invariant.
   */
  reconcile(): ReconciledStore {
    const { orderGroup, catalogGroup } = this;
    const [orders, stock] = [this.orders.ledger, this.stock.ledger];
    if (!stock.isLoaded && orders.orderCount === 0) throw new Error('It has no orders and no toys.');
    const reconciliation = reconcile(
      { ledger: orders, apply: (command, needs) => orderGroup.apply(command, needs) },
      { ledger: stock, apply: (command, needs) => catalogGroup.apply(command, needs) },
    );
    const violation = this.firstViolation();
    if (violation !== undefined) throw new Error(violation);
    // The catalog rejects an order leader whose term is below the highest that it has seen.
    const states = { orders: orderGroup.export(stock.term), catalog: catalogGroup.export() };
    return { ...this.figures, states, reconciliation };
  }

  /** Runs the checks of `verify` that need no running store. Returns the first violation, or undefined if all hold. */
  firstViolation(): string | undefined {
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
