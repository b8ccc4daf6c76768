import { problemTypeUri, type ProblemCode } from '@toystore/contracts';
import type { PeerAnswer, ScriptedPeer } from '@toystore/contracts/testing';

const products = ['tux', 'lego', 'barbie'];

const ok = (data: unknown): PeerAnswer => ({ kind: 'answer', status: 200, json: { data } });
export const problem = (status: number, code: ProblemCode): PeerAnswer => ({
  kind: 'answer',
  status,
  json: { type: problemTypeUri(code), title: code, status, detail: `the store says ${code}` },
});

/**
 * An in-memory store that deduplicates orders by key. Each incoming order first consumes one entry of `faults`, if
 * there is one.
 */
export class FakeStore {
  readonly orders: { number: number; name: string; quantity: number }[] = [];
  readonly keysSeen: string[] = [];
  readonly faults: PeerAnswer[] = [];
  /** The cost of each order, by order number. */
  readonly costs = new Map<number, number>();
  stock = 100;
  /** The unit price. If it is undefined, the store records no costs. */
  priceCents: number | undefined;
  private readonly byKey = new Map<string, PeerAnswer>();

  readonly respond: ScriptedPeer = ({ method, path, headers, body }) => {
    if (method === 'POST')
      return this.place(
        String(headers['idempotency-key']),
        JSON.parse(String(body)) as { name: string; quantity: number },
      );
    const [, collection, id] = path.replace(/\?.*/, '').split('/');
    if (id === undefined) return ok(products.map((name) => this.product(name)));
    if (collection === 'orders') {
      const order = this.orders[Number(id)];
      return order === undefined
        ? problem(404, 'order-not-found')
        : ok({ ...order, cost: this.costs.get(order.number) });
    }
    return products.includes(id) ? ok(this.product(id)) : problem(404, 'unknown-product');
  };

  private product(name: string): { name: string; price: number; quantity: number } {
    return { name, price: 25.99, quantity: this.stock };
  }

  private place(key: string, { name, quantity }: { name: string; quantity: number }): PeerAnswer {
    this.keysSeen.push(key);
    const fault = this.faults.shift();
    // With a broken connection, the order still reaches the store and only the response is lost.
    if (fault !== undefined && fault.kind !== 'break_connection') return fault;
    const response = this.byKey.get(key) ?? this.decide({ name, quantity });
    this.byKey.set(key, response);
    return fault ?? response;
  }

  private decide({ name, quantity }: { name: string; quantity: number }): PeerAnswer {
    if (this.stock < quantity) return problem(400, 'insufficient-stock');
    this.stock -= quantity;
    const number = this.orders.push({ number: this.orders.length, name, quantity }) - 1;
    if (this.priceCents !== undefined) this.costs.set(number, (this.priceCents * quantity) / 100);
    return ok({ order_number: number, cost: this.costs.get(number) });
  }
}
