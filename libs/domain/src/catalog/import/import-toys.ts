import { Injectable } from '@nestjs/common';
import { CachePublisher, wholeCollection } from '@quorumkit/cache';
import { productsMax, versionNeededByProducts } from '@toystore/contracts';
import { productCollection } from '../../products/product-key.js';
import { LogVersion } from '../../upgrade/log-version.js';
import { PriceGate } from '../prices/price-gate.js';
import type { ImportCommand, ImportOutcome, InitialProduct, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

interface RemovedToysPolicy {
  /** Whether the listed toys that were removed are added again. By default, they stay removed. */
  readonly bringBack?: boolean | undefined;
}

/** `leftOut` has the listed toys that stay removed. */
export type ToyImportOutcome = ImportOutcome & { readonly leftOut: readonly InitialProduct[] };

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
  preview(
    listed: readonly InitialProduct[],
    fields?: ImportCommand['fields'],
    policy: RemovedToysPolicy = {},
  ): ToyImportOutcome {
    const { products, leftOut } = this.select(listed, policy);
    return { ...this.machine.ledger.planImport({ products, productsMax, fields }), leftOut };
  }

  /**
   * Imports the products. Resolves when no cache can still serve an old price, or "not found" for a new toy.
   *
   * @param deadline - The deadline of the proposal, as for `ReplicatedLog.propose`.
   */
  async import(
    listed: readonly InitialProduct[],
    deadline?: number,
    fields?: ImportCommand['fields'],
    policy: RemovedToysPolicy = {},
  ): Promise<ToyImportOutcome> {
    let leftOut: readonly InitialProduct[] = [];
    // One request per cache invalidates all products. It is sent even if nothing changed, because an earlier attempt
    // may have ended before the caches acknowledged it.
    const { result } = await this.publisher.mutate<StockResult>(wholeCollection(productCollection), async () => {
      // A removal that is proposed but not yet applied precedes this entry, so the selection must wait for it.
      const { index, result } = await this.prices.proposeSettledChange(() => {
        const { products, ...rest } = this.select(listed, policy);
        leftOut = rest.leftOut;
        return { command: { kind: 'import', products, productsMax, fields }, needs: versionNeededByProducts(products) };
      }, deadline);
      return { sequence: index, result };
    });
    if (result.kind === 'imported' || result.kind === 'too_many') return { ...result, leftOut };
    throw new Error(`An import had an unexpected result of the kind ${result.kind}.`);
  }

  private select(
    listed: readonly InitialProduct[],
    { bringBack = false }: RemovedToysPolicy,
  ): Record<'products' | 'leftOut', readonly InitialProduct[]> {
    const { products = [], leftOut = [] } = Object.groupBy(listed, ({ name }) =>
      !bringBack && this.machine.ledger.isRemoved(name) ? 'leftOut' : 'products',
    );
    return { products, leftOut };
  }
}
