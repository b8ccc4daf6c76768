import { priceCentsMax } from '../money/price.js';
import { KeyedOrder } from '../orders/order-content.js';
import { IntegerProperty, ListProperty, OneOfProperty } from '../validation/property.js';

export const salesPerBatchMax = 1024;

/** The most sales that the catalog's response to a new session can list as possibly missing from the order log. */
export const openSalesMax = 8192;

export const saleOutcomes = ['sold', 'insufficient_stock', 'unknown_product'] as const;
export type SaleOutcome = (typeof saleOutcomes)[number];

const CostCentsProperty = (): PropertyDecorator =>
  IntegerProperty({ optional: true, description: 'price × quantity at the time of sale; absent unless sold' });

/**
 * The body of `POST /tills`, with which an order leader opens a session for sending orders to the catalog, and closes
 * all earlier sessions. The catalog responds with 412 if it has already seen a higher term.
 */
export class SessionRequest {
  @IntegerProperty({ description: "the leader's term, used as the fencing token" })
  term!: number;
}

/** An order that is not yet in the order log. */
export class OrderForSale extends KeyedOrder {}

/** An order that the catalog has processed, with its outcome. */
export class OpenSale extends OrderForSale {
  @OneOfProperty(saleOutcomes)
  outcome!: SaleOutcome;

  @CostCentsProperty()
  costCents?: number;
}

/**
 * The catalog's response when the order service's leader opens a session for sending orders (`till` in messages and
 * logs). It includes the sales of earlier sessions that may still be missing from the order log.
 */
export class SessionView {
  @IntegerProperty({ min: 1, description: 'the session number, which each sale of the session includes' })
  till!: number;

  @IntegerProperty({ min: 1, description: 'the number of the first open sale, or of the next sale if none is open' })
  first!: number;

  @ListProperty(OpenSale, { countMax: openSalesMax, description: 'the open sales, numbered consecutively' })
  open!: OpenSale[];
}

/**
 * The body of `POST /sales`. The catalog persists all sales in one durable write. A batch is safe to retry, because
 * each sale number is executed only once.
 */
export class SalesBatch {
  @IntegerProperty({ description: "the leader's term, used as the fencing token" })
  term!: number;

  @IntegerProperty({ min: 1 })
  till!: number;

  @IntegerProperty({ min: 1, description: 'the number of the first order; numbers have no gaps' })
  first!: number;

  @IntegerProperty({ description: 'every sale up to this number is in the order log' })
  recordedThrough!: number;

  @ListProperty(OrderForSale, { countMax: salesPerBatchMax })
  orders!: OrderForSale[];
}

export class SaleResult {
  @OneOfProperty(saleOutcomes)
  outcome!: SaleOutcome;

  @CostCentsProperty()
  costCents?: number;

  @IntegerProperty({
    max: priceCentsMax,
    optional: true,
    description: 'the unit price, if it exceeded what the order accepts; the outcome is then `unknown_product`',
  })
  refusedPriceCents?: number;
}

/** The response to a batch of sales: one result per order. */
export class SaleResults {
  @ListProperty(SaleResult, { countMax: salesPerBatchMax })
  results!: SaleResult[];
}

/** Returns a copy of the sale without `costCents`, which is the form that the catalog's snapshots store. */
export function withoutCost<T extends SaleResult>(sale: T): T {
  const { costCents: _costCents, ...rest } = sale;
  return rest as T;
}
