import { Injectable } from '@nestjs/common';
import { type CacheKey, CachePublisher, type Version } from '@quorumkit/cache';
import { InjectReplicatedLog, type ReplicatedLog } from '@quorumkit/leader';
import { keyedOrderOf, logVersionMin } from '@toystore/contracts';
import { productKey } from '../../products/product-key.js';
import type { SalesCommand, StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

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
  ) {}

  /**
   * Registers the order service's leader of `term` before it sends orders, which fences older leaders. Products whose
   * sales may be missing from the order log are invalidated again, because the previous leader may never have received
   * confirmation that all caches were invalidated.
   */
  async openSession(term: number): Promise<OpenedSession> {
    const { ledger } = this.machine;
    if (term < ledger.term) return { kind: 'fenced', term: ledger.term };
    const { result, version } = await this.commit({ kind: 'till', term }, (opened) =>
      opened.kind === 'till' ? opened.open.filter(({ outcome }) => outcome === 'sold') : [],
    );
    if (result.kind === 'till') return { ...result, version };
    if (result.kind === 'fenced') return result;
    throw new Error(`Opening a session had an unexpected result of the kind ${result.kind}.`);
  }

  async take(batch: Omit<SalesCommand, 'kind'>): Promise<TakenSales> {
    const { term } = this.machine.ledger;
    // `StockLedger` also rejects an old term when it applies the entry. Checking here avoids a log write for each
    // attempt of a deposed order leader.
    if (batch.term < term) return { kind: 'fenced', term };
    const orders = batch.orders.map(keyedOrderOf);
    const { result, version } = await this.commit({ kind: 'sales', ...batch, orders }, (taken) =>
      taken.kind === 'sold' ? orders.filter((_, offset) => taken.outcomes[offset] === 'sold') : [],
    );
    if (result.kind === 'sold') return { ...result, version };
    if (result.kind === 'closed' || result.kind === 'fenced') return result;
    throw new Error(`A batch of sales had an unexpected result of the kind ${result.kind}.`);
  }

  private commit(
    command: StockCommand,
    soldIn: (result: StockResult) => readonly { readonly name: string }[],
  ): Promise<{ readonly result: StockResult; readonly version: Version }> {
    const keys = (result: StockResult): readonly CacheKey[] =>
      [...new Set(soldIn(result).map(({ name }) => name))].map(productKey);
    return this.publisher.mutate<StockResult>(keys, async () => {
      // A `till` entry announces an order leader's term and precedes its sales. Each one declares the log format
      // version that sales need, so a catalog that is too old stops applying the log before it reaches any sale.
      const { index, result } = await this.log.propose(
        command,
        command.kind === 'till' ? { needs: logVersionMin } : {},
      );
      return { sequence: index, result };
    });
  }
}
