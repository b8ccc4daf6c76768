import type { Slot, SlotPosition } from '../../log-store/shared-log.js';
import type { ClaimWatch } from './claim-watch.js';

/** Decides when a follower's read also fetches the last slot that it knows, to verify that the server still has it. */
export class TailCheck {
  /** Why the next read, or the one in flight, includes that slot. */
  reason: 'failedClaim' | 'silence' | undefined;
  private checkedAt = -Infinity;

  /** Returns the slot at which a read that is sent now must begin. */
  beginRead(tail: SlotPosition, { seenAt, leaseMs }: Pick<ClaimWatch, 'seenAt' | 'leaseMs'>, now: number): number {
    // A log that was rolled back looks idle, and a member that never claims it would not notice the difference.
    const silentMs = now - Math.max(seenAt, this.checkedAt);
    if (silentMs > leaseMs / 2) this.reason ??= 'silence';
    return this.reason === undefined ? tail.slot + 1 : tail.slot;
  }

  /** Returns what the server has in place of `tail` if the read shows that it has lost writes. */
  endRead(tail: SlotPosition, [first]: readonly Slot[], now: number): SlotPosition | undefined {
    if (this.reason === undefined) return undefined;
    this.reason = undefined;
    this.checkedAt = now;
    // The database never removes or changes the log's last record, so a missing or different one means lost writes.
    if (first === undefined) return { slot: tail.slot, id: 'nothing' };
    return first.slot === tail.slot && first.id !== tail.id ? first : undefined;
  }
}
