import { Injectable } from '@nestjs/common';
import { CachePublisher } from '@quorumkit/cache';
import { InjectReplicatedLog, type ReplicatedLog } from '@quorumkit/leader';
import { CatalogEpoch } from '../opening/catalog-epoch.js';
import { productKey } from '../../products/product-key.js';
import type { StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

export type RestockRound =
  /** The previous restock is still running, the catalog is not serving, or restocking is off. */
  | { readonly kind: 'skipped' }
  /** `names` is empty when nothing was out of stock. */
  | { readonly kind: 'restocked'; readonly names: readonly string[] }
  /** The restock failed. The next periodic run retries whatever this one may have left incomplete. */
  | { readonly kind: 'failed'; readonly error: unknown };

/** Restocks the products that are out of stock, and leaves all others unchanged. Its periodic runs do not overlap. */
@Injectable()
export class Restock {
  /**
   * The products whose cache entries still have to be invalidated: those of the restock in progress, and those that a
   * failed restock may have changed.
   */
  private readonly pendingInvalidations = new Set<string>();
  private isRunning = false;

  constructor(
    private readonly machine: StockStateMachine,
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    private readonly publisher: CachePublisher,
    private readonly epoch: CatalogEpoch,
  ) {}

  /** Runs one round of restocking. Never rejects. */
  async round(level: number): Promise<RestockRound> {
    const isOff = this.machine.ledger.settings.isRestocking === false;
    if (this.isRunning || !this.epoch.isOpen || isOff) return { kind: 'skipped' };
    this.isRunning = true;
    try {
      return { kind: 'restocked', names: await this.restock(level) };
    } catch (error) {
      return { kind: 'failed', error };
    } finally {
      this.isRunning = false;
    }
  }

  private async restock(level: number): Promise<readonly string[]> {
    for (const name of this.machine.ledger.outOfStock()) this.pendingInvalidations.add(name);
    const names = [...this.pendingInvalidations];
    if (names.length === 0) return [];
    const { result } = await this.publisher.mutate<StockResult>(names.map(productKey), async () => {
      const { index, result } = await this.log.propose({ kind: 'restock', names, level });
      return { sequence: index, result };
    });
    for (const name of names) this.pendingInvalidations.delete(name);
    return result.kind === 'restocked' ? result.names : [];
  }
}
