import { type SaleResult, unreachable } from '@toystore/contracts';
import type { DebitCommand, DebitReply, RecordedOutcome, StockDebit } from '../stock-command.js';

export interface DebitRecord extends StockDebit {
  readonly outcome: RecordedOutcome;
  readonly costCents: number;
}

/** The decision for an incoming debit: execute it, or return the given result without executing it. */
type DebitDecision = { readonly kind: 'execute' } | { readonly kind: 'answer'; readonly answer: DebitReply };

/**
 * Executes the debits for logs of release 0.1.0, which logged an order as an intent and then deducted its stock. A
 * debit is executed once per id (`intent`), even if it is repeated, delayed or sent by two leaders. Every repetition
 * receives the recorded outcome.
 *
 * A watermark limits the number of records. An order leader that sends watermark W has logged the outcome of every
 * debit with an id up to W, so those records are no longer needed. Ids at or below W are rejected from then on, so
 * deleting their records cannot cause a debit to be executed twice.
 */
export class DebitMemory {
  private readonly records = new Map<number, DebitRecord>();
  private watermark = 0;

  /** @param sell - Makes a sale in `StockLedger`. */
  constructor(private readonly sell: (order: Pick<StockDebit, 'name' | 'quantity'>, digestId: number) => SaleResult) {}

  get settledThrough(): number {
    return this.watermark;
  }

  get size(): number {
    return this.records.size;
  }

  apply({ settledThrough, debits }: DebitCommand): readonly DebitReply[] {
    this.settleThrough(settledThrough);
    return debits.map((debit) => this.executeOnce(debit));
  }

  private executeOnce(debit: StockDebit): DebitReply {
    const ruling = this.rule(debit);
    switch (ruling.kind) {
      case 'execute':
        return this.execute(debit);
      case 'answer':
        return ruling.answer;
      default:
        return unreachable(ruling);
    }
  }

  private rule(debit: StockDebit): DebitDecision {
    if (debit.intent <= this.watermark) return { kind: 'answer', answer: settled(debit.intent) };
    const record = this.records.get(debit.intent);
    if (record === undefined) return { kind: 'execute' };
    // A debit that reuses a recorded id with other contents must come from a different order log. It would be wrong
    // either to execute it or to return the recorded outcome.
    if (record.name !== debit.name || record.quantity !== debit.quantity) {
      return { kind: 'answer', answer: settled(debit.intent) };
    }
    return { kind: 'answer', answer: replyOf(record) };
  }

  private execute({ intent, name, quantity }: StockDebit): DebitReply {
    const { outcome, costCents = 0 } = this.sell({ name, quantity }, intent);
    const record: DebitRecord = { intent, name, quantity, outcome, costCents };
    this.records.set(intent, record);
    return replyOf(record);
  }

  /** Raises the watermark and deletes the debit records up to that id. A delayed, lower watermark has no effect. */
  private settleThrough(watermark: number): void {
    if (watermark <= this.watermark) return;
    this.watermark = watermark;
    for (const intent of this.records.keys()) if (intent <= watermark) this.records.delete(intent);
  }

  values(): readonly DebitRecord[] {
    return [...this.records.values()];
  }

  restore(settledThrough: number, records: readonly DebitRecord[]): void {
    this.watermark = settledThrough;
    this.records.clear();
    for (const record of records) this.records.set(record.intent, record);
  }
}

function replyOf({ intent, outcome, costCents }: DebitRecord): DebitReply {
  return { intent, outcome, costCents };
}

function settled(intent: number): DebitReply {
  return { intent, outcome: 'settled', costCents: 0 };
}
