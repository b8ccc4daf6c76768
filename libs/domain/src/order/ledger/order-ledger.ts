import type { SnapshotParts } from '@quorumkit/leader';
import { addToSoldDigest, emptySoldDigest, keyedOrderOf, unreachable } from '@toystore/contracts';
import { decodeFirstFormat, encodeFirstFormat, type FirstFormat } from './first-snapshot-format.js';
import { factOfIntent, factOfKey, factOfOrder } from './hashed-facts.js';
import { invariant } from './invariant.js';
import { KeyMemory } from './key-memory.js';
import { type OpenIntent, OpenIntents } from './open-intents.js';
import type {
  DebitOutcome,
  IntentCommand,
  IntentOutcome,
  OrderCommand,
  OrderCommandResult,
  OrderEntry,
  RecordedSale,
  SalesCommand,
  Settlement,
} from './order-command.js';
import { decodeSnapshot, encodeSnapshot } from './order-snapshot.js';
import { type PlacedOrder, PlacedOrders } from './placed-orders.js';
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

export type KeyLookup =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'open'; readonly intent: number }
  | { readonly kind: 'finished'; readonly settlement: Settlement }
  | { readonly kind: 'conflict' };

/** When the catalog's response to an order was applied (on the log's clock), and the catalog version in it. */
interface SettledAt {
  readonly time: number;
  readonly version: string | undefined;
}

/** An order whose outcome is being applied. `costCents` can be set only if it comes from a `sales` log entry. */
type EndingOrder = OpenIntent & Pick<RecordedSale, 'costCents'>;

/** An order that received its outcome in the applied entry. */
export interface SettledIntent {
  /**
   * The id of the order's intent, which is the log entry that earlier releases write before a sale. The current release
   * writes no intents, so its orders use their negated sale number instead.
   */
  readonly intent: number;
  readonly key: string;
  readonly fingerprint: string;
  readonly settlement: Settlement;
}

export interface Applied {
  readonly result: OrderCommandResult;
  readonly settled: readonly SettledIntent[];
}

/**
 * The state that the order group replicates: the placed orders, the used idempotency keys and the open intents (orders
 * logged before their sale). It depends only on the log, so replicas that have applied the same entries are equal.
 *
 * An intent is settled once: the first outcome that is applied for it counts, and later ones change nothing. The
 * catalog also executes each intent id only once, so it is harmless if two leaders settle the same intent.
 */
export class OrderLedger {
  private readonly orders = new PlacedOrders();
  private readonly intents = new OpenIntents();
  private readonly keys: KeyMemory;
  private stateHash = new StateHash();
  private soldDigestValue = emptySoldDigest;
  private lastIndex = 0;
  private lastSale: number | undefined;

  /**
   * @param retentionMs - How long keys are retained. Only tests change it, because replicas with different values would
   * diverge.
   */
  constructor(retentionMs: number = keyRetentionMs) {
    this.keys = new KeyMemory(retentionMs);
  }

  apply(entry: OrderEntry): Applied {
    invariant(entry.index > this.lastIndex, `entry ${entry.index} comes after entry ${this.lastIndex}`);
    this.lastIndex = entry.index;
    for (const key of this.keys.expire(entry.time, keysExpiredBy(entry.command))) this.stateHash.remove(factOfKey(key));
    switch (entry.command.kind) {
      case 'intent':
        return { result: this.openIntent(entry.index, entry.command), settled: [] };
      case 'outcomes': {
        const { outcomes, version } = entry.command;
        const settled = outcomes.flatMap((outcome) => this.settle(outcome, { time: entry.time, version }));
        return { result: { kind: 'settled', count: settled.length }, settled };
      }
      case 'sales': {
        const settled = this.recordSales(entry.command, entry.time);
        return { result: { kind: 'settled', count: settled.length }, settled };
      }
      case 'version':
        return { result: { kind: 'settled', count: 0 }, settled: [] };
      default:
        return unreachable(entry.command);
    }
  }

  lookup(key: string, fingerprint: string): KeyLookup {
    const open = this.intents.findByKey(key);
    if (open !== undefined) {
      return open.fingerprint === fingerprint ? { kind: 'open', intent: open.intent } : { kind: 'conflict' };
    }
    const finished = this.keys.find(key);
    if (finished === undefined) return { kind: 'unknown' };
    return finished.fingerprint === fingerprint
      ? { kind: 'finished', settlement: finished.settlement }
      : { kind: 'conflict' };
  }

  /**
   * Earlier releases log an order as an intent before deducting its stock. Every intent up to this id has an outcome,
   * and new ones get higher ids, so the catalog may delete its records up to this id.
   */
  get settledThrough(): number {
    const oldest = this.intents.oldest();
    return oldest === undefined ? this.lastIndex : oldest.intent - 1;
  }

  /**
   * The catalog numbers its sales, and the ledger contains all of them up to this number. It is undefined until the
   * first `sales` log entry is applied. From then on, every member supports such entries.
   */
  get salesThrough(): number | undefined {
    return this.lastSale;
  }

  /** Returns the orders that were logged before their sale and have no outcome yet, oldest first. */
  openIntents(): readonly OpenIntent[] {
    return [...this.intents.values()];
  }

