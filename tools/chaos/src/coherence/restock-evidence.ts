import { type CatalogVersion, isOlder } from '../verdict/catalog-version.js';
import type { KnownStock, StockBound } from '../verdict/stock-bound.js';

/** The state of all products at one catalog version. */
export interface SeenList {
  readonly version: CatalogVersion;
  /** Each product's number of sold units plus restocks so far. A product is omitted if that number is ambiguous. */
  readonly positions: ReadonlyMap<string, number>;
}

export interface AcknowledgedRestocking {
  readonly name: string;
  readonly known: KnownStock;
}

interface SeenRestocking extends AcknowledgedRestocking {
  /** The catalog sequence number by which the restock had been applied. */
  readonly appliedBy: number;
}

/**
 * Infers from product lists which restocks have been acknowledged. The catalog does not report this, but its restock
 * rounds never overlap. Once a later round is visible, the caches have acknowledged the previous round or their leases
 * have expired. The inference may be late, but is never early.
 *
 * This holds only within one run of the catalog, because a catalog that was killed while waiting has acknowledged
 * nothing. It assumes that no round fails after its commit, which can happen during a shutdown.
 */
export class RestockEvidence {
  private last: CatalogVersion | undefined;
  private readonly seen = new Map<string, { readonly position: number; readonly sequence: number }>();
  private pending: SeenRestocking[] = [];

  constructor(private readonly bound: Pick<StockBound, 'restockingBefore'>) {}

  /** Takes a product list, and returns the restocks whose cache invalidation it newly proves to be complete. */
  note({ version, positions }: SeenList): readonly AcknowledgedRestocking[] {
    // Ignore a product list that is older than one already seen, because it has no new information.
    if (this.last !== undefined && isOlder(version, this.last)) return [];
    if (this.last?.epoch !== version.epoch) this.forget();
    this.last = version;
    let roundsOverThrough = -1;
    const found: SeenRestocking[] = [];
    for (const [name, position] of positions) {
      const before = this.seen.get(name);
      this.seen.set(name, { position, sequence: version.sequence });
      if (before === undefined) continue;
      const restockedTo = this.bound.restockingBefore(name, position);
      if (restockedTo <= before.position) continue;
      // This restock was applied after version `before`. Restock batches never overlap, so all batches applied up to
      // that version have finished.
      roundsOverThrough = Math.max(roundsOverThrough, before.sequence);
      const known = { position: restockedTo, version: { epoch: version.epoch, sequence: before.sequence + 1 } };
      found.push({ name, known, appliedBy: version.sequence });
    }
    const acknowledged = this.pending.filter(({ appliedBy }) => appliedBy <= roundsOverThrough);
    this.pending = [...this.pending.filter(({ appliedBy }) => appliedBy > roundsOverThrough), ...found];
    return acknowledged;
  }

  private forget(): void {
    this.seen.clear();
    this.pending = [];
  }
}
