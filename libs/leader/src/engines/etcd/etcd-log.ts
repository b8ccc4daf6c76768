import {
  genesis,
  type Mark,
  type SharedLog,
  SharedLogRefusedError,
  type Slot,
  type SlotId,
  type SlotPosition,
  type StoredSnapshot,
} from '../../log-store/shared-log.js';
import { WriteRefusedError } from '../../log-store/write-refused-error.js';
import { rejectTooLarge } from '../shared-log/snapshot-too-large-error.js';
import { appendInTurn } from './append-in-turn.js';
import { conditionOf } from './etcd-condition.js';
import { EtcdError, isStorageFull } from './etcd-error.js';
import { EtcdGateway, type EtcdGatewayOptions } from './etcd-gateway.js';
import { EtcdLogKeys, slotIn, slotOf, valueOf } from './etcd-log-keys.js';
import { base64, put, type RangeResponse, type TxnResponse } from './etcd-messages.js';
import { EtcdSnapshots } from './etcd-snapshots.js';
import { watchKey } from './etcd-watch.js';

export interface EtcdLogOptions extends EtcdGatewayOptions {
  readonly prefix: string;
  readonly group: string;
  readonly maxSnapshotBytes: number;
}

/**
 * The approximate size limit of one read. A reader that is far behind catches up in steps, so that each response
 * arrives before the timeout.
 */
const readBytes = 4 * 1024 * 1024;
/** etcd cannot limit a response by size, and large records may follow small ones. */
const slotsPerPageMax = 64;

/**
 * Stores a group's log in etcd, under one key prefix:
 *
 * - `log/<slot>` contains the id of the write, a line feed and the record.
 * - `tail` changes with each append, so that readers can watch it.
 * - `turn/<id>` is the ticket of a writer that waits to append (see `appendInTurn`).
 * - `snapshot/head` identifies the parts of the latest snapshot.
 */
export class EtcdLog implements SharedLog {
  advice: readonly string[] = [];
  private readonly gateway: EtcdGateway;
  private readonly wakes = new Set<() => void>();
  private readonly ending = new AbortController();
  private readonly keys: EtcdLogKeys;
  private readonly snapshots: EtcdSnapshots;
  private watching: Promise<void> | undefined;

  constructor(private readonly options: EtcdLogOptions) {
    const root = `${options.prefix}${options.group}/`;
    this.keys = new EtcdLogKeys(root);
    this.gateway = new EtcdGateway(options, root);
    this.snapshots = new EtcdSnapshots(this.gateway, root);
  }

  async open(): Promise<void> {
    const { refusals: rejections, advice } = await conditionOf(this.gateway.members);
    if (rejections.length > 0) throw this.rejection(rejections);
    await this.begin();
    this.advice = advice;
    const changed = (): void => this.wakes.forEach((wake) => wake());
    this.watching ??= watchKey(this.gateway, this.keys.tail, changed, this.ending.signal);
  }

  async append(slot: number, after: SlotId, id: SlotId, record: Uint8Array): Promise<'appended' | 'refused'> {
    const { keys } = this;
    const key = keys.keyOf(slot);
    const writing = this.gateway.call<TxnResponse>('/v3/kv/txn', {
      compare: keys.isNext(slot, after),
      success: keys.store(slot, id, record),
      // These reads are part of the transaction. A separate read could be served by a lagging member, and a write that
      // had succeeded would then be reported as rejected.
      failure: [
        { request_range: { key: keys.keyOf(genesis.slot), range_end: keys.logEnd, limit: '1', keys_only: true } },
        { request_range: { key } },
      ],
    });
    const response = await this.reportingRefusal(writing, slot - 1);
    if (response.succeeded === true) return 'appended';
    const [first, there] = (response.responses ?? []).map(({ response_range: range }) => range?.kvs?.[0]);
    if (first === undefined || slot < slotOf(first))
      throw new Error(`Slot ${slot} was removed, so its content can no longer be determined.`);
    return there !== undefined && slotIn(there).id === id ? 'appended' : 'refused';
  }

