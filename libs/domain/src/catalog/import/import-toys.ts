import { Injectable } from '@nestjs/common';
import { CachePublisher, wholeCollection } from '@quorumkit/cache';
import { productsMax, versionNeededByProducts } from '@toystore/contracts';
import { productCollection } from '../../products/product-key.js';
import { LogVersion } from '../../upgrade/log-version.js';
import { PriceGate } from '../prices/price-gate.js';
import type { ImportCommand, ImportOutcome, InitialProduct, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

/** Adds new toys and updates prices in a running catalog. It is safe to import the same list again at any time. */
@Injectable()
export class ImportToys {
  constructor(
    private readonly machine: StockStateMachine,
    private readonly prices: PriceGate,
    private readonly publisher: CachePublisher,
    private readonly logVersion?: LogVersion,
  ) {}

  /** Names the catalogs that may not support the optional fields of these products. They would stop at the import. */
  async upgradeBlockerFor(products: readonly InitialProduct[]): Promise<string | undefined> {
    return this.logVersion?.upgradeBlockerFor(versionNeededByProducts(products) ?? 0);
  }

  /** Returns what `import` would do now, without changing anything. */
  preview(products: readonly InitialProduct[], fields?: ImportCommand['fields']): ImportOutcome {
    return this.machine.ledger.planImport({ products, productsMax, fields });
  }

  /**
   * Imports the products. Resolves when no cache can still serve an old price, or "not found" for a new toy.
   *
   * @param deadline - The deadline of the proposal, as for `ReplicatedLog.propose`.
   */
  async import(
    products: readonly InitialProduct[],
    deadline?: number,
    fields?: ImportCommand['fields'],
  ): Promise<ImportOutcome> {
    // One request per cache invalidates all products. It is sent even if nothing changed, because an earlier attempt
    // may have ended before the caches acknowledged it.
    const { result } = await this.publisher.mutate<StockResult>(wholeCollection(productCollection), async () => {
      const { index, result } = await this.prices.proposeChange(
        { kind: 'import', products, productsMax, fields },
        { deadline, needs: versionNeededByProducts(products) },
      );
      return { sequence: index, result };
    });
    if (result.kind === 'imported' || result.kind === 'too_many') return result;
    throw new Error(`An import had an unexpected result of the kind ${result.kind}.`);
  }
}
