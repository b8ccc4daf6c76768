import { randomUUID } from 'node:crypto';
import type { Mark, StoredSnapshot } from '../../log-store/shared-log.js';
import type { EtcdGateway } from './etcd-gateway.js';
import { base64, type KeyValue, put, type RangeResponse, type TxnResponse } from './etcd-messages.js';

interface SnapshotHead extends Mark {
  readonly parts: number;
}

type Entry = readonly [key: string, value: string | Uint8Array];

/**
 * The size in bytes of the chunks into which a snapshot is split. It is about the size of the largest etcd value that
 * the log writes.
 */
const partBytes = 1024 * 1024;

/**
 * Stores a group's latest snapshot in etcd, split into chunks. The key `snapshot/head` identifies the chunks, and
 * `snapshot/writer` identifies the member that is writing the next snapshot.
 */
export class EtcdSnapshots {
  constructor(
    private readonly gateway: EtcdGateway,
    private readonly root: string,
  ) {}

  async save(mark: Mark, state: Uint8Array): Promise<void> {
    const parts = Math.max(1, Math.ceil(state.length / partBytes));
    const conditions = parts === 1 ? [] : [await this.becomeWriter()];
    const old = await this.head();
    if (old !== undefined && old.head.slot >= mark.slot) return;
    conditions.push({ key: base64(this.headKey), target: 'MOD', mod_revision: old?.revision ?? '0' });
    const head: SnapshotHead = { ...mark, parts };
    let isWritten = true;
    for (let part = 0; part < parts && isWritten; part++) {
      const data = state.subarray(part * partBytes, (part + 1) * partBytes);
      const entries: Entry[] = [[this.partKey(mark.slot, part), data]];
      if (part === parts - 1) entries.push([this.headKey, JSON.stringify(head)]);
      isWritten = await this.write(entries, conditions);
    }
    if (isWritten) return this.removeBefore(mark.slot);
    if (parts > 1) throw new Error('Another member is saving a snapshot concurrently.');
    // Another member has saved a snapshot in the meantime. It may cover less of the log than this one, so try again.
    return this.save(mark, state);
  }

  async load(): Promise<StoredSnapshot | undefined> {
    for (let missing: string | undefined; ;) {
      const found = await this.head();
      if (found === undefined) return undefined;
      const { parts, ...mark } = found.head;
      const state: Buffer[] = [];
      for (let part = 0; part < parts; part++) {
        const kept = await this.find(this.partKey(mark.slot, part));
        if (kept === undefined) break;
        state.push(Buffer.from(kept.value ?? '', 'base64'));
      }
      if (state.length === parts) return { mark, state: Buffer.concat(state) };
      if (missing === found.revision)
        throw new Error(
          `The newest snapshot is missing the key ${this.partKey(mark.slot, state.length)}. A running member still has the state, and its next snapshot will replace this one.`,
        );
      // The snapshot was probably replaced while it was being loaded. Try again with its successor, which is complete.
      missing = found.revision;
    }
  }

  async newest(): Promise<Mark | undefined> {
    const found = await this.head();
    if (found === undefined) return undefined;
    const { index, term, slot, after } = found.head;
    return { index, term, slot, after };
  }

  /**
   * Registers this call as the only snapshot writer. Two members may write large snapshots concurrently, and their
   * parts must not be mixed, so only the one that started last continues. Returns a transaction condition that holds
   * until another writer registers.
   */
  private async becomeWriter(): Promise<object> {
    const key = `${this.root}snapshot/writer`;
    const id = randomUUID();
    const before = await this.find(key);
    await this.write([[key, id]], [{ key: base64(key), target: 'MOD', mod_revision: before?.mod_revision ?? '0' }]);
    return { key: base64(key), target: 'VALUE', value: base64(id) };
  }

  /** Writes all entries in one transaction if the conditions hold, and returns whether they were written. */
  private async write(entries: readonly Entry[], compare: readonly object[]): Promise<boolean> {
    const [key, value] = entries.at(-1) as Entry;
    const { succeeded, responses } = await this.gateway.call<TxnResponse>('/v3/kv/txn', {
      compare,
      success: entries.map(([name, bytes]) => put(base64(name), bytes)),
      failure: [{ request_range: { key: base64(key) } }],
    });
    // etcd may have received the request twice. The duplicate then fails its conditions, but reads the value that the
    // first copy wrote.
    return succeeded === true || responses?.[0]?.response_range?.kvs?.[0]?.value === base64(value);
  }

  private async removeBefore(slot: number): Promise<void> {
    await this.gateway.call('/v3/kv/deleterange', {
      key: base64(`${this.root}snapshot/`),
      range_end: base64(this.partKey(slot, 0)),
    });
  }

  private async head(): Promise<{ readonly head: SnapshotHead; readonly revision: string } | undefined> {
    const found = await this.find(this.headKey);
    if (found === undefined) return undefined;
    const head = JSON.parse(Buffer.from(found.value ?? '', 'base64').toString()) as SnapshotHead;
    return { head, revision: found.mod_revision };
  }

  private async find(key: string): Promise<KeyValue | undefined> {
    return (await this.gateway.call<RangeResponse>('/v3/kv/range', { key: base64(key) })).kvs?.[0];
  }

  private get headKey(): string {
    return `${this.root}snapshot/head`;
  }

  private partKey(slot: number, part: number): string {
    return `${this.root}snapshot/${String(slot).padStart(16, '0')}/${String(part).padStart(6, '0')}`;
  }
}