  appendAtEnd(after: SlotPosition, id: SlotId, record: Uint8Array): Promise<number | 'refused'> {
    const writing = appendInTurn({ gateway: this.gateway, keys: this.keys }, after, { id, record });
    return this.reportingRefusal(writing, after.slot);
  }

  async last(): Promise<Slot | undefined> {
    return (await this.read(await this.lastSlot(), 1))[0];
  }

  async read(from: number, slotsMax: number): Promise<readonly Slot[]> {
    const slots: Slot[] = [];
    let bytes = 0;
    for (let limit = 1; slots.length < slotsMax && bytes < readBytes; limit *= 2) {
      const next = slots.length === 0 ? from : (slots.at(-1) as Slot).slot + 1;
      const response = this.gateway.call<RangeResponse>('/v3/kv/range', {
        key: this.keys.keyOf(next),
        range_end: this.keys.logEnd,
        limit: String(Math.min(limit, slotsPerPageMax, slotsMax - slots.length)),
      });
      // If a later page times out, return the log records read so far. The next read requests the rest, starting with a
      // small page.
      const { kvs = [], more } = await (slots.length === 0 ? response : response.catch((): RangeResponse => ({})));
      const found = kvs.map(slotIn);
      // The log was trimmed between two pages. The caller detects the gap when it continues reading from here.
      if (slots.length > 0 && found[0]?.slot !== next) break;
      slots.push(...found);
      bytes += found.reduce((sum, { record }) => sum + record.length, 0);
      if (more !== true) break;
    }
    return slots;
  }

  follow(wake: () => void): () => void {
    this.wakes.add(wake);
    return () => this.wakes.delete(wake);
  }

  async saveSnapshot(mark: Mark, state: Uint8Array): Promise<void> {
    rejectTooLarge(state, this.options.maxSnapshotBytes);
    await this.snapshots.save(mark, state);
  }

  loadSnapshot(): Promise<StoredSnapshot | undefined> {
    return this.snapshots.load();
  }

  newestSnapshot(): Promise<Mark | undefined> {
    return this.snapshots.newest();
  }

  async trim(before: number): Promise<void> {
    await this.gateway.call('/v3/kv/deleterange', {
      key: this.keys.keyOf(genesis.slot),
      range_end: this.keys.keyOf(Math.min(before, await this.lastSlot())),
    });
  }

  async close(): Promise<void> {
    this.ending.abort();
    await this.gateway.close();
  }

  /** etcd may apply the write that exceeds its quota and still report an error, so the log's end is checked too. */
  private async reportingRefusal<Result>(writing: Promise<Result>, previousSlot: number): Promise<Result> {
    try {
      return await writing;
    } catch (error) {
      if (!(error instanceof EtcdError && error.isFinal)) throw error;
      const [last] = await Promise.allSettled([this.lastSlot()]);
      throw last.status === 'fulfilled' && last.value === previousSlot ? new WriteRefusedError(error) : error;
    }
  }

  private async lastSlot(): Promise<number> {
    const { kvs } = await this.gateway.call<RangeResponse>('/v3/kv/range', { key: this.keys.tail });
    return Number(Buffer.from(kvs?.[0]?.value ?? '', 'base64').toString() || genesis.slot);
  }

  private async begin(): Promise<void> {
    const began = base64(`${this.keys.root}began`);
    try {
      await this.gateway.call('/v3/kv/txn', {
        compare: [{ key: began, target: 'CREATE', create_revision: '0' }],
        success: [put(began, '1'), put(this.keys.keyOf(genesis.slot), valueOf(genesis.id))],
      });
    } catch (error) {
      // If the etcd user may not read alarms, this write is the first sign that the storage is full.
      if (error instanceof EtcdError && isStorageFull(error.message)) throw this.rejection([error.message]);
      throw error;
    }
  }

  private rejection(problems: readonly string[]): SharedLogRefusedError {
    return new SharedLogRefusedError(`etcd at ${this.options.address.name}`, problems);
  }
}
