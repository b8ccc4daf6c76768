import { CACHE_MANAGER } from '@nestjs/cache-manager';
import { Inject, Injectable } from '@nestjs/common';
import { type Version, versioned } from '@quorumkit/cache';
import { productKey } from '@toystore/domain/products';
import type { Cache } from 'cache-manager';
import { CatalogReader } from '../catalog/catalog-reader.js';

/**
 * Provides "did you mean" suggestions. A suggestion is cached until an import or a removal invalidates the products.
 */
@Injectable()
export class SuggestionsService {
  constructor(
    @Inject(CACHE_MANAGER) private readonly cache: Cache,
    private readonly catalog: CatalogReader,
  ) {}

  /** Suggests a product for a misspelled name. Undefined if none is similar or the catalog is unavailable. */
  async similarTo(name: string): Promise<string | undefined> {
    const cached = await this.cached(name);
    if (cached !== undefined) return cached;
    const absence = await this.catalog.absenceOf(name);
    if (absence?.similar !== undefined) await this.remember(name, absence.similar, absence);
    return absence?.similar;
  }

  /** Returns the cached "did you mean" suggestion for `name`. If there is one, no product has that name yet. */
  cached(name: string): Promise<string | undefined> {
    return this.cache.get<string>(keyOf(name));
  }

  /**
   * @param version the version of the catalog's response; the cache discards a suggestion that predates the latest
   * invalidation
   */
  async remember(name: string, similar: string, version: Version): Promise<void> {
    await this.cache.set(keyOf(name), versioned(similar, version));
  }
}

/**
 * Returns the cache key of a "did you mean" suggestion. It is in the products' collection, which imports and removals
 * invalidate. It is not the key of any product, because a name has no line break.
 */
function keyOf(name: string): string {
  return productKey(`${name}\nsuggestion`);
}
