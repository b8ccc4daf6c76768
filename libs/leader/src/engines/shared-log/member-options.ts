import type { SlotId } from '../../log-store/shared-log.js';
import type { Claimant } from './log-record.js';

interface SharedLogTuning {
  /** The duration of the lease in ms. It starts when the leader first sent its last acknowledged write. */
  readonly leaseMs: number;
  /** The limit up to which the lease grows while writes are slow. By default, the lease is fixed. */
  readonly leaseMsMax?: number | undefined;
  /** The maximum total size of the commands in one log append, in bytes. A single command may exceed it. */
  readonly batchBytesMax: number;
  /** The maximum total size of the commands that wait to be appended, in bytes. Further commands are rejected. */
  readonly queueBytesMax: number;
}

export interface SharedLogMemberOptions extends SharedLogTuning {
  readonly self: Claimant;
  /** If there is no leader when this member starts, how long it waits for a higher-priority member to lead, in ms. */
  readonly startWaitMs?: number;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly newSlotId: () => SlotId;
}
