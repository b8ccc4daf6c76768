import { Inject, Injectable, Logger } from '@nestjs/common';
import { CachePublisher } from '@quorumkit/cache';
import { type Fence, InjectReplicatedLog, OnElected, type ReplicatedLog } from '@quorumkit/leader';
import { versionNeededByProducts } from '@toystore/contracts';
import type { StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';
import { CatalogEpoch } from './catalog-epoch.js';
import { type InitialStock, InitialStockError, initialStockToken } from './initial-stock.js';
import { LoggedLeases } from './logged-leases.js';
import { StoredSettings } from './stored-settings.js';

/**
 * Makes the catalog ready to serve once its log is applied. It stores the shop settings, loads the initial stock on the
 * very first start, and then opens the `CachePublisher`, which grants leases to the frontends' caches and invalidates
 * them.
 *
 * After a restart or a leader change, the catalog acknowledges no sale until all leases that earlier catalog processes
 * may have granted have expired, whatever lease duration those processes used. Reads are served immediately.
 */
@Injectable()
export class CatalogOpening {
  private readonly logger = new Logger(CatalogOpening.name);
  private readonly opening = Promise.withResolvers<void>();

  /** Resolves when the catalog can serve. Rejects with an `InitialStockError` if the initial stock is unusable. */
  readonly opened: Promise<void> = this.opening.promise;

  constructor(
    private readonly machine: StockStateMachine,
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    private readonly publisher: CachePublisher,
    private readonly leases: LoggedLeases,
    private readonly epoch: CatalogEpoch,
    @Inject(initialStockToken) private readonly initialStock: InitialStock,
    private readonly settings: StoredSettings,
  ) {
    // The catalog's startup code awaits `opened` later. This handler prevents an unhandled rejection until then.
    this.opened.catch(() => undefined);
  }

  /**
   * Starts serving, with the Raft term as the new epoch (the first component of every stock version). A replicated
   * catalog needs a new epoch in each term, because another replica may have led in between. A catalog without standbys
   * keeps its epoch in later terms, so cached stock remains valid.
   */
  @OnElected('catalog')
  async open({ term }: Fence, signal: AbortSignal): Promise<void> {
    if (this.epoch.isOpen) return this.settings.store();
    // This process is resuming in the same term, after a leadership transfer in which no member took over. No other
    // catalog can have been the leader, so the cached entries remain valid.
    if (this.publisher.epoch === term) {
      this.epoch.begin(term);
      return;
    }
    const isFirstStart = !this.machine.ledger.isLoaded;
    try {
      // A list that cannot be used leaves nothing stored. The prices follow their currency, so that they never lack it.
      const products = isFirstStart ? await this.initialStock.read() : undefined;
      signal.throwIfAborted();
      await this.settings.store();
      if (products) await this.log.propose({ kind: 'load', products }, { needs: versionNeededByProducts(products) });
    } catch (error) {
      if (!(error instanceof InitialStockError)) throw error;
      this.opening.reject(error);
      return;
    }
    await this.publisher.openRecorded(term, this.leases, { signal, ...(isFirstStart && { unrecordedMs: 0 }) });
    // A hook that has timed out keeps running. Its epoch would outlast `@OnDeposed`, and block that of a later term.
    signal.throwIfAborted();
    this.epoch.begin(term);
    this.logger.log(`The catalog is open in epoch ${term} with ${this.machine.ledger.list().length} products.`);
    if (!this.settings.effective.isRestocking)
      this.logger.log('Restocking is off: sold-out toys stay sold out. To turn it on, set RESTOCK=on.');
    this.opening.resolve();
  }
}
