import { Injectable } from '@nestjs/common';
import { CachePublisher, wholeCollection } from '@quorumkit/cache';
import { InjectReplicatedLog, type ReplicatedLog } from '@quorumkit/leader';
import { productsMax } from '@toystore/contracts';
import { productCollection } from '../../products/product-key.js';
import type { ImportOutcome, InitialProduct, StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

/** Adds new toys and updates prices in a running catalog. It is safe to import the same list again at any time. */
@Injectable()
export class ImportToys {
  constructor(
    private readonly machine: StockStateMachine,
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    private readonly publisher: CachePublisher,
  ) {}

  /** Returns what `import` would do now, without changing anything. */
  preview(products: readonly InitialProduct[]): ImportOutcome {
    return this.machine.ledger.planImport({ products, productsMax });
  }

  /**
   * Imports the products. Resolves when no cache can still serve an old price, or "not found" for a new toy.
   *
   * @param deadline - The deadline of the proposal, as for `ReplicatedLog.propose`.
   */
  async import(products: readonly InitialProduct[], deadline?: number): Promise<ImportOutcome> {
    // One request per cache invalidates all products. It is sent even if nothing changed, because an earlier attempt
    // may have ended before the caches acknowledged it.
    const { result } = await this.publisher.mutate<StockResult>(wholeCollection(productCollection), async () => {
      const { index, result } = await this.log.propose({ kind: 'import', products, productsMax }, { deadline });
      return { sequence: index, result };
    });
    if (result.kind === 'imported' || result.kind === 'too_many') return result;
    throw new Error(`An import had an unexpected result of the kind ${result.kind}.`);
  }
}
