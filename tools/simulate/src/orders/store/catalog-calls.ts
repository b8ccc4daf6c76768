import {
  CatalogClient,
  type CatalogAuditResult,
  type DebitBatch,
  type DebitBatchResult,
  type LogVersionResult,
  type SalesBatch,
  type SalesBatchResult,
  type SalesCallOptions,
  type SessionResult,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { describeOrder } from '../../recording/describe-call.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { refusedProduct } from '../schedule/generate-refused-batches.js';
import type { Catalog } from './catalog.js';
import { CatalogRoute, type Misdirected } from './catalog-route.js';
import type { ProtocolPoint } from './protocol-points.js';
import type { SentToCatalog, Store } from './store.js';

interface CallOptions {
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
}

/** An error response to a batch that the catalog finds invalid. */
interface Refusal {
  readonly kind: 'refusal';
  readonly status: number;
}

/** The order replica's catalog client, on the simulated network. */
export class CatalogCalls extends CatalogClient {
  private readonly route: CatalogRoute;

  constructor(
    private readonly store: Store,
    private readonly from: VirtualProcess,
  ) {
    super({
      request: () => Promise.reject(new Error('there is no HTTP here')),
      close: () => Promise.resolve(),
    } as unknown as ConstructorParameters<typeof CatalogClient>[0]);
    this.route = new CatalogRoute(store, from, this.store.timing.toCatalogOfReplicas);
  }

  override debit(batch: DebitBatch, options: CallOptions = {}): Promise<DebitBatchResult> {
    const serve = (catalog: Catalog) => catalog.debit(batch);
    const call = { what: 'POST /debits', term: batch.term, serve };
    return this.call(call, options, { before: 'debit not sent', after: 'debit answer received' });
  }

  override async openSession(term: number, options: CallOptions = {}): Promise<SessionResult> {
    const { store, from } = this;
    const serve = (catalog: Catalog) => catalog.openSession(term);
    const summary = `Open a session for term ${term}`;
    const reply = await this.call({ what: 'POST /tills', summary, term, serve }, options, {
      before: 'session not opened',
    });
    if (reply.kind === 'till')
      store.points.reach(reply.till.open.length > 0 ? 'session opened with open sales' : 'session opened', from.name);
    return reply;
  }

  override async sell(batch: SalesBatch, options: SalesCallOptions = {}): Promise<SalesBatchResult> {
    const serve = (catalog: Catalog): Promise<SalesBatchResult | Refusal | Misdirected> => {
      const refusal = this.refusalOf(batch, catalog);
      return refusal === undefined ? catalog.sell(batch, options.maxPrices) : Promise.resolve(refusal);
    };
    const summary = `Sale ${batch.first}: ${batch.orders.map(describeOrder).join(', ')}`;
    const call = { what: 'POST /sales', summary, term: batch.term, serve };
    const reply = await this.call(call, options, { before: 'sale not sent', after: 'sale answer received' });
    if (reply.kind !== 'refusal') return reply;
    const target = { method: 'POST', path: '/sales', receiver: 'catalog' };
    throw new UnexpectedAnswerError(target, { status: reply.status, reason: 'an order is not valid' });
  }

  /** Validation precedes everything else, so a catalog also refuses the repeat of a batch that it has sold. */
  private refusalOf({ orders }: SalesBatch, catalog: Catalog): Refusal | undefined {
    const { status, share, untilMs } = this.store.batchRefusals;
    const isRefused =
      orders.some(({ name }) => name === refusedProduct) ||
      (this.store.world.now < untilMs && catalog.process.random.chance(share));
    return isRefused ? { kind: 'refusal', status } : undefined;
  }

  private async call<T>(
    sent: SentToCatalog & { readonly serve: (catalog: Catalog) => Promise<T | Misdirected> },
    { deadlineMs = 5_000, signal }: CallOptions,
    { before, after }: { readonly before: ProtocolPoint; readonly after?: ProtocolPoint },
  ): Promise<T> {
    const { store, from } = this;
    const { what, summary, serve } = sent;
    store.points.reach(before, from.name);
    store.sentToCatalog.push(sent);
    const reply = await this.route.send<T>({ what, summary, deadlineMs, signal, serve });
    if (after !== undefined) store.points.reach(after, from.name);
    return reply;
  }

  override raiseLogVersion(version: number): Promise<LogVersionResult> {
    const serve = (catalog: Catalog) => catalog.raiseLogVersion(version);
    return this.route.send({ what: 'POST /log-version', deadlineMs: this.store.timing.debitTimeoutMs, serve });
  }

  override audit({ deadlineMs = 5_000, signal }: CallOptions = {}): Promise<CatalogAuditResult> {
    return this.route.send({ what: 'GET /audit', deadlineMs, signal, serve: (catalog) => catalog.audit() });
  }
}
