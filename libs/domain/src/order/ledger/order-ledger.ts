import type { SnapshotParts } from '@quorumkit/leader';
import { addToSoldDigest, digestIdOfSale, emptySoldDigest, unreachable } from '@toystore/contracts';
import { noFieldLeft, type WithEveryField } from '../../upgrade/snapshot-fields.js';
import { factOfKey, factOfOrder } from './hashed-facts.js';
import { invariant } from './invariant.js';
import { KeyMemory } from './key-memory.js';
import { decodeFirstFormat, type FirstFormat, isFirstFormat } from './legacy/first-snapshot-format.js';
import { LegacyOrders } from './legacy/legacy-orders.js';
import type {
  Applied,
  KeyLookup,
  OrderCommand,
  OrderEntry,
  RecordedSale,
  SalesCommand,
  SettledOrder,
  Settlement,
  SettlementFacts,
} from './order-command.js';
import { type CommonContents, decodeSnapshot, encodeSnapshot } from './order-snapshot.js';
import { type PlacedOrder, PlacedOrders } from './placed-orders.js';
import { verdictFor } from './settlement.js';
import { StateHash } from './state-hash.js';

/**
 * The store guarantees to retain an idempotency key for 24 hours after its order finished. Log time (the clock derived
 * from log entries) can gain one hour per day while a wall clock is ahead, so 25 of its hours are at least 24 real
 * hours. This value must be the same on every replica, and must never change.
 */
const keyRetentionMs = 25 * 60 * 60 * 1000;

/**
 * Applying a log entry deletes at most this many expired idempotency keys, plus `keysExpiredPerSaleMax` for each sale
 * in the entry. The limit is high enough that deletion always catches up with new keys.
 */
const keysExpiredPerEntryMax = 16;
/** How many more expired idempotency keys may be deleted for each sale in the log entry that is being applied. */
const keysExpiredPerSaleMax = 2;

/**
 * The state that the order group replicates: the placed orders and the used idempotency keys. It depends only on the
 * log, so replicas that have applied the same entries are equal.
 */
export class OrderLedger {
  /** Opens the entries and snapshots of release 0.1.0. */
  readonly legacy: LegacyOrders;
  private readonly orders = new PlacedOrders();
  private readonly keys: KeyMemory;
  private readonly stateHash = new StateHash();
  private soldDigestValue = emptySoldDigest;
  private lastIndex = 0;
  private lastSale: number | undefined;

  /**
   * @param retentionMs - How long keys are retained. Only tests change it, because replicas with different values would
   * diverge.
   */
  constructor(retentionMs: number = keyRetentionMs) {
    this.keys = new KeyMemory(retentionMs);
    this.legacy = new LegacyOrders({
      orders: this.orders,
      keys: this.keys,
      stateHash: this.stateHash,
      lastIndex: () => this.lastIndex,
      lookup: (key, fingerprint) => this.lookup(key, fingerprint),
      settle: (sale, digestId, facts) => this.settle(sale, digestId, facts),
    });
  }

  apply(entry: OrderEntry): Applied {
    invariant(entry.index > this.lastIndex, `entry ${entry.index} comes after entry ${this.lastIndex}`);
    this.lastIndex = entry.index;
    for (const key of this.keys.expire(entry.time, keysExpiredBy(entry.command))) this.stateHash.remove(factOfKey(key));
    switch (entry.command.kind) {
      case 'sales': {
        const settled = this.recordSales(entry.command, entry.time);
        return { result: { kind: 'settled', count: settled.length }, settled };
      }
      case 'version':
        return { result: { kind: 'settled', count: 0 }, settled: [] };
      case 'intent':
      case 'outcomes':
        return this.legacy.apply(entry.command, entry);
      default:
        return unreachable(entry.command);
    }
  }

  lookup(key: string, fingerprint: string): KeyLookup {
    const open = this.legacy.lookup(key, fingerprint);
    if (open !== undefined) return open;
    const finished = this.keys.find(key);
    if (finished === undefined) return { kind: 'unknown' };
    const settlement = verdictFor(finished, fingerprint);
    return settlement === undefined ? { kind: 'conflict' } : { kind: 'finished', settlement };
  }

  /**
   * The catalog numbers its sales, and the ledger contains all of them up to this number. It is undefined until the
   * first `sales` log entry is applied. From then on, every member supports such entries.
   */
  get salesThrough(): number | undefined {
    return this.lastSale;
  }

  get orderCount(): number {
    return this.orders.count;
  }

  get hasOptionalContent(): boolean {
    return this.orders.hasOptionalContent;
  }

  get hasComputed(): PlacedOrders['hasComputed'] {
    return this.orders.hasComputed;
  }

  /** The number of unexpired idempotency keys of finished orders. */
  get keyCount(): number {
    return this.keys.size;
  }

  /** The memory used by the idempotency keys of finished orders, in bytes. */
  get keyBytes(): number {
    return this.keys.bytes;
  }

  findOrder(number: number): PlacedOrder | undefined {
    return this.orders.find(number);
  }

  ordersFrom(first: number, countMax: number): readonly PlacedOrder[] {
    return this.orders.slice(first, countMax);
  }

