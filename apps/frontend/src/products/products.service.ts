import { Injectable } from '@nestjs/common';
import { absent, versioned } from '@quorumkit/cache';
import { type ProductAnswer, type ProductName, type Unavailable, unreachable } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { entityTag } from './entity-tag.js';
import type { PreparedList } from './prepared-list.js';
import { ProductLists } from './product-lists.js';
import { productView } from './product-mapping.js';
import { SuggestionsService } from './suggestions.service.js';
import { unknownProduct } from './unknown-product.js';

/** A product's response, and the `ETag` that identifies it. */
export interface TaggedProduct {
  readonly body: ProductAnswer;
  readonly etag: string;
}

/** A product or a "not found" result, with the catalog version at which it was read. */
export type ProductResult = ReturnType<typeof versioned<TaggedProduct> | typeof absent>;

/** Reads products from the catalog. Both methods report a failure by throwing a `ProblemError`. */
@Injectable()
export class ProductsService {
  constructor(
    private readonly catalog: CatalogReader,
    private readonly lists: ProductLists,
    private readonly suggestions: SuggestionsService,
  ) {}

  /** @param page the page number, starting at 1; if omitted, all products are returned */
  async list(page?: number): Promise<PreparedList> {
    const response = await this.lists.current(page);
    if (response.kind === 'unavailable') throw unavailable(response);
    return response.list;
  }

  /**
   * Returns the product or a "not found" result, with the catalog's version, for `CacheInterceptor` to store. If a
   * similar name exists, it throws a 404 that suggests that name instead.
   *
   * With `hasMinimumVersion`, cached "did you mean" suggestions are bypassed, because they may be older than the
   * catalog version that the client requires.
   */
  async find(name: ProductName, { hasMinimumVersion = false } = {}): Promise<ProductResult> {
    const suggestion = hasMinimumVersion ? undefined : await this.suggestions.cached(name);
    if (suggestion !== undefined) throw unknownProduct(name, suggestion);
    const response = await this.catalog.product(name);
    switch (response.kind) {
      case 'stock': {
        const body = { data: productView(response.stock) };
        return versioned({ body, etag: entityTag(response.stock, JSON.stringify(body)) }, response.stock);
      }
      case 'absent':
        if (response.similar === undefined) return absent(response);
        // A cached `absent` has no value, so it cannot carry a suggestion. That has a cache entry of its own.
        await this.suggestions.remember(name, response.similar, response);
        throw unknownProduct(name, response.similar);
      case 'unavailable':
        throw unavailable(response);
      default:
        return unreachable(response);
    }
  }
}

function unavailable({ detail, retryAfterMs }: Unavailable): ProblemError {
  return new ProblemError('unavailable', detail, { retryAfterMs: retryAfterMs ?? 1000 });
}
