import {
  addToSoldDigest,
  digestIdOfSale,
  type DebitBatch,
  type DebitResult,
  emptySoldDigest,
  headerNames,
  logVersionMax,
  logVersionMin,
  parseMaxPrices,
  type SaleOutcome,
  type SalesBatch,
} from '@toystore/contracts';
import { type PeerAnswer, MemoryTransport } from '@toystore/contracts/testing';
import { SalesSessions } from '../../catalog/stock/sales-sessions.js';
import { placeholderFor } from '../../price-refusal/price-refusal.js';

/**
 * The points at which a test can inject a fault into a catalog call: before the call has any effect, or after it has
 * had its full effect.
 */
export type CatalogPoint = 'debit.arrived' | 'debit.recorded';

/** The fault to inject at a `CatalogPoint` of a call. `'go on'` injects no fault, and a number is an error status. */
export type CatalogFault = 'go on' | 'refuse' | 'break' | 'silence' | 'unavailable' | number;

type Batch = DebitBatch | SalesBatch | { readonly term: number };

const versionUnsupported: PeerAnswer = {
  kind: 'answer',
  status: 501,
  json: { type: 'urn:toystore:problem:not-implemented', detail: 'catalog-2 is of an earlier release' },
};

/**
 * A fake of the catalog service. Like the real one, it sells each order at most once, rejects calls from earlier terms,
 * and tracks which orders are finished. Tests can inject a fault before or after a call takes effect.
 */
export class FakeCatalog {
  readonly transport = new MemoryTransport(async (call) => {
    if (this.isDown) return { kind: 'refuse_connection' };
    switch (call.path) {
      case '/debits':
        return this.serve(JSON.parse(String(call.body)) as DebitBatch, (batch) => this.debit(batch));
      case '/tills':
        return this.serve(JSON.parse(String(call.body)) as { term: number }, () => this.openSession());
      case '/sales':
        return this.serve(JSON.parse(String(call.body)) as SalesBatch, (batch) =>
          this.sell(batch, call.headers[headerNames.maxPrices] as string | undefined),
        );
      case '/log-version':
        if (this.knownVersion <= logVersionMin) return versionUnsupported;
        this.logVersion = (JSON.parse(String(call.body)) as { version: number }).version;
        return { kind: 'answer', status: 204, json: {} };
      default:
        return { kind: 'answer', status: 200, json: this.audit() };
    }
  }, 'catalog');

  isDown = false;
  /** The highest log version that this catalog's group supports. */
  knownVersion = logVersionMax;
  logVersion = logVersionMin;
  /** Called before and after each stock-related call to this fake takes effect. It returns the fault to inject. */
  at: (point: CatalogPoint, batch: Batch) => CatalogFault | Promise<CatalogFault> = () => 'go on';

  readonly stock = new Map<string, number>();
  /** Unit prices in cents. The sale of a product that is not listed reports no cost. */
  readonly prices = new Map<string, number>();
  /** How often each order was sold, by intent id or negated sale number. A count above 1 is a bug. */
  readonly executions = new Map<number, number>();
  soldDigest = emptySoldDigest;
  private readonly recorded = new Map<number, DebitResult>();
  private settledThrough = 0;
  private term = 0;
  private readonly sessions = new SalesSessions();
  private opened = 0;

  constructor(stock: Readonly<Record<string, number>>) {
    for (const [name, quantity] of Object.entries(stock)) this.stock.set(name, quantity);
  }

  /** Blocks every call until the returned function is called. */
  holdCalls(): () => void {
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    this.at = async (): Promise<CatalogFault> => {
      await held;
      return 'go on';
    };
    return release;
  }

  get recordedCount(): number {
    return this.recorded.size + this.sessions.openCount;
  }

  get highestTerm(): number {
    return this.term;
  }

