import { Injectable } from '@nestjs/common';
import type { Version } from '@quorumkit/cache';
import { productsPerPage, type StockItem } from '@toystore/contracts';
import { CatalogEpoch } from '../opening/catalog-epoch.js';
import { itemOf } from '../stock/product-stock.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

/** The result of a read before the catalog has applied its log, when its local stock may be far out of date. */
export interface CatalogStarting {
  readonly kind: 'starting';
}

export type StockRead =
  | ({ readonly kind: 'stock'; readonly product: StockItem } & Version)
  | ({
      readonly kind: 'absent';
      /** A similar product name that the caller may have meant. */ readonly similar?: string | undefined;
    } & Version)
  | CatalogStarting;

export type StockListRead =
  | ({
      readonly kind: 'stock';
      readonly products: readonly StockItem[];
      /** The number of products on all pages. */ readonly total: number;
    } & Version)
  | CatalogStarting;

/**
 * Reads the stock together with its version. Both are read in the same turn of the event loop, so a cache can rely on
 * the value being exactly as recent as its version indicates.
 */
@Injectable()
export class ReadStock {
  constructor(
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
  ) {}

  /** The version that a read would have now. Undefined while the catalog is starting. */
  get version(): Version | undefined {
    const epoch = this.epoch.current;
    return epoch === undefined ? undefined : { epoch, sequence: this.machine.ledger.sequence };
  }

  /** @param page - Starts at 1, with `productsPerPage` products per page. Omit it to list all products. */
  list(page?: number): StockListRead {
    const epoch = this.epoch.current;
    if (epoch === undefined) return { kind: 'starting' };
    const { ledger } = this.machine;
    const all = ledger.list();
    const listed = page === undefined ? all : all.slice((page - 1) * productsPerPage, page * productsPerPage);
    return { kind: 'stock', products: listed.map(itemOf), total: all.length, epoch, sequence: ledger.sequence };
  }

  /** @param name - Undefined if the requested name is not a valid product name. */
  product(name: string | undefined): StockRead {
    const epoch = this.epoch.current;
    if (epoch === undefined) return { kind: 'starting' };
    const { ledger } = this.machine;
    const at = { epoch, sequence: ledger.sequence };
    if (name === undefined) return { kind: 'absent', ...at };
    const product = ledger.find(name);
    return product === undefined
      ? { kind: 'absent', similar: ledger.findSimilar(name), ...at }
      : { kind: 'stock', product: itemOf(product), ...at };
  }
}
