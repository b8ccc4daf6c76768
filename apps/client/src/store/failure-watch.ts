import type { ShopperApi } from '@toystore/contracts';
import type { FailedRequest } from '@toystore/report';
import { FailureLog } from './failure-log.js';
import type { RecordingTransport } from './recording-transport.js';

/** Running totals of the quantity of one toy that all simulated shoppers have ordered. */
interface Demand {
  /** The total quantity of this toy in orders that were sent and not rejected. */
  mayBeSold: number;
  /** The total quantity of this toy in orders that the store confirmed as placed. */
  sold: number;
}

/**
 * Records the failed requests of all simulated shoppers. An out-of-stock rejection counts as a failure only if there
 * was enough stock, so selling out causes no failures.
 */
export class FailureWatch {
  private readonly failures: FailureLog;
  /**
   * Reported instead of `failures` if no order was placed at all. It also contains the rejected orders that `failures`
   * omits because concurrent orders might have used up the stock.
   */
  private readonly failuresWithoutSales = new FailureLog();
  private readonly demands = new Map<string, Demand>();

  constructor(onFirst?: (failure: FailedRequest) => void) {
    this.failures = new FailureLog(onFirst);
  }

  list(): readonly FailedRequest[] {
    const hasSales = [...this.demands.values()].some(({ sold }) => sold > 0);
    return (hasSales ? this.failures : this.failuresWithoutSales).list();
  }

  /** Wraps one simulated shopper's client to record its failures. The client must send one request at a time. */
  watch(store: ShopperApi, transport: RecordingTransport): ShopperApi {
    let lastRead: { readonly name: string; readonly stock: number; readonly soldBefore: number } | undefined;
    const record = (route: string, logs: readonly FailureLog[], error?: unknown): void => {
      const failure = transport.lastFailure(error);
      if (failure !== undefined) for (const log of logs) log.add(route, failure);
    };
    const both = [this.failures, this.failuresWithoutSales];
    const call = async <T extends { readonly kind: string }>(route: string, pending: Promise<T>): Promise<T> => {
      const result = await pending.catch((error: unknown) => {
        record(route, both, error);
        throw error;
      });
      if (!expectedResults.has(result.kind)) record(route, both);
      return result;
    };
    return {
      products: (options) => call('products', store.products(options)),
      order: (number, options) => call('order', store.order(number, options)),
      product: async (name, options) => {
        const soldBefore = this.demandFor(name).sold;
        const result = await call('product', store.product(name, options));
        if (result.kind === 'product') lastRead = { name, stock: result.product.quantity, soldBefore };
        return result;
      },
      placeOrder: async (order) => {
        const demand = this.demandFor(order.name);
        demand.mayBeSold += order.quantity;
        const result = await call('placeOrder', store.placeOrder(order));
        if (result.kind === 'placed') demand.sold += order.quantity;
        if (result.kind !== 'insufficient_stock') return result;
        demand.mayBeSold -= order.quantity;
        if (lastRead?.name === order.name && lastRead.stock >= order.quantity) {
          const leftAtLeast = lastRead.stock - (demand.mayBeSold - lastRead.soldBefore);
          record('placeOrder', leftAtLeast >= order.quantity ? both : [this.failuresWithoutSales]);
        }
        return result;
      },
    };
  }

  private demandFor(toy: string): Demand {
    const demand = this.demands.get(toy) ?? { mayBeSold: 0, sold: 0 };
    this.demands.set(toy, demand);
    return demand;
  }
}

const expectedResults: ReadonlySet<string> = new Set(['products', 'product', 'order', 'placed', 'insufficient_stock']);
