import { Injectable } from '@nestjs/common';
import { type DebitBatch, keyedOrderOf, type MaxPrices, type SalesBatch, unreachable } from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  type OpenedSession,
  TakeDebits,
  type TakenDebits,
  type TakenSales,
  TakeSales,
} from '@toystore/domain/catalog';
import { LogVersion } from '@toystore/domain/upgrade';
import { ProblemError } from '@toystore/service';
import { CatalogMetrics } from '../stock/catalog-metrics.js';
import { requireEpoch, toRetryableProblem } from '../stock/stock-problems.js';

/**
 * Deducts the stock for the order leader. Every method is safe to retry, and reports a rejection by throwing a
 * `ProblemError`.
 */
@Injectable()
export class SalesService {
  constructor(
    private readonly takeSales: TakeSales,
    private readonly takeDebits: TakeDebits,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
    private readonly metrics: CatalogMetrics,
    private readonly logVersion: LogVersion,
  ) {}

  /**
   * Allows the order service's leader of Raft term `term` to deduct stock, and fences off earlier leaders. Messages and
   * results call the session a `till`.
   */
  async openSession(term: number): Promise<Extract<OpenedSession, { kind: 'till' }>> {
    const opened = await this.write('The session is not open yet', () => this.takeSales.openSession(term));
    if (opened.kind === 'fenced') throw this.fenced(opened.term, term);
    return opened;
  }

  /** Resolves when the batch is durable and no cache can serve the stock from before it. */
  async sell(batch: SalesBatch, maxPrices: MaxPrices): Promise<Extract<TakenSales, { kind: 'sold' }>> {
    const { term, till, first, recordedThrough } = batch;
    const request = { term, till, first, recordedThrough, orders: batch.orders.map(keyedOrderOf) };
    const taken = await this.write('The sales are not recorded yet', () => this.takeSales.take(request, maxPrices));
    switch (taken.kind) {
      case 'sold':
        return taken;
      case 'closed':
        throw new ProblemError('conflict', `Session ${till} is closed: a later one was opened. Nothing was sold.`);
      case 'fenced':
        throw this.fenced(taken.term, term);
      default:
        return unreachable(taken);
    }
  }

  /** Deducts stock for the intents that an order log of release 0.1.0 has left open. */
  async debit({ term, settledThrough, debits }: DebitBatch): Promise<Extract<TakenDebits, { kind: 'answered' }>> {
    const request = {
      term,
      settledThrough,
      debits: debits.map(({ intent, name, quantity }) => ({ intent, name, quantity })),
    };
    const taken = await this.write('The debits are not recorded yet', () => this.takeDebits.take(request));
    if (taken.kind === 'fenced') throw this.fenced(taken.term, term, 'has sent debits');
    return taken;
  }

  /** Allows entries of log format `version` in the catalog's log, provided that every catalog supports that format. */
  async raiseLogVersion(version: number): Promise<void> {
    const blocker = await this.logVersion.upgradeBlockerFor(version);
    if (blocker !== undefined) throw new ProblemError('not-implemented', blocker);
    await this.write('The version is not recorded yet', () => this.logVersion.raiseTo(version));
  }

  /** @param failure the start of the error message if the write fails and should be retried */
  private async write<T>(failure: string, work: () => Promise<T>): Promise<T> {
    requireEpoch(this.epoch);
    try {
      return await work();
    } catch (error) {
      throw toRetryableProblem(failure, error, this.leadership);
    }
  }

  private fenced(seenTerm: number, term: number, evidence = 'has contacted the catalog'): ProblemError {
    this.metrics.batchFenced();
    return new ProblemError('stale-fence', `A leader of term ${seenTerm} ${evidence}; term ${term} is over.`, {
      extensions: { term: seenTerm },
    });
  }
}
