import type { OrderView, TrafficCheck } from '@toystore/contracts';
import { shoppersName } from '@toystore/demo/traffic';
import { acknowledgedViolations, duplicateViolations, type AcknowledgedOrder } from './acknowledged-orders.js';
import type { VerifyReport } from './verify-report.js';
import { isUnfinished } from './violation.js';

const remarksMax = 5;

/** The orders that one replica has listed, starting at a requested order number. */
export interface ListedOrders {
  readonly replica: string;
  readonly orders: readonly OrderView[];
}

/**
 * Checks each acknowledged order once, while more orders are being placed. A replica applies orders in the order of
 * their numbers, so an order is lost if a replica lacks it but has a higher number. An order beyond the replica's
 * highest number is deferred to the next check.
 */
export class RunningCheck {
  private waiting: readonly AcknowledgedOrder[] = [];
  private seen = 0;
  private checked = 0;
  private readonly lost: string[] = [];

  /** @param list fetches the orders from the given number on, from any replica */
  constructor(private readonly list: (from: number) => Promise<ListedOrders | undefined>) {}

  async look(acknowledged: readonly AcknowledgedOrder[]): Promise<TrafficCheck> {
    this.waiting = [...this.waiting, ...acknowledged.slice(this.seen)];
    this.seen = acknowledged.length;
    const from = this.waiting.reduce((least, { number }) => Math.min(least, number), Infinity);
    const listed = from === Infinity ? undefined : await this.list(from);
    const last = listed?.orders.at(-1)?.number ?? -1;
    const due = this.waiting.filter(({ number }) => number <= last);
    if (listed !== undefined) {
      const replica = { audit: { replica: listed.replica }, orders: listed.orders };
      this.lost.push(...acknowledgedViolations(due, replica).map(({ detail }) => detail));
    }
    this.waiting = this.waiting.filter(({ number }) => number > last);
    this.checked += due.length;
    const doubled = duplicateViolations(acknowledged.slice(0, this.seen)).map(({ detail }) => detail);
    const remarks = [...this.lost, ...doubled];
    return {
      kind: 'running',
      checked: this.checked,
      lost: this.lost.length,
      doubled: doubled.length,
      remarks: remarks.slice(0, remarksMax),
      ok: remarks.length === 0,
    };
  }
}

/**
 * Summarizes what `verify` found about the simulated shoppers' orders. If it could not finish, the result of the
 * `earlier` check stands, and the remarks give the reasons.
 */
export function finalCheck(
  { violations, unchecked = [] }: Pick<VerifyReport, 'violations' | 'unchecked'>,
  checked: number,
  earlier: TrafficCheck | null,
): TrafficCheck {
  const broken = violations.filter((violation) => !isUnfinished(violation));
  const reasons = violations.filter(isUnfinished).map(({ detail }) => `Not finished: ${detail.replace(/\.$/, '')}.`);
  const standing = reasons.length > 0 ? earlier : null;
  const ofOrders = broken.filter(({ invariant }) => invariant === 'acknowledged-orders');
  const doubled = ofOrders.filter(({ subject }) => subject === shoppersName).length;
  // Every replica that lacks an order reports its own violation, so they are counted per replica.
  const lackedBy = new Map<string, number>();
  for (const { subject } of ofOrders)
    if (subject !== shoppersName) lackedBy.set(subject, (lackedBy.get(subject) ?? 0) + 1);
  const remarks = new Set([
    ...broken.map(({ detail }) => detail),
    ...(standing?.remarks ?? []),
    ...unchecked.map(({ name, state }) => `${name} is ${state}: its copy was not checked.`),
    ...reasons,
  ]);
  return {
    kind: reasons.length > 0 ? 'running' : 'whole',
    checked: reasons.length > 0 ? (earlier?.checked ?? 0) : checked,
    lost: Math.max(standing?.lost ?? 0, ...lackedBy.values()),
    doubled: Math.max(standing?.doubled ?? 0, doubled),
    remarks: [...remarks].slice(0, remarksMax),
    ok: broken.length === 0 && standing?.ok !== false,
  };
}
