import { Injectable } from '@nestjs/common';
import type { Unavailable } from '@toystore/contracts';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { NextFlight } from '../catalog/next-flight.js';
import { type PreparedList, prepareList } from './prepared-list.js';
import { RebuildBudget } from './rebuild-budget.js';

interface CurrentList {
  readonly kind: 'list';
  readonly list: PreparedList;
  /** The catalog's ETag. */
  readonly catalogTag: string | undefined;
}

/**
 * Builds each version of a list once. No list is stale, because a caller receives it only after the catalog has sent or
 * confirmed it, in response to a request that started after the call. That needs no lease and no invalidation. A
 * list that has exhausted the `RebuildBudget` delays that request, so its callers receive a later version.
 */
@Injectable()
export class ProductLists {
  /** By page number. Concurrent callers that want the same page share a request. */
  private readonly flights = new Map<number | undefined, NextFlight<CurrentList | Unavailable>>();
  private readonly latest = new Map<number | undefined, CurrentList>();

  constructor(
    private readonly catalog: CatalogReader,
    private readonly budget: RebuildBudget,
  ) {}

  /** @param page from 1 to `pagesMax`; if omitted, the list has all products */
  current(page?: number): Promise<CurrentList | Unavailable> {
    const flights =
      this.flights.get(page) ??
      new NextFlight(
        () => this.read(page),
        () => this.budget.delayMs(page),
      );
    this.flights.set(page, flights);
    return flights.run();
  }

  private async read(page: number | undefined): Promise<CurrentList | Unavailable> {
    const known = this.latest.get(page);
    const response = await this.catalog.list({ page, knownTag: known?.catalogTag });
    if (response.kind === 'unavailable') return response;
    // The client reports `unchanged` only for a request with a tag.
    if (response.kind === 'unchanged') return known as CurrentList;
    const current: CurrentList = { kind: 'list', list: prepareList(response.list), catalogTag: response.tag };
    this.latest.set(page, current);
    this.budget.charge(page, { toyCount: response.list.products.length });
    return current;
  }
}
