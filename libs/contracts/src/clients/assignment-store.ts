import { headerNames, orderPath, productPath, publicRoutes } from '../routes.js';
import type { HttpTransport, TransportCall } from '../transport/http-transport.js';
import { ConnectionFailedError, UnexpectedAnswerError } from '../transport/transport-error.js';
import {
  type AssignmentResponse,
  integerMember,
  numberMember,
  readAssignmentResponse,
  textMember,
} from './assignment-response.js';
import { callDeadlineMsDefault, type CallOptions } from './call-sender.js';
import type { StoreClient } from './store-client.js';

/** @internal */
export type ShopperApi = Pick<StoreClient, 'products' | 'product' | 'placeOrder' | 'order'>;

/** @internal Whether HTTP keep-alive works with a store. All connections to that store share this state. */
export interface KeepAlive {
  /** Becomes false when a connection breaks. From then on, each request uses a new connection. */
  isReliable: boolean;
}

type Request = Pick<TransportCall, 'method' | 'path' | 'headers' | 'body'>;
type Failure = Extract<Awaited<ReturnType<ShopperApi['product']>>, { kind: 'absent' | 'unavailable' }>;

const nameFields = ['name', 'product_name', 'productName', 'product', 'toy'];
const quantityFields = ['quantity', 'stock', 'qty'];
const orderNumberFields = ['order_number', 'orderNumber', 'number', 'order_id', 'orderId', 'id'];
/** A toy store may also have a `transaction_number` that identifies something else, such as the payment. */
const numberFields = {
  toys: [...orderNumberFields, 'transaction_number'],
  stocks: ['transaction_number', ...orderNumberFields],
};
/** HTTP statuses that mean the request itself was unacceptable, not that a toy is unknown or out of stock. */
const protocolErrors: ReadonlySet<number> = new Set([401, 405, 411, 415]);
/** Statuses with which a store declines to process a request for now. */
const busyStatuses: ReadonlySet<number> = new Set([408, 429]);

/**
 * A client for any store that implements the three basic routes: get a product, place an order, get an order. It sends
 * no query strings, accepts the usual variations of status codes and field types, and assumes nothing that only this
 * project's store guarantees. In particular, an order may have been placed after any 5xx response, including 503.
 *
 * @internal
 */
export class AssignmentStore implements ShopperApi {
  /** The toy name as sent in each order, by order number. Some stores return the name in a different case. */
  private readonly spellings = new Map<number, string>();

  /** @param form - The assignment's stock-trading form has `/stocks/NAME`, and its orders have a `type`. */
  constructor(
    private readonly transport: HttpTransport,
    private readonly keepAlive: KeepAlive = { isReliable: true },
    private readonly form: 'toys' | 'stocks' = 'toys',
  ) {}

  async products(options: CallOptions = {}): ReturnType<ShopperApi['products']> {
    const request = { method: 'GET', path: publicRoutes.products } as const;
    const response = await this.send(request, options);
    if (!response.isSuccess || !Array.isArray(response.payload)) throw unusable(request, response);
    const products = response.payload.map((item: unknown) => {
      const name = typeof item === 'string' ? item : textMember(item, nameFields);
      if (name === undefined) throw unusable(request, response, 'a "name" for each toy');
      return { name, price: numberMember(item, ['price']) ?? 0, quantity: integerMember(item, quantityFields) ?? 0 };
    });
    return { kind: 'products', products };
  }

  async product(name: string, options: CallOptions = {}): ReturnType<ShopperApi['product']> {
    const path = this.form === 'stocks' ? `/stocks/${encodeURIComponent(name)}` : productPath(name);
    const request = { method: 'GET', path } as const;
    const response = await this.send(request, options);
    if (!response.isSuccess) return readFailure(request, response);
    const quantity = integerMember(response.payload, quantityFields);
    if (quantity === undefined) throw unusable(request, response, 'an integer "quantity"');
    return { kind: 'product', product: { name, price: numberMember(response.payload, ['price']) ?? 0, quantity } };
  }

