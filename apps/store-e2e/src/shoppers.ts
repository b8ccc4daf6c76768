import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type OrderRequest, StoreClient, UndiciTransport } from '@toystore/contracts';
import type { AcknowledgedOrder } from '@toystore/lab';
import { retryableKinds } from './stall-tolerant-client.js';
import { metStall } from './stalls.js';

const retryAfterMs = 50;
/** Longer than a frontend ever takes to respond. */
const timeoutMs = 12_000;
/** The pause between two orders, which leaves CPU time for processes that are restarting. */
const thinkMs = 20;

/**
 * Clients that place one order after another until they are stopped. Each order is retried with the same idempotency
 * key until it is acknowledged.
 */
export class Shoppers {
  readonly acknowledged: AcknowledgedOrder[] = [];
  /**
   * A description of every request that failed. Requests that overlapped a stall of the test machine are excluded,
   * because no store could serve them in time.
   */
  readonly failed: string[] = [];
  private readonly transport: UndiciTransport;
  private readonly store: StoreClient;
  private readonly shopping: Promise<unknown>;
  private open = true;

  constructor(
    url: string,
    private readonly toys: readonly string[],
    count: number,
    private readonly options: {
      /** Whether a shopper reads the product and the order after placing each order. */
      readonly look: boolean;
    } = { look: false },
  ) {
    this.transport = new UndiciTransport({ baseUrl: url, receiver: 'store', connections: count });
    this.store = new StoreClient(this.transport, { sessionId: 'e2e-shoppers' });
    this.shopping = Promise.all(Array.from({ length: count }, (_, offset) => this.shop(offset)));
    // The promise is awaited only when the shoppers are stopped. This prevents an unhandled rejection until then.
    this.shopping.catch(() => undefined);
  }

  /** Stops the shoppers once their pending orders are acknowledged. Rejects if an order failed permanently. */
  async stop(): Promise<readonly AcknowledgedOrder[]> {
    this.open = false;
    try {
      await this.shopping;
      return this.acknowledged;
    } finally {
      await this.transport.close();
    }
  }

  private async shop(offset: number): Promise<void> {
    for (let turn = offset; this.open; turn++) {
      const name = this.toys[turn % this.toys.length] as string;
      const number = await this.order({ name, quantity: 1 + (turn % 3), key: randomUUID() });
      if (this.options.look) await this.readBack(name, number);
      await sleep(thinkMs);
    }
  }

  private async order(request: OrderRequest): Promise<number> {
    for (;;) {
      const sentAtMs = performance.now();
      const result = await this.send(request);
      if (result.kind === 'placed') {
        this.acknowledged.push({ ...request, number: result.orderNumber, cost: result.cost, source: 'shopper' });
        return result.orderNumber;
      }
      this.fail(sentAtMs, `POST of order ${request.key}: ${JSON.stringify(result)}`);
      if (!retryableKinds.has(result.kind))
        throw new Error(`The order ${request.key} returned ${JSON.stringify(result)}.`);
      await sleep(retryAfterMs);
    }
  }

  private async readBack(name: string, number: number): Promise<void> {
    await this.note(`GET of ${name}`, 'product', () => this.store.product(name, { deadlineMs: timeoutMs }));
    await this.note(`GET of order ${number}`, 'order', () => this.store.order(number, { deadlineMs: timeoutMs }));
  }

  private async note(what: string, wanted: string, read: () => Promise<{ readonly kind: string }>): Promise<void> {
    const sentAtMs = performance.now();
    try {
      const result = await read();
      if (result.kind !== wanted) this.fail(sentAtMs, `${what}: ${JSON.stringify(result)}`);
    } catch (error) {
      this.fail(sentAtMs, `${what}: ${String(error)}`);
    }
  }

  private fail(sentAtMs: number, how: string): void {
    if (!metStall(sentAtMs)) this.failed.push(how);
  }

  private async send(request: OrderRequest): Promise<{ kind: string; orderNumber: number; cost?: number | undefined }> {
    try {
      const result = await this.store.placeOrder({ ...request, deadlineMs: timeoutMs });
      return result.kind === 'placed' ? result : { ...result, orderNumber: -1 };
    } catch (error) {
      // A timeout or a lost connection leaves the outcome unknown, so the order is retried.
      return { kind: 'outcome_unknown', orderNumber: -1, ...(error instanceof Error && { message: error.message }) };
    }
  }
}
