import { keyedOrderOf, unreachable } from '@toystore/contracts';
import type { KeyMemory } from '../key-memory.js';
import type { Applied, KeyLookup, RecordedSale, SettledOrder, SettlementFacts } from '../order-command.js';
import type { PlacedOrder, PlacedOrders } from '../placed-orders.js';
import type { FinishedKey } from '../settlement.js';
import type { StateHash } from '../state-hash.js';
import type { IntentCommand, IntentOutcome, IntentResult, OutcomesCommand } from './intent-commands.js';
import { factOfIntent, type OpenIntent, OpenIntents } from './open-intents.js';

/**
 * What `LegacyOrders` uses of the `OrderLedger` that owns it. Old and new entries place their orders in the same state,
 * so the ledger passes these private parts to the constructor.
 */
interface LedgerAccess {
  readonly orders: PlacedOrders;
  readonly keys: KeyMemory;
  readonly stateHash: StateHash;
  /** Returns the index of the last applied entry. */
  lastIndex(): number;
  /** Looks a key up among both the open intents and the finished orders. */
  lookup(key: string, fingerprint: string): KeyLookup;
  /** Stores an order's outcome under its key, and places the order if it was sold. */
  settle(sale: RecordedSale, digestId: number, facts: SettlementFacts): SettledOrder;
}

/**
 * Applies the entries of release 0.1.0, and restores its snapshots. That release logged an order as an intent, then had
 * the catalog debit the stock, and then logged the outcome.
 *
 * An intent is settled once: the first outcome that is applied for it counts, and later ones change nothing. The
 * catalog also executes each intent id only once, so it is harmless if two leaders settle the same intent.
 */
export class LegacyOrders {
  private readonly intents = new OpenIntents();

  constructor(private readonly ledger: LedgerAccess) {}

  /** Every intent up to this id has an outcome, and new ones get higher ids, so the catalog may forget their debits. */
  get settledThrough(): number {
    const oldest = this.intents.oldest();
    return oldest === undefined ? this.ledger.lastIndex() : oldest.intent - 1;
  }

  get openCount(): number {
    return this.intents.count;
  }

  /** Returns the intents that have no outcome yet, oldest first. */
  openIntents(): readonly OpenIntent[] {
    return [...this.intents.values()];
  }

  /** Returns what the open intents contribute to the state hash. */
  hashedFacts(): readonly string[] {
    return this.openIntents().map(factOfIntent);
  }

  /** Returns undefined if no open intent has this key. */
  lookup(key: string, fingerprint: string): KeyLookup | undefined {
    const open = this.intents.findByKey(key);
    if (open === undefined) return undefined;
    return open.fingerprint === fingerprint ? { kind: 'open', intent: open.intent } : { kind: 'conflict' };
  }

  apply(command: IntentCommand | OutcomesCommand, { index, time }: { index: number; time: number }): Applied {
    if (command.kind === 'intent') return { result: this.openIntent(index, command), settled: [] };
    const settled = command.outcomes.flatMap((outcome) =>
      this.settleIntent(outcome, { time, version: command.version }),
    );
    return { result: { kind: 'settled', count: settled.length }, settled };
  }

  restoreIntents(open: readonly OpenIntent[]): void {
    this.intents.clear();
    for (const intent of open) this.intents.open(intent);
  }

  /** Replaces the ledger's orders and keys with those of a snapshot in the first format. */
  restoreOrdersAndKeys(placed: readonly PlacedOrder[], finished: readonly FinishedKey[]): void {
    const { orders, keys } = this.ledger;
    orders.clear();
    keys.clear();
    for (const order of placed) orders.place(order);
    for (const key of finished) keys.remember(key);
  }

  private openIntent(index: number, command: IntentCommand): IntentResult {
    const known = this.ledger.lookup(command.key, command.fingerprint);
    switch (known.kind) {
      case 'unknown': {
        const intent: OpenIntent = { intent: index, ...keyedOrderOf(command) };
        this.intents.open(intent);
        this.ledger.stateHash.add(factOfIntent(intent));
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

  private settleIntent(outcome: IntentOutcome, facts: SettlementFacts): readonly SettledOrder[] {
    const intent = this.intents.close(outcome.intent);
    if (intent === undefined) return [];
    this.ledger.stateHash.remove(factOfIntent(intent));
    return [this.ledger.settle({ ...intent, outcome: outcome.result }, intent.intent, facts)];
  }
}
