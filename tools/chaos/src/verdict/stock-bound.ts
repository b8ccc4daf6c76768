import { type CatalogVersion, isOlder, versionText } from './catalog-version.js';

/** The acknowledged writes that a read of the product must reflect. */
export interface KnownStock {
  /** The position in the product's history: the number of sold units plus restocks. See {@link StockBound}. */
  readonly position: number;
  /** The catalog's version at the last acknowledged write, if a response included it. */
  readonly version: CatalogVersion | undefined;
}

/** A product's stock as a response reports it. */
export interface ShownStock {
  readonly quantity: number;
  /** The version in the response's entity tag. Undefined if the tag was not read. */
  readonly version?: CatalogVersion | undefined;
}

interface ProductState {
  readonly level: number;
  /** The number of units that shoppers have tried to order. */
  attempted: number;
  sold: number;
  /** The number of sold units plus restocks, up to the latest acknowledged sale or restock. */
  position: number;
  version: CatalogVersion | undefined;
}

/**
 * Bounds the stock that a read may return. The response must reflect every write that was acknowledged before the
 * request, and no sale that had not been requested when the response arrived.
 *
 * A product starts at its restock level and is restocked only at zero. Its history is therefore one sequence of steps,
 * in which each sold unit and each restock is a step. With level 2, the stock is 2, 1, 0, 2, 1, 0, 2 … Acknowledged
 * writes give a lower bound on the position. All orders sent so far, plus a following restock, give an upper bound. Old
 * stock that equals valid stock after a restock is detected by its version, which must not be older than the last
 * acknowledged write.
 *
 * This class does not check for overselling. `lab verify` does that from the logs.
 */
export class StockBound {
  private readonly books = new Map<string, ProductState>();

  learn(name: string, level: number): void {
    if (this.books.has(name)) return;
    this.books.set(name, { level, attempted: 0, sold: 0, position: 0, version: undefined });
  }

  /** Records that an order is about to be sent for the first time. */
  attempted(name: string, quantity: number): void {
    this.book(name).attempted += quantity;
  }

  /** Records that an order was definitively rejected. */
  refused(name: string, quantity: number): void {
    this.book(name).attempted -= quantity;
  }

  /** Records an acknowledged sale. `version` is the catalog's version after the sale, if the response included it. */
  sold(name: string, quantity: number, version?: CatalogVersion): void {
    const book = this.book(name);
    book.sold += quantity;
    // Count the sold units plus the restocks between them. If the last unit was just sold, its restock may be pending.
    const position = book.sold === 0 ? 0 : book.sold + Math.floor((book.sold - 1) / book.level);
    advance(book, { position, version });
  }

  /** Records an acknowledged restock. `known` is the product's state immediately after it. */
  restocked(name: string, known: KnownStock): void {
    advance(this.book(name), known);
  }

  /** Returns the writes that a read sent now must reflect. */
  known(name: string): KnownStock {
    const { position, version } = this.book(name);
    return { position, version };
  }

  /**
   * Describes the violation in a response that has just arrived, if any. `known` is the state when its request was
   * sent.
   */
  judge(name: string, shown: ShownStock, known: KnownStock): string | undefined {
    const book = this.book(name);
    const { quantity } = shown;
    const latest = latestPosition(book);
    if (quantity < 0 || quantity > book.level) {
      return `shown ${quantity} × ${name}, although the stock never exceeds ${book.level}.`;
    }
    const next = firstShowing(book, quantity, known.position);
    if (next > latest) {
      const before = next - restockCycleLength(book);
      const isOld = before >= 0 && known.position - before <= next - latest;
      return isOld
        ? `shown ${quantity} × ${name}; at the time of the request, acknowledged sales and restockings had left ${quantityAt(book, known.position)}.`
        : `shown ${quantity} × ${name}, although all orders ever sent leave ${quantityAt(book, latest)}.`;
    }
    if (shown.version !== undefined && known.version !== undefined && isOlder(shown.version, known.version)) {
      return (
        `shown ${quantity} × ${name} of version ${versionText(shown.version)}; at the time of the request, a change of version ` +
        `${versionText(known.version)} had been acknowledged.`
      );
    }
    return undefined;
  }

  /**
   * Infers the number of sold units plus restocks from a returned quantity. Undefined unless exactly one number fits.
   */
  locate(name: string, quantity: number, known: KnownStock): number | undefined {
    const book = this.book(name);
    if (quantity < 0 || quantity > book.level) return undefined;
    const latest = latestPosition(book);
    const first = firstShowing(book, quantity, known.position);
    return first <= latest && first + restockCycleLength(book) > latest ? first : undefined;
  }

  /** Rounds `position` (sold units plus restocks) down to the latest restock, or to 0 if there was none. */
  restockingBefore(name: string, position: number): number {
    const around = restockCycleLength(this.book(name));
    return Math.floor(position / around) * around;
  }

  mayBeSoldOut(name: string): boolean {
    const book = this.book(name);
    return quantityAt(book, book.position) === 0;
  }

  private book(name: string): ProductState {
    const book = this.books.get(name);
    if (book === undefined) throw new RangeError(`The stock of ${name} at the start of the run is not known.`);
    return book;
  }
}

/** The length of one restock cycle: one step for each sold unit, and one for the restock. */
function restockCycleLength({ level }: ProductState): number {
  return level + 1;
}

function quantityAt(book: ProductState, position: number): number {
  return book.level - (position % restockCycleLength(book));
}

/** Returns the lowest count of sold units plus restocks, at least `from`, that leaves `quantity` in stock. */
function firstShowing(book: ProductState, quantity: number, from: number): number {
  const around = restockCycleLength(book);
  const offset = book.level - quantity;
  return from + ((((offset - from) % around) + around) % around);
}

/** The count of sold units plus restocks if every attempted order succeeded and every sell-out was restocked. */
function latestPosition({ attempted, level }: ProductState): number {
  return attempted + Math.floor(attempted / level);
}

function advance(book: ProductState, { position, version }: KnownStock): void {
  book.position = Math.max(book.position, position);
  if (version !== undefined && (book.version === undefined || isOlder(book.version, version))) book.version = version;
}
