import {
  addToSoldDigest,
  digestIdOfSale,
  emptySoldDigest,
  type OrderContent,
  type SaleResult,
  type ShopSettings,
  unreachable,
} from '@toystore/contracts';
import { noFieldLeft, type WithEveryField } from '../../upgrade/snapshot-fields.js';
import { planImport } from './plan-import.js';
import { SimilarNames } from './similar-names.js';
import { DebitMemory } from './legacy/debit-memory.js';
import { invariant } from './invariant.js';
import {
  adjust,
  checked,
  itemOf,
  type ProductFigures,
  reinstate,
  rejectUnknownFields,
  reprice,
  restock,
  sell,
  stockOf,
  withDetails,
} from './product-stock.js';
import type {
  CorrectCommand,
  CorrectionVerdict,
  DebitCommand,
  DeliverCommand,
  ImportCommand,
  ImportOutcome,
  InitialProduct,
  RestockCommand,
  SalesCommand,
  SessionCommand,
  StockEntry,
  StockResult,
} from './stock-command.js';
import { SalesSessions } from './sales-sessions.js';
import { isStockSnapshot, type StockSnapshot } from './stock-snapshot.js';

/**
 * The catalog's state: the stock of every product, and its recent sales. The state depends only on the log.
 *
 * An order takes stock in one of two ways, which both end in `sellOne`:
 *
 * - The order leader opens a sales session, which the log calls a `till`, and sends numbered `sales` in it.
 * - Release 0.1.0 sent a `debit` for an order that it had already logged. `legacy` executes each debit once.
 */
export class StockLedger {
  /** Applies the entries with which release 0.1.0 deducted stock. */
  readonly legacy: DebitMemory = new DebitMemory((order, digestId) => this.sellOne(order, digestId));
  /** A `Map` preserves the order of the stock file, which is the order in which the catalog lists products. */
  private readonly products = new Map<string, ProductFigures>();
  /** The stock counters of removed products, kept because their orders still exist. Disjoint from `products`. */
  private readonly removed = new Map<string, ProductFigures>();
  private readonly similarNames = new SimilarNames();
  private readonly sessions = new SalesSessions();
  private loaded = false;
  private hasCorrections = false;
  private hasDeliveries = false;
  private lastIndex = 0;
  private highestTerm = 0;
  private soldCount = 0;
  private digest = emptySoldDigest;
  private longestLease: number | undefined;
  private shopSettings: StockSnapshot['settings'];
  /** The catalog's term in the last entry since the start or the last snapshot. */
  private entryTerm = 0;

  apply({ index, term = 0, command }: StockEntry): StockResult {
    invariant(index > this.lastIndex, `entry ${index} comes after entry ${this.lastIndex}`);
    this.lastIndex = index;
    this.entryTerm = term;
    switch (command.kind) {
      case 'load':
        return { kind: 'loaded', first: this.load(command.products) };
      case 'debit':
        return this.debit(command);
      case 'till':
        return this.openSession(command);
      case 'sales':
        return this.sellBatch(command);
      case 'restock':
        return { kind: 'restocked', names: this.restock(command) };
      case 'lease':
        this.longestLease = command.longestMs;
        return { kind: 'lease-recorded' };
      case 'version':
        if ('settings' in command) this.shopSettings = { term, values: { ...this.settings, ...command.settings } };
        return { kind: 'version-recorded' };
      case 'import':
        return this.import(command);
      case 'correct':
        return { kind: 'correction', correction: command.correction, verdict: this.correct(command) };
      case 'deliver':
        return { kind: 'correction', correction: command.delivery, verdict: this.deliver(command) };
      default:
        return unreachable(command);
    }
  }

  /** Returns what an import would do to the current state, without changing it. */
  planImport({ products, productsMax, fields }: Omit<ImportCommand, 'kind'>): ImportOutcome {
    const plan = planImport({ find: (name) => this.products.get(name), count: this.products.size }, products, fields);
    const count = this.products.size + plan.added.length;
    return count > productsMax ? { kind: 'too_many', count } : { kind: 'imported', plan };
  }

  /** Returns what a delivery would do to the current state, without changing it. */
  planDelivery({ delivery: { name, units, priceCents }, quantityMax }: DeliverCommand): CorrectionVerdict {
    const product = this.products.get(name);
    if (product === undefined) return { kind: this.removed.has(name) ? 'removed' : 'unknown' };
    const before = itemOf(product);
    const quantity = before.quantity + units;
    if (quantity < 0 || quantity > quantityMax) return { kind: 'out_of_range', stock: before.quantity };
    const after = { ...before, quantity, priceCents: priceCents ?? before.priceCents };
    return { kind: 'corrected', before, after, first: !this.hasDeliveries };
  }

