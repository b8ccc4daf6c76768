import { Injectable } from '@nestjs/common';
import { type CacheKey, CachePublisher, type Version } from '@quorumkit/cache';
import { InjectReplicatedLog, type Outcome, type ReplicatedLog } from '@quorumkit/leader';
import { type KeyedOrder, keyedOrderOf, logVersionMin, type MaxPrices } from '@toystore/contracts';
import { placeholderFor } from '../../price-refusal/price-refusal.js';
import { productKey } from '../../products/product-key.js';
import { PriceGate } from '../prices/price-gate.js';
import type { SalesCommand, StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

type Proposal = Promise<Outcome<StockResult>>;

type ResultOf<Kind extends StockResult['kind']> = Extract<StockResult, { kind: Kind }>;

export type OpenedSession = (ResultOf<'till'> & { readonly version: Version }) | ResultOf<'fenced'>;

export type TakenSales = (ResultOf<'sold'> & { readonly version: Version }) | ResultOf<'closed' | 'fenced'>;

/**
 * Deducts the stock for a batch of orders before the order service logs them. Each batch is one durable write, and
 * completes when no cache can still serve the stock from before the batch.
 */
@Injectable()
export class TakeSales {
  constructor(
    private readonly machine: StockStateMachine,
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    private readonly publisher: CachePublisher,
    private readonly prices: PriceGate,
  ) {}

  /**
   * Registers the order service's leader of `term` before it sends orders, which fences older leaders. Products whose
   * sales may be missing from the order log are invalidated again, because the previous leader may never have received
   * confirmation that all caches were invalidated.
   */
  async openSession(term: number): Promise<OpenedSession> {
    const { ledger } = this.machine;
    if (term < ledger.term) return { kind: 'fenced', term: ledger.term };
    // A `till` entry announces an order leader's term and precedes its sales. Each one declares the log format version
    // that sales need, so a catalog that is too old stops applying the log before it reaches any sale.
    const propose = (): Proposal => this.log.propose({ kind: 'till', term }, { needs: logVersionMin });
    const { result, version } = await this.commit(propose, (opened) =>
      opened.kind === 'till' ? opened.open.filter(({ outcome }) => outcome === 'sold') : [],
    );
    if (result.kind === 'till') return { ...result, version };
    if (result.kind === 'fenced') return result;
    throw new Error(`Opening a session had an unexpected result of the kind ${result.kind}.`);
  }

  /** A sale number keeps its first outcome, so the prices decide only about the orders that are new. */
  async take(batch: Omit<SalesCommand, 'kind'>, maxPrices: MaxPrices = []): Promise<TakenSales> {
    const { term } = this.machine.ledger;
    // `StockLedger` also rejects an old term when it applies the entry. Checking here avoids a log write for each
    // attempt of a deposed order leader.
    if (batch.term < term) return { kind: 'fenced', term };
    const orders = batch.orders.map(keyedOrderOf);
    const command: SalesCommand = { kind: 'sales', ...batch, orders };
    const propose = (): Proposal =>
      maxPrices.length === 0
        ? this.log.propose(command)
        : this.prices.atSettledPrices(() =>
            this.log.propose({ ...command, orders: this.withinLimits(orders, maxPrices) }),
          );
    const { result, version } = await this.commit(propose, (taken) =>
      taken.kind === 'sold' ? orders.filter((_, offset) => taken.outcomes[offset] === 'sold') : [],
    );
    if (result.kind === 'sold') return { ...result, version };
    if (result.kind === 'closed' || result.kind === 'fenced') return result;
    throw new Error(`A batch of sales had an unexpected result of the kind ${result.kind}.`);
  }

  /** Replaces each order that does not accept the applied price with its placeholder. */
  private withinLimits(orders: readonly KeyedOrder[], maxPrices: MaxPrices): readonly KeyedOrder[] {
    return orders.map((order, offset) => {
      const priceCents = this.machine.ledger.find(order.name)?.priceCents ?? 0;
      return priceCents > (maxPrices[offset] ?? Infinity) ? placeholderFor(order, priceCents) : order;
    });
  }

  private commit(
    propose: () => Proposal,
    soldIn: (result: StockResult) => readonly { readonly name: string }[],
  ): Promise<{ readonly result: StockResult; readonly version: Version }> {
    const keys = (result: StockResult): readonly CacheKey[] =>
      [...new Set(soldIn(result).map(({ name }) => name))].map(productKey);
    return this.publisher.mutate<StockResult>(keys, async () => {
      const { index, result } = await propose();
      return { sequence: index, result };
    });
  }
}