  /** A digest of which of the first `orderCount` orders have a time. Only an installed snapshot can change it. */
  timesCoverage(orderCount: number): string {
    return this.orders.timesCoverage(orderCount);
  }

  soldByProduct(): readonly { readonly name: string; readonly quantity: number }[] {
    return this.orders.soldByProduct();
  }

  /**
   * A digest of the sale's id, product name and quantity of every placed order. When no order is in flight, it equals
   * the catalog's digest of its sales.
   */
  get soldDigest(): string {
    return this.soldDigestValue;
  }

  /** A hash of the applied state, except the computed fields of orders, which a stored snapshot may lack. */
  get hash(): string {
    return this.stateHash.hex;
  }

  /**
   * @param parts - Storage outside the snapshot for blocks of orders and idempotency keys that will no longer change.
   * Without it, the snapshot contains all blocks inline.
   */
  snapshot(parts?: SnapshotParts): unknown {
    const { lastSale: salesThrough, orders, keys } = this;
    const common = this.commonContents();
    return encodeSnapshot({ ...common, salesThrough, orders: orders.contents(), keys: keys.contents() }, parts);
  }

  restore(stored: unknown, parts?: SnapshotParts): void {
    if (isFirstFormat(stored)) return this.restoreFirstFormat(stored);
    const { salesThrough, orders, keys, ...common } = decodeSnapshot(stored, parts);
    this.restoreCommon(common);
    this.lastSale = salesThrough;
    this.orders.replaceBy(orders);
    this.keys.replaceBy(keys);
  }

  /** Recomputes the hash from the entire state. If the result differs from `hash`, the ledger is corrupt. */
  recomputeHash(): string {
    const hash = new StateHash();
    for (let number = 0; number < this.orderCount; number++)
      hash.add(factOfOrder(this.findOrder(number) as PlacedOrder));
    for (const fact of this.legacy.hashedFacts()) hash.add(fact);
    for (const key of this.keys.values()) hash.add(factOfKey(key));
    return hash.hex;
  }

  private commonContents(): CommonContents {
    const { lastIndex, soldDigest, hash } = this;
    const contents = { lastIndex, soldDigest, hash, open: this.legacy.openIntents() };
    return contents satisfies WithEveryField<CommonContents, typeof contents>;
  }

  private restoreCommon({ lastIndex, soldDigest, hash, open, ...unread }: CommonContents): void {
    noFieldLeft(unread);
    this.lastIndex = lastIndex;
    this.soldDigestValue = soldDigest;
    this.stateHash.replaceBy(hash);
    this.legacy.restoreIntents(open);
  }

  private restoreFirstFormat(stored: FirstFormat): void {
    const { salesThrough, orders, finished, ...common } = decodeFirstFormat(stored);
    this.restoreCommon(common);
    this.lastSale = salesThrough;
    this.legacy.restoreOrdersAndKeys(orders, finished);
    const hash = this.recomputeHash();
    invariant(hash === stored.hash, `the restored state hashes to ${hash}, its snapshot says ${stored.hash}`);
  }

  /**
   * Applies the sales that are not recorded yet. A leader that does not know whether an entry was committed proposes
   * its sales again, and each sale must count only once.
   */
  private recordSales({ first, sales, version, recordedAt }: SalesCommand, time: number): readonly SettledOrder[] {
    const next = this.lastSale === undefined ? first : Math.max(first, this.lastSale + 1);
    const facts: SettlementFacts = { time, version, recordedAt };
    const settled = sales
      .slice(next - first)
      .map((sale, offset) => this.settle(sale, digestIdOfSale(next + offset), facts));
    this.lastSale = next + settled.length - 1;
    return settled;
  }

  /** Stores an order's outcome under its key, and places the order if it was sold. */
  private settle(sale: RecordedSale, digestId: number, facts: SettlementFacts): SettledOrder {
    const { key, fingerprint } = sale;
    const settlement = this.placeIfSold(sale, digestId, facts);
    const record = { key, fingerprint, settlement, finishedAt: facts.time };
    this.keys.remember(record);
    this.stateHash.add(factOfKey(record));
    return { digestId, key, fingerprint, settlement };
  }

  private placeIfSold(sale: RecordedSale, digestId: number, { version, recordedAt }: SettlementFacts): Settlement {
    const { outcome, name, quantity } = sale;
    switch (outcome) {
      case 'sold': {
        const number = this.orders.place(sale, recordedAt);
        this.stateHash.add(factOfOrder({ number, ...sale }));
        this.soldDigestValue = addToSoldDigest(this.soldDigestValue, { intent: digestId, name, quantity });
        return version === undefined ? { kind: 'placed', number } : { kind: 'placed', number, version };
      }
      case 'insufficient_stock':
      case 'unknown_product':
        return { kind: 'refused', reason: outcome };
      default:
        return unreachable(outcome);
    }
  }
}

function keysExpiredBy(command: OrderCommand): number {
  if (command.kind !== 'sales') return keysExpiredPerEntryMax;
  // A `sales` entry without sales only initializes the sale counter. It expires no idempotency keys, so that the state
  // hash of an idle store does not change.
  return command.sales.length === 0 ? 0 : keysExpiredPerEntryMax + keysExpiredPerSaleMax * command.sales.length;
}