  get isLoaded(): boolean {
    return this.loaded;
  }

  /** The position of this state in the catalog's history: the index of the last command applied. */
  get sequence(): number {
    return this.lastIndex;
  }

  /** The highest term seen from an order leader. Requests with a lower term are rejected. */
  get term(): number {
    return this.highestTerm;
  }

  /** The number of orders that were sold, by debits or in sales sessions. */
  get soldDebits(): number {
    return this.soldCount;
  }

  /**
   * A digest of the id, product name and quantity of every sale. When no order is in flight, it equals the order
   * ledger's digest.
   */
  get soldDigest(): string {
    return this.digest;
  }

  /**
   * The longest duration of any lease that a cache may hold, in ms, as recorded by this or an earlier catalog process.
   */
  get longestLeaseMs(): number | undefined {
    return this.longestLease;
  }

  get settings(): ShopSettings {
    return this.shopSettings?.values ?? {};
  }

  /** Whether the log's last term stored no settings although an earlier one did, as in a folder that 0.10.0 led last. */
  get areSettingsOutdated(): boolean {
    return this.entryTerm > (this.shopSettings?.term ?? Infinity);
  }

  find(name: string): ProductFigures | undefined {
    return this.products.get(name);
  }

  /** Returns the name of a product that is similar to `name`, as a suggestion when `name` does not exist. */
  findSimilar(name: string): string | undefined {
    return this.similarNames.find(name);
  }

  list(): readonly ProductFigures[] {
    return [...this.products.values()];
  }

  /** The products that a mistyped or incomplete name may mean, best match first. */
  searchSimilar(name: string, countMax: number): readonly string[] {
    return this.similarNames.search(name, countMax);
  }

  isRemoved(name: string): boolean {
    return this.removed.has(name);
  }

  /** The stock counters of the products that were removed and not brought back. Their stock is 0. */
  listRemoved(): readonly ProductFigures[] {
    return [...this.removed.values()];
  }

  outOfStock(): readonly string[] {
    return this.list()
      .filter((product) => product.current === 0)
      .map((product) => product.name);
  }

  snapshot(): StockSnapshot {
    const till = this.sessions.contents();
    const snapshot = {
      version: this.hasCorrections ? 3 : till === undefined ? 1 : 2,
      sequence: this.lastIndex,
      loaded: this.loaded,
      term: this.highestTerm,
      settledThrough: this.legacy.settledThrough,
      soldDebits: this.soldCount,
      soldDigest: this.digest,
      products: this.list(),
      debits: this.legacy.values(),
      ...(this.longestLease !== undefined && { longestLeaseMs: this.longestLease }),
      ...(till && { till, openCosts: this.sessions.openCosts() }),
      ...(this.hasCorrections && { removed: this.listRemoved() }),
      ...(this.hasDeliveries && { hasDeliveries: true as const }),
      ...(this.shopSettings && { settings: this.shopSettings }),
    } as const;
    return snapshot satisfies WithEveryField<StockSnapshot, typeof snapshot>;
  }

  restore(stored: unknown): void {
    invariant(
      isStockSnapshot(stored),
      'a snapshot of the stock must have version 1, 2 or 3; this one was written by other software',
    );
    const {
      version,
      sequence,
      loaded,
      term,
      settledThrough,
      soldDebits,
      soldDigest,
      products,
      debits,
      longestLeaseMs,
      till,
      openCosts,
      removed = [],
      hasDeliveries = false,
      settings,
      ...unread
    } = stored;
    noFieldLeft(unread);
    rejectUnknownFields(products);
    this.lastIndex = sequence;
    this.loaded = loaded;
    this.highestTerm = term;
    this.soldCount = soldDebits;
    this.digest = soldDigest;
    this.longestLease = longestLeaseMs;
    this.shopSettings = settings;
    this.products.clear();
    this.similarNames.clear();
    for (const product of products) this.add(checked(product));
    this.hasCorrections = version === 3;
    this.hasDeliveries = hasDeliveries;
    this.removed.clear();
    for (const product of removed) this.removed.set(product.name, checked(product));
    this.legacy.restore(settledThrough, debits);
    this.sessions.restore(till, openCosts);
  }

  private load(products: readonly InitialProduct[]): boolean {
    if (this.loaded) return false;
    this.loaded = true;
    for (const product of products) this.add(stockOf(product, this.lastIndex));
    return true;
  }

