import { randomUUID } from 'node:crypto';
import { appendNext, endOf } from '../../log-store/log-end.js';
import type { SharedLog, SharedLogEngine } from '../../log-store/shared-log.js';
import { openUntraced } from '../../log-store/untraced-log.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import type { Receiver } from '../../wire/signing/signature.js';

const addressesMax = 256;
/** Workers share a URL, and a process that has ended cannot be told from one that is running. */
export const callIdsMax = 64;
const retainedSlots = 16;

/** A URL, the member that announced it last, and the call IDs of the processes that did, newest first. */
interface Address extends Receiver {
  readonly callIds: readonly string[];
}

/**
 * Records the call ID of each process that can be called, because the group's log names only leaders. The list is the
 * last slot of the log `<group>.addresses`, which older releases neither read nor remove.
 */
export class AddressLog {
  private log: SharedLog | undefined;
  private addresses: readonly Address[] = [];
  private syncing: Promise<void> | undefined;
  private isClosed = false;

  /** @param own - Returns this process, or undefined while it is an observer. */
  constructor(
    private readonly engine: SharedLogEngine,
    private readonly group: string,
    private readonly own: () => (Receiver & { readonly callId: string }) | undefined,
  ) {}

  /** Returns the call IDs of the address that has this `url`, or whose latest member has this `id`. */
  callIdsBy(field: keyof Receiver, receiver: Receiver): readonly string[] | undefined {
    return this.addresses.find((each) => each[field] === receiver[field])?.callIds;
  }

  /** Adds this process to the list, unless it is an observer. */
  async join(): Promise<void> {
    if (this.own() !== undefined) await this.sync();
  }

  /** Reads the list, and adds this process if it is missing. Concurrent callers share the work. */
  sync(): Promise<void> {
    return (this.syncing ??= this.readAndAdd().finally(() => (this.syncing = undefined)));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.log?.close();
  }

  private async readAndAdd(): Promise<void> {
    if (this.isClosed) throw new Error('The log was closed.');
    const log = (this.log ??= openUntraced(this.engine, `${this.group}.addresses`));
    if (this.addresses.length === 0) await log.open();
    for (;;) {
      const last = await endOf(log);
      this.addresses = (parseJsonFields(Buffer.from(last.record).toString())['addresses'] ?? []) as Address[];
      const own = this.own();
      const earlier = this.addresses.find(({ url }) => url === own?.url);
      if (own === undefined || earlier?.callIds.includes(own.callId) === true) return;
      const callIds = [own.callId, ...(earlier?.callIds ?? [])].slice(0, callIdsMax);
      const others = this.addresses.filter((each) => each !== earlier);
      const addresses = [{ id: own.id, url: own.url, callIds }, ...others].slice(0, addressesMax);
      const slot = await appendNext(log, last, randomUUID(), Buffer.from(JSON.stringify({ addresses })));
      if (slot !== 'refused' && slot % retainedSlots === 0) await log.trim(slot - retainedSlots);
    }
  }
}
