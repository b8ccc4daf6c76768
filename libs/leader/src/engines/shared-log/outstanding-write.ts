import type { LogRecord } from './log-record.js';
import { encodeRecord } from './log-record.js';
import type { LogCall } from './member-effects.js';
import type { GroupProposal } from '../../group/runtime/group-driver.js';
import type { SlotId } from '../../log-store/shared-log.js';

const firstPauseMs = 10;
const longestPauseMs = 200;

/**
 * A record that is being appended to the log. While the outcome is unknown, the record is resent with the same log
 * position and id, so that at most one copy is stored. If a retry had a new id, commands could be reported as rejected
 * although an earlier copy had committed them.
 */
export class OutstandingWrite {
  private readonly bytes: Uint8Array;
  private tries = 1;
  /** When the record is resent. It is `Infinity` while a response is awaited. */
  nextDeadline = Infinity;

  constructor(
    readonly slot: number,
    readonly id: SlotId,
    readonly record: LogRecord,
    /** The proposals in the record, in the order of its entries. */
    readonly proposals: readonly GroupProposal[],
    /** The ids of the linearizable reads for which this write confirms leadership. */
    readonly reads: readonly number[],
  ) {
    this.bytes = encodeRecord(record);
  }

  get call(): LogCall {
    const { slot, id, proposals } = this;
    const options = proposals.length === 1 ? proposals[0]?.options : undefined;
    return { kind: 'append', slot, after: this.record.after, id, record: this.bytes, ...(options && { options }) };
  }

  unanswered(now: number): void {
    this.nextDeadline = now + Math.min(longestPauseMs, firstPauseMs * 2 ** this.tries);
    this.tries++;
  }

  /** Returns the call to retry, if a retry is due. */
  again(now: number): LogCall | undefined {
    if (now < this.nextDeadline) return undefined;
    this.nextDeadline = Infinity;
    return this.call;
  }
}
