import { lastSlotOf } from './last-slot.js';
import { type SharedLog, type Slot, type SlotId, type SlotPosition, genesis } from './shared-log.js';

/** Calls `SharedLog.last`, or searches for the last slot if the engine lacks that method. */
export async function endOf(log: SharedLog): Promise<Slot> {
  const last = await (log.last?.() ?? lastSlotOf(log, genesis.slot));
  if (last === undefined) throw new Error('the log has been removed from the server');
  return last;
}

/** Calls `SharedLog.appendAtEnd`. If the engine lacks that method, only the slot that follows `after` is tried. */
export async function appendAtEnd(
  log: SharedLog,
  after: SlotPosition,
  id: SlotId,
  record: Uint8Array,
): Promise<number | 'refused'> {
  return log.appendAtEnd?.(after, id, record) ?? appendNext(log, after, id, record);
}

export async function appendNext(
  log: SharedLog,
  after: SlotPosition,
  id: SlotId,
  record: Uint8Array,
): Promise<number | 'refused'> {
  return (await log.append(after.slot + 1, after.id, id, record)) === 'appended' ? after.slot + 1 : 'refused';
}