  get openCount(): number {
    return this.intents.count;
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

  soldByProduct(): readonly { readonly name: string; readonly quantity: number }[] {
    return this.orders.soldByProduct();
  }

  /**
   * A digest of the intent id, product name and quantity of every placed order. When no order is in flight, it equals
   * the catalog's digest of its sales.
   */
  get soldDigest(): string {
    return this.soldDigestValue;
  }

  /** A hash of the applied state, except the computed fields of orders, which earlier releases may lack. */
  get hash(): string {
    return this.stateHash.hex;
  }

  /**
   * @param parts - Storage outside the snapshot for blocks of orders and idempotency keys that will no longer change.
   * Without it, the snapshot contains all blocks inline.
   */
  snapshot(parts?: SnapshotParts): unknown {
    const { lastIndex, soldDigest, hash, lastSale: salesThrough, orders, keys } = this;
    const common = { lastIndex, soldDigest, hash, open: this.openIntents() };
    return salesThrough === undefined
      ? encodeFirstFormat({
          ...common,
          salesThrough,
          orders: orders.slice(0, orders.count),
          finished: [...keys.values()],
        })
      : encodeSnapshot({ ...common, salesThrough, orders: orders.contents(), keys: keys.contents() }, parts);
  }

  restore(stored: unknown, parts?: SnapshotParts): void {
    const state = decodeSnapshot(stored, parts);
    this.intents.clear();
    for (const intent of state.open) this.intents.open(intent);
    this.lastIndex = state.lastIndex;
    this.lastSale = state.salesThrough;
    this.soldDigestValue = state.soldDigest;
    this.stateHash = new StateHash(state.hash);
    if ('finished' in state) return this.restoreFirstFormat(state);
    this.orders.replaceBy(state.orders);
    this.keys.replaceBy(state.keys);
  }

  /** Recomputes the hash from the entire state. If the result differs from `hash`, the ledger is corrupt. */
  recomputeHash(): string {
    const hash = new StateHash();
    for (let number = 0; number < this.orderCount; number++)
      hash.add(factOfOrder(this.findOrder(number) as PlacedOrder));
    for (const intent of this.intents.values()) hash.add(factOfIntent(intent));
    for (const key of this.keys.values()) hash.add(factOfKey(key));
    return hash.hex;
  }

  private restoreFirstFormat(stored: FirstFormat): void {
    const { orders, finished } = decodeFirstFormat(stored);
    this.orders.clear();
    this.keys.clear();
    for (const order of orders) this.orders.place(order);
    for (const key of finished) this.keys.remember(key);
    const hash = this.recomputeHash();
    invariant(hash === stored.hash, `the restored state hashes to ${hash}, its snapshot says ${stored.hash}`);
  }

  private openIntent(index: number, command: IntentCommand): OrderCommandResult {
    const known = this.lookup(command.key, command.fingerprint);
    switch (known.kind) {
      case 'unknown': {
        const intent: OpenIntent = { intent: index, ...keyedOrderOf(command) };
        this.intents.open(intent);
        this.stateHash.add(factOfIntent(intent));
        return { kind: 'opened', intent: index };
      }
      case 'open':
        return { kind: 'joined', intent: known.intent };
      case 'finished':
      case 'conflict':
        return known;
      default:
        return unreachable(known);
    }
  }

  private settle(outcome: IntentOutcome, { time, version }: SettledAt): readonly SettledIntent[] {
    const intent = this.intents.close(outcome.intent);
    if (intent === undefined) return [];
    this.stateHash.remove(factOfIntent(intent));
    return [this.end(intent, outcome.result, { time, version })];
  }

  /**
   * Applies the sales that are not recorded yet. A leader that does not know whether an entry was committed proposes
   * its sales again, and each sale must count only once.
   */
  private recordSales({ first, sales, version }: SalesCommand, time: number): readonly SettledIntent[] {
    const next = this.lastSale === undefined ? first : Math.max(first, this.lastSale + 1);
    const settled = sales
      .slice(next - first)
      .map((sale, offset) => this.end({ intent: -(next + offset), ...sale }, sale.outcome, { time, version }));
    this.lastSale = next + settled.length - 1;
    return settled;
  }

  private end(order: EndingOrder, outcome: DebitOutcome, { time, version }: SettledAt): SettledIntent {
    const { intent, key, fingerprint } = order;
    const settlement = this.settlementOf(order, outcome, version);
    const record = { key, fingerprint, settlement, finishedAt: time };
    this.keys.remember(record);
    this.stateHash.add(factOfKey(record));
    return { intent, key, fingerprint, settlement };
  }

  private settlementOf(order: EndingOrder, result: DebitOutcome, version: string | undefined): Settlement {
    switch (result) {
      case 'sold': {
        const number = this.orders.place(order);
        this.stateHash.add(factOfOrder({ number, ...order }));
        this.soldDigestValue = addToSoldDigest(this.soldDigestValue, order);
        return version === undefined ? { kind: 'placed', number } : { kind: 'placed', number, version };
      }
      case 'insufficient_stock':
      case 'unknown_product':
        return { kind: 'refused', reason: result };
      default:
        return unreachable(result);
    }
  }
}

function keysExpiredBy(command: OrderCommand): number {
  if (command.kind !== 'sales') return keysExpiredPerEntryMax;
  // A `sales` entry without sales only initializes the sale counter. It expires no idempotency keys, so that the state
  // hash of an idle store does not change.
  return command.sales.length === 0 ? 0 : keysExpiredPerEntryMax + keysExpiredPerSaleMax * command.sales.length;
}