  async placeOrder(order: Parameters<ShopperApi['placeOrder']>[0]): ReturnType<ShopperApi['placeOrder']> {
    const request = {
      method: 'POST',
      path: publicRoutes.orders,
      headers: { 'content-type': 'application/json', [headerNames.idempotencyKey]: order.key },
      body: JSON.stringify({
        name: order.name,
        quantity: order.quantity,
        ...(this.form === 'stocks' && { type: 'buy' }),
      }),
    } as const;
    const response = await this.send(request, order);
    const { status, message: detail } = response;
    if (status >= 500) return { kind: 'outcome_unknown', detail };
    // A frontend may use 408 for a timeout of the order service, after which the order may still be placed.
    if (status === 408) return { kind: 'outcome_unknown', detail };
    if (status === 429) return { kind: 'overloaded', detail };
    if (isRejection(status)) return { kind: 'insufficient_stock', detail };
    const orderNumber = response.isSuccess ? integerMember(response.payload, numberFields[this.form]) : undefined;
    if (orderNumber === undefined) throw unusable(request, response, 'an integer "order_number"');
    // Some stores signal a rejection with the number -1.
    if (orderNumber < 0) return { kind: 'insufficient_stock', detail };
    this.spellings.set(orderNumber, order.name);
    return { kind: 'placed', orderNumber, replayed: false };
  }

  async order(number: number, options: CallOptions = {}): ReturnType<ShopperApi['order']> {
    const request = { method: 'GET', path: orderPath(number) } as const;
    const response = await this.send(request, options);
    if (!response.isSuccess) return readFailure(request, response);
    const { payload } = response;
    const name = textMember(payload, nameFields);
    const quantity = integerMember(payload, quantityFields);
    if (name === undefined || quantity === undefined) throw unusable(request, response, '"name" and "quantity"');
    const ordered = this.spellings.get(number);
    const order = {
      number: integerMember(payload, numberFields[this.form]) ?? number,
      name: ordered?.toLowerCase() === name.toLowerCase() ? ordered : name,
      quantity,
    };
    return { kind: 'order', order };
  }

  /**
   * Some servers close the connection after each response without announcing it. A request that is sent at that moment
   * fails, and for an order the outcome would be unknown. The first broken connection therefore turns keep-alive off.
   */
  private async send(request: Request, options: CallOptions): Promise<AssignmentResponse> {
    const { isReliable } = this.keepAlive;
    try {
      const response = await this.transport.request({
        ...request,
        headers: { ...request.headers, ...(!isReliable && { connection: 'close' }) },
        deadlineMs: options.deadlineMs ?? callDeadlineMsDefault,
        ...(options.signal && { signal: options.signal }),
      });
      return readAssignmentResponse(response);
    } catch (error) {
      if (!(error instanceof ConnectionFailedError) || error.definite) throw error;
      this.keepAlive.isReliable = false;
      if (isReliable && request.method === 'GET') return this.send(request, options);
      throw error;
    }
  }
}

function isRejection(status: number): boolean {
  return status >= 400 && status < 500 && !protocolErrors.has(status);
}

function readFailure(request: Request, response: AssignmentResponse): Failure {
  const { status, message: detail } = response;
  if (status >= 500 || busyStatuses.has(status)) return { kind: 'unavailable', detail, retryAfterMs: undefined };
  if (isRejection(status)) return { kind: 'absent', detail };
  throw unusable(request, response);
}

function unusable({ method, path }: Request, response: AssignmentResponse, expected?: string): UnexpectedAnswerError {
  const { status, message, isSuccess } = response;
  const reason = isSuccess && expected !== undefined ? `expected JSON with ${expected}, received: ${message}` : message;
  return new UnexpectedAnswerError({ method, path, receiver: 'the store' }, { status, reason, definite: false });
}