  private async serve<B extends Batch>(batch: B, execute: (batch: B) => PeerAnswer): Promise<PeerAnswer> {
    const arrival = responseOf(await this.at('debit.arrived', batch));
    if (arrival !== undefined) return arrival;
    if (batch.term < this.term) {
      return { kind: 'answer', status: 412, json: { type: 'urn:toystore:problem:stale-fence', term: this.term } };
    }
    this.term = batch.term;
    const response = execute(batch);
    return responseOf(await this.at('debit.recorded', batch)) ?? response;
  }

  private openSession(): PeerAnswer {
    this.opened += 1;
    return { kind: 'answer', status: 200, json: this.sessions.open(this.opened) };
  }

  private sell({ till, first, recordedThrough, orders }: SalesBatch, limits: string | undefined): PeerAnswer {
    const maxPrices = parseMaxPrices(limits, orders.length);
    if (!this.sessions.takes({ till, first }))
      return { kind: 'answer', status: 409, json: { type: 'urn:toystore:problem:conflict' } };
    this.sessions.forgetThrough(recordedThrough);
    const results = orders.map((order, offset) => {
      const known = this.sessions.resultOf(first + offset);
      if (known !== undefined) return known;
      const price = this.prices.get(order.name) ?? 0;
      if (price > (maxPrices?.[offset] ?? Infinity))
        return this.sessions.record({ ...placeholderFor(order, price), outcome: 'unknown_product' });
      const outcome = this.execute({
        intent: digestIdOfSale(first + offset),
        name: order.name,
        quantity: order.quantity,
      });
      const priceCents = outcome === 'sold' ? this.prices.get(order.name) : undefined;
      const result = priceCents === undefined ? { outcome } : { outcome, costCents: priceCents * order.quantity };
      this.sessions.record({ ...order, ...result });
      return result;
    });
    return { kind: 'answer', status: 200, json: { results } };
  }

  private debit(batch: DebitBatch): PeerAnswer {
    this.settledThrough = Math.max(this.settledThrough, batch.settledThrough);
    for (const intent of this.recorded.keys()) if (intent <= this.settledThrough) this.recorded.delete(intent);
    const results = batch.debits.map((debit) => this.executeOnce(debit));
    return { kind: 'answer', status: 200, json: { results } };
  }

  private executeOnce({ intent, name, quantity }: DebitBatch['debits'][number]): DebitResult {
    if (intent <= this.settledThrough) return { intent, outcome: 'settled', costCents: 0 };
    return this.recorded.getOrInsertComputed(intent, () => ({
      intent,
      outcome: this.execute({ intent, name, quantity }),
      costCents: 0,
    }));
  }

  private execute({ intent, name, quantity }: DebitBatch['debits'][number]): SaleOutcome {
    const left = this.stock.get(name);
    const outcome = left === undefined ? 'unknown_product' : left < quantity ? 'insufficient_stock' : 'sold';
    if (outcome === 'sold') {
      this.stock.set(name, (left ?? 0) - quantity);
      this.executions.set(intent, (this.executions.get(intent) ?? 0) + 1);
      this.soldDigest = addToSoldDigest(this.soldDigest, { intent, name, quantity });
    }
    return outcome;
  }

  private audit(): object {
    return { epoch: 1, sequence: 1, products: [], soldDebits: this.executions.size, soldDigest: this.soldDigest };
  }
}

function responseOf(fate: CatalogFault): PeerAnswer | undefined {
  if (typeof fate === 'number') return { kind: 'answer', status: fate, json: { detail: 'the reason of the catalog' } };
  switch (fate) {
    case 'go on':
      return undefined;
    case 'refuse':
      return { kind: 'refuse_connection' };
    case 'break':
      return { kind: 'break_connection' };
    case 'silence':
      return { kind: 'stay_silent' };
    case 'unavailable':
      return { kind: 'answer', status: 503, json: { type: 'urn:toystore:problem:unavailable', detail: 'starting' } };
  }
}