  private import(command: ImportCommand): ImportOutcome {
    const result = this.planImport(command);
    if (result.kind === 'too_many') return result;
    for (const product of result.plan.added) {
      const removed = this.removed.get(product.name);
      this.removed.delete(product.name);
      this.add(removed ? reinstate(removed, product, this.lastIndex) : stockOf(product, this.lastIndex));
    }
    for (const { name, toCents } of result.plan.repriced) {
      const product = this.products.get(name);
      if (product !== undefined) this.products.set(name, reprice(product, toCents));
    }
    for (const { name, details } of result.plan.updated ?? []) {
      const product = this.products.get(name);
      if (product !== undefined) this.products.set(name, withDetails(product, details));
    }
    return result;
  }

  private correct({ correction, removedMax }: CorrectCommand): CorrectionVerdict {
    const { name } = correction;
    const product = this.products.get(name);
    if (product === undefined) return { kind: this.removed.has(name) ? 'removed' : 'unknown' };
    if (correction.action === 'remove' && this.removed.size >= removedMax) return { kind: 'too_many_removed' };
    const before = itemOf(product);
    const first = !this.hasCorrections;
    this.hasCorrections = true;
    if (correction.action === 'remove') {
      this.products.delete(name);
      this.similarNames.delete(name);
      this.removed.set(name, adjust(product, 0, this.lastIndex));
      return { kind: 'corrected', before, first };
    }
    const { quantity = before.quantity, priceCents = before.priceCents } = correction;
    this.products.set(name, reprice(adjust(product, quantity, this.lastIndex), priceCents));
    return { kind: 'corrected', before, after: { ...before, quantity, priceCents }, first };
  }

  private deliver(command: DeliverCommand): CorrectionVerdict {
    const verdict = this.planDelivery(command);
    if (verdict.kind !== 'corrected') return verdict;
    const { name, quantity, priceCents } = verdict.after as InitialProduct;
    const product = this.products.get(name) as ProductFigures;
    this.products.set(name, reprice(adjust(product, quantity, this.lastIndex), priceCents));
    this.hasCorrections = this.hasDeliveries = true;
    return verdict;
  }

  private add(product: ProductFigures): void {
    this.products.set(product.name, product);
    this.similarNames.add(product.name);
  }

  private debit(command: DebitCommand): StockResult {
    // Deduplication by debit id is what prevents double sales. This term check only stops a deposed leader early.
    if (command.term < this.highestTerm) return { kind: 'fenced', term: this.highestTerm };
    this.highestTerm = command.term;
    return { kind: 'debited', answers: this.legacy.apply(command) };
  }

  private openSession({ term }: SessionCommand): StockResult {
    if (term < this.highestTerm) return { kind: 'fenced', term: this.highestTerm };
    this.highestTerm = term;
    return { kind: 'till', ...this.sessions.open(this.lastIndex) };
  }

  /** A sale that the leader sends again gets its stored result, and takes no further stock. */
  private sellBatch({ term, till, first, recordedThrough, orders }: SalesCommand): StockResult {
    if (term < this.highestTerm) return { kind: 'fenced', term: this.highestTerm };
    if (!this.sessions.takes({ till, first })) return { kind: 'closed' };
    this.sessions.forgetThrough(recordedThrough);
    const results = orders.map((order, offset): SaleResult => {
      const number = first + offset;
      const known = this.sessions.resultOf(number);
      if (known !== undefined) return known;
      return this.sessions.record({ ...order, ...this.sellOne(order, digestIdOfSale(number)) });
    });
    return { kind: 'sold', outcomes: results.map(({ outcome }) => outcome), results };
  }

  /** @param digestId - The id under which the sale enters `soldDigest`. */
  private sellOne({ name, quantity }: Pick<OrderContent, 'name' | 'quantity'>, digestId: number): SaleResult {
    const product = this.products.get(name);
    if (product === undefined) return { outcome: 'unknown_product' };
    const rest = sell(product, quantity, this.lastIndex);
    if (rest === undefined) return { outcome: 'insufficient_stock' };
    this.products.set(name, rest);
    this.soldCount += 1;
    this.digest = addToSoldDigest(this.digest, { intent: digestId, name, quantity });
    return { outcome: 'sold', costCents: product.priceCents * quantity };
  }

  private restock({ names, level }: RestockCommand): readonly string[] {
    const restocked: string[] = [];
    for (const name of names) {
      const product = this.products.get(name);
      const filled = product && restock(product, level, this.lastIndex);
      if (filled === undefined) continue;
      this.products.set(name, filled);
      restocked.push(name);
    }
    return restocked;
  }
}
