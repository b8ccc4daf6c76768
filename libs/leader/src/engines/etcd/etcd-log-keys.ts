import type { Slot, SlotId } from '../../log-store/shared-log.js';
import { base64, type KeyValue, put } from './etcd-messages.js';

const slotDigits = 16;
const separator = '\n';

/** The keys of one log's slots, and the parts of a transaction that appends one. */
export class EtcdLogKeys {
  constructor(readonly root: string) {}

  get logEnd(): string {
    return base64(`${this.root}log/~`);
  }

  get tail(): string {
    return base64(`${this.root}tail`);
  }

  keyOf(slot: number): string {
    return base64(`${this.root}log/${String(slot).padStart(slotDigits, '0')}`);
  }

  /** Returns the comparisons that check that `slot` is free, and that the previous slot has the id `after`. */
  isNext(slot: number, after: SlotId): readonly object[] {
    const before = this.keyOf(slot - 1);
    return [
      { key: this.keyOf(slot), target: 'CREATE', create_revision: '0' },
      // The two comparisons check that the previous slot's value starts with the id `after` and a line feed, which
      // sorts between `\t` and `\v`. Comparing revisions would be unsafe, because after a restore from a backup the
      // same revision can refer to a different write.
      { key: before, target: 'VALUE', result: 'GREATER', value: base64(`${after}\t`) },
      { key: before, target: 'VALUE', result: 'LESS', value: base64(`${after}\v`) },
    ];
  }

  store(slot: number, id: SlotId, record: Uint8Array): readonly object[] {
    return [put(this.keyOf(slot), valueOf(id, record)), put(this.tail, String(slot))];
  }
}

export function valueOf(id: SlotId, record: Uint8Array = new Uint8Array()): Uint8Array {
  return Buffer.concat([Buffer.from(`${id}${separator}`), record]);
}

export function slotOf({ key }: KeyValue): number {
  return Number(Buffer.from(key, 'base64').toString().slice(-slotDigits));
}

export function slotIn(found: KeyValue): Slot {
  const bytes = Buffer.from(found.value ?? '', 'base64');
  const end = bytes.indexOf(separator);
  return { slot: slotOf(found), id: bytes.toString('latin1', 0, end), record: bytes.subarray(end + 1) };
}
