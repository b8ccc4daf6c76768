import {
  type Mark,
  type SharedLog,
  type SlotPosition,
  type TableLocation,
  genesis,
} from '../../log-store/shared-log.js';
import { decodeRecord } from './log-record.js';

const slotsPerRead = 512;

/** The server has parts of two different histories of a group. Only its operator knows which one to keep. */
export class InconsistentLogError extends Error {
  constructor(slot: number, group: string, tables: TableLocation | undefined) {
    const repair =
      tables === undefined
        ? "delete the group's keys, and restore the backup again"
        : `and run: ${deletionOf(group, tables)} Do the same for any other group in the backup, and then load its quorumkit_* tables again. Without the backup, the group starts with an empty state at term 1`;
    super(
      `INCONSISTENT DATA: the stored log does not continue at slot ${slot}, probably because a backup was loaded over the data of another installation. ` +
        `Nothing was changed, and the group waits for a repair. Stop all instances, ${repair}`,
    );
  }
}

/**
 * Returns the first slot that does not continue the snapshot or the previous slot, or undefined if there is none.
 *
 * @param range - `mark` is that of the stored snapshot. The slots up to `through` are checked too.
 */
export async function findBreak(
  log: SharedLog,
  { mark, through }: { readonly mark: Mark | undefined; readonly through: number },
): Promise<number | undefined> {
  let previous: SlotPosition = mark === undefined ? genesis : { slot: mark.slot - 1, id: mark.after };
  if (mark !== undefined) {
    const [first] = await log.read(previous.slot, 1);
    if (first === undefined || (first.slot === previous.slot && first.id !== previous.id)) return mark.slot;
  }
  while (previous.slot < through) {
    const slots = await log.read(previous.slot + 1, slotsPerRead);
    // A newer snapshot has replaced these slots in the meantime.
    if (slots[0]?.slot !== previous.slot + 1) return undefined;
    for (const next of slots) {
      if (decodeRecord(next.record).after !== previous.id) return previous.slot + 1;
      previous = next;
    }
  }
  return undefined;
}

function deletionOf(group: string, { schema }: TableLocation): string {
  const names = ['', '.requests', '.reports'].map((suffix) => `'${group}${suffix}'`).join(', ');
  const prefix = `"${schema.replaceAll('"', '""')}".quorumkit_`;
  return ['log', 'snapshots', 'barriers']
    .map((table) => `DELETE FROM ${prefix}${table} WHERE split_part(name, '/', 1) IN (${names});`)
    .join(' ');
}
