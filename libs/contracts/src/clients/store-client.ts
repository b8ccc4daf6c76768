import { writeMaxCost } from '../orders/max-cost.js';
import { contentOf } from '../orders/order-content.js';
import { OrderAnswer, type OrderView } from '../orders/order-view.js';
import { OrderPlacedAnswer } from '../orders/place-order.js';
import { type OrderOutcome, readPlaced, readRejection } from './place-order-result.js';
import {
  ProductAnswer,
  ProductList,
  productsMax,
  productsPerPage,
  type ProductView,
} from '../products/product-view.js';
import { StoreAnswer } from '../products/store-view.js';
import { headerNames, namesNextPage, orderPath, productPath, productsPagePath, publicRoutes } from '../routes.js';
import type { HttpTransport } from '../transport/http-transport.js';
import type { CallTarget } from '../transport/transport-error.js';

import {
  type ProblemResponse,
  readMessage,
  readProblem,
  type Unavailable,
  unavailableOrThrow,
  unexpected,
} from './read-response.js';
import { type CallOptions, CallSender } from './call-sender.js';
import type { OrderToPlace } from './order-client.js';

export type ProductResult =
  | { readonly kind: 'product'; readonly product: ProductView }
  | { readonly kind: 'absent'; readonly detail: string }
  | Unavailable;

export type ProductsResult = { readonly kind: 'products'; readonly products: readonly ProductView[] } | Unavailable;

export type StoreOrderResult =
  | { readonly kind: 'order'; readonly order: OrderView }
  | { readonly kind: 'absent'; readonly detail: string }
  | Unavailable;

export interface ProductCallOptions extends CallOptions {
  /** The `version` of a placed order. The response then reflects that sale, and possibly later ones. */
  readonly minVersion?: string | undefined;
}

/** An order for `StoreClient.placeOrder`. */
export interface StoreOrder extends Omit<OrderToPlace, 'maxCostCents'> {
  /**
   * The highest cost of the whole order, such as `3 * 46.99`, which is rounded to the cent. A dearer order results in
   * `price_too_high`. By default, the order buys at the current price.
   */
  readonly maxCost?: number | undefined;
}

export interface StoreClientOptions {
  /** Identifies the client's session in the store's logs. */
  readonly sessionId?: string;
}

/**
 * A client for the store's public API, which shoppers use. Every method rejects with a `TransportError` if it receives
 * no usable response.
 */
export class StoreClient {
  private readonly sender: CallSender;

  constructor(transport: HttpTransport, { sessionId }: StoreClientOptions = {}) {
    this.sender = new CallSender(
      transport,
      'the store',
      sessionId === undefined ? {} : { [headerNames.sessionId]: sessionId },
    );
  }

  /** The ISO 4217 code of all prices and costs. Rejects while the frontend cannot know it. */
  async currency(options: CallOptions = {}): Promise<string> {
    const { response, target } = await this.sender.get(publicRoutes.store, options);
    if (response.status === 200) return readMessage(StoreAnswer, response, target).data.currency;
    throw unexpected(readProblem(response), target);
  }

  /** Fetches all products, one page at a time. The deadline applies to each page separately. */
  async products(options: CallOptions = {}): Promise<ProductsResult> {
    const products: ProductView[] = [];
    // The loop is bounded, in case a faulty server links to a next page forever.
    for (let page = 1; page <= productsMax / productsPerPage; page++) {
      const { response, target } = await this.sender.get(productsPagePath(page), options);
      if (response.status !== 200) return retryableOrThrow(readProblem(response), target);
      products.push(...readMessage(ProductList, response, target).data);
      if (!namesNextPage(response.headers['link'])) break;
    }
    return { kind: 'products', products };
  }

  async product(name: string, { minVersion, ...options }: ProductCallOptions = {}): Promise<ProductResult> {
    const headers =
      minVersion === undefined ? options.headers : { ...options.headers, [headerNames.minCatalogSeq]: minVersion };
    const { response, target } = await this.sender.get(productPath(name), { ...options, headers });
    if (response.status === 200) return { kind: 'product', product: readMessage(ProductAnswer, response, target).data };
    const problem = readProblem(response);
    if (problem.status === 404) return { kind: 'absent', detail: problem.detail };
    return retryableOrThrow(problem, target);
  }

  /** Places an order at most once for its key. A retry with that key returns the first outcome. */
  async placeOrder(order: StoreOrder): Promise<OrderOutcome> {
    const { key, maxCost, deadlineMs, signal } = order;
    const headers = { [headerNames.idempotencyKey]: key, ...writeMaxCost(maxCost) };
    const { response, target } = await this.sender.post(publicRoutes.orders, contentOf(order), {
      headers,
      deadlineMs,
      signal,
    });
    if (response.status === 200) {
      return readPlaced(readMessage(OrderPlacedAnswer, response, target).data, response.headers);
    }
    const problem = readProblem(response);
    return readRejection(problem) ?? retryableOrThrow(problem, target);
  }

  /** Looks an order up by its number. The result has no note. */
  async order(number: number, options: CallOptions = {}): Promise<StoreOrderResult> {
    const { response, target } = await this.sender.get(orderPath(number), options);
    if (response.status === 200) return { kind: 'order', order: readMessage(OrderAnswer, response, target).data };
    const problem = readProblem(response);
    if (problem.status === 404) return { kind: 'absent', detail: problem.detail };
    return retryableOrThrow(problem, target);
  }
}

/** A request that arrived too slowly (408) had no effect and may be repeated, like one that received 503. */
function retryableOrThrow(problem: ProblemResponse, target: CallTarget): Unavailable {
  const { status, detail, retryAfterMs } = problem;
  return status === 408 ? { kind: 'unavailable', detail, retryAfterMs } : unavailableOrThrow(problem, target);
}
