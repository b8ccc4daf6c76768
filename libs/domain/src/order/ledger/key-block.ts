import { invariant } from './invariant.js';
import { packedBytesMax, PackedFields } from './packed-fields.js';
import type { FinishedKey, RejectionReason, Settlement } from './settlement.js';

/** The first 8 bytes of a block hold the base time, to which the times of its records are relative. */
const firstOffset = 8;
/**
 * A hash table slot holds a record's offset in this many lower bits. Its other bits hold the upper bits of the key's
 * hash, so a lookup rarely compares keys that differ.
 */
const offsetBits = 20;
const offsetMask = 2 ** offsetBits - 1;
/** The maximum load factor of the hash table, which keeps probe sequences short. */
const fillMax = 0.7;
/**
 * A block starts at this size and grows only once, to its full size. A few keys therefore need little memory, and there
 * are no repeated delays for resizing.
 */
const small = { bytes: 4 * 1024, slots: 2 ** 6 } as const;
const full = { bytes: 1024 * 1024, slots: 2 ** 16 } as const;

/**
 * The rejection reasons. A record encodes a rejection as its index in this list, and a placed order as the list's
 * length plus the order number.
 */
const reasons: readonly RejectionReason[] = ['insufficient_stock', 'unknown_product'];
const versionIs = { absent: 0, written: 1, likeAt: 2 } as const;

/** A key that is prepared for lookup. It is packed and hashed only once, however many blocks are searched. */
export interface LookupKey {
  readonly packed: Buffer;
  readonly hash: number;
}

/**
 * Stores the idempotency keys of finished orders, oldest first, with a hash table as an index. A record takes about 40
 * bytes if its key is a UUID. Its fields are the key, the order's fingerprint, the time, the outcome and the catalog's
 * version.
 */
export class KeyBlock {
  private slots = new Uint32Array(small.slots);
  private end = firstOffset;
  private keys = 0;
  /** The last prefix written for a catalog version (`<epoch>;<sequence>`). Later records store only its offset. */
  private epoch: { readonly text: string; readonly offset: number } | undefined;

  private constructor(private fields: PackedFields) {}

  /** @param since - The timestamp of the block's first idempotency key, in ms on the replicated log's clock. */
  static empty(since: number): KeyBlock {
    const bytes = Buffer.alloc(small.bytes);
    bytes.writeDoubleLE(since);
    return new KeyBlock(new PackedFields(bytes));
  }

  /**
   * Restores a block and rebuilds its hash table.
   *
   * @param bytes - The result of `written`.
   */
  static from(bytes: Buffer): KeyBlock {
    invariant(bytes.length > firstOffset, `a block of keys must contain a record, but has only ${bytes.length} bytes`);
    const block = new KeyBlock(new PackedFields(bytes));
    block.end = bytes.length;
    block.rebuildHashTable(small.slots);
    return block;
  }

  static readonly start = firstOffset;

  get endOffset(): number {
    return this.end;
  }

  /** The memory that the records and the hash table use, in bytes. */
  get bytesHeld(): number {
    return this.end + this.slots.byteLength;
  }

  written(): Buffer {
    const { bytes } = this.fields;
    return bytes.length === this.end ? bytes : bytes.subarray(0, this.end);
  }

  /** Releases the unused part of the buffer. Call it when no more records will be added. */
  finish(): void {
    this.fields = new PackedFields(Buffer.from(this.written()));
  }

  /** Whether the record fits into this block. An empty block has room for any record. */
  hasRoomFor(record: FinishedKey): boolean {
    return this.keys === 0 || (this.keys < fillMax * full.slots && this.end + recordBytesMax(record) <= full.bytes);
  }

  append(record: FinishedKey): void {
    this.makeRoom(recordBytesMax(record));
    const { fields } = this;
    const { key, fingerprint, settlement, finishedAt } = record;
    const sinceFirstMs = finishedAt - fields.bytes.readDoubleLE(0);
    invariant(sinceFirstMs >= 0, `a key that finished at ${finishedAt} is older than the keys before it`);
    const begin = this.end;
    fields.offset = begin;
    fields.writeText(key);
    this.enter(hashOf(fields.bytes, begin, fields.offset), begin);
    fields.writeText(fingerprint);
    fields.writeNumber(sinceFirstMs);
    if (settlement.kind === 'refused') fields.writeNumber(reasons.indexOf(settlement.reason));
    else {
      fields.writeNumber(reasons.length + settlement.number);
      this.writeVersion(settlement.version);
    }
    this.end = fields.offset;
    this.keys += 1;
  }

  /** Returns the offset of the newest record with this key, or undefined if there is none. */
  find({ packed, hash }: LookupKey): number | undefined {
    let found: number | undefined;
    for (let place = this.firstSlotOf(hash); ; place = this.nextSlot(place)) {
      const slot = this.slots[place] as number;
      if (slot === 0) return found;
      const offset = slot & offsetMask;
      if (slot >>> offsetBits !== hash >>> offsetBits) continue;
      // The sought key may be longer than the rest of the block, where `subarray` stops.
      const stored = this.fields.bytes.subarray(offset, offset + packed.length);
      if (packed.equals(stored)) found = Math.max(found ?? 0, offset);
    }
  }

  /** Returns the record at `offset`, and the offset of the next record. */
  read(offset: number): { readonly record: FinishedKey; readonly next: number } {
    const { fields } = this;
    fields.offset = offset;
    const key = fields.readText();
    const fingerprint = fields.readText();
    const finishedAt = fields.readNumber() + fields.bytes.readDoubleLE(0);
    const settlement = this.readSettlement();
    return { record: { key, fingerprint, settlement, finishedAt }, next: fields.offset };
  }

  private readSettlement(): Settlement {
    const ending = this.fields.readNumber();
    const reason = reasons[ending];
    if (reason !== undefined) return { kind: 'refused', reason };
    const number = ending - reasons.length;
    const version = this.readVersion();
    return version === undefined ? { kind: 'placed', number } : { kind: 'placed', number, version };
  }

  /**
   * Writes a version of the form `<epoch>;<sequence>`. The epoch rarely changes, so it is written once, and later
   * records refer to it by its offset.
   */
  private writeVersion(version: string | undefined): void {
    const { fields } = this;
    if (version === undefined) return fields.writeNumber(versionIs.absent);
    const [epoch, sequence] = partsOf(version);
    if (this.epoch?.text === epoch) fields.writeNumber(versionIs.likeAt + this.epoch.offset);
    else {
      fields.writeNumber(versionIs.written);
      this.epoch = { text: epoch, offset: fields.offset };
      fields.writeText(epoch);
    }
    fields.writeNumber(sequence === undefined ? 0 : sequence + 1);
  }

  private readVersion(): string | undefined {
    const { fields } = this;
    const how = fields.readNumber();
    if (how === versionIs.absent) return undefined;
    const epoch = how === versionIs.written ? fields.readText() : this.textAt(how - versionIs.likeAt);
    const sequence = fields.readNumber();
    return sequence === 0 ? epoch : `${epoch};${sequence - 1}`;
  }

  private skipVersion(): void {
    const { fields } = this;
    const how = fields.readNumber();
    if (how === versionIs.absent) return;
    if (how === versionIs.written) this.epoch = { text: this.textAt(fields.offset), offset: fields.offset };
    if (how === versionIs.written) fields.skipText();
    fields.readNumber();
  }

  private textAt(offset: number): string {
    const { fields } = this;
    const goOnAt = fields.offset;
    fields.offset = offset;
    const text = fields.readText();
    fields.offset = goOnAt;
    return text;
  }

  private makeRoom(bytes: number): void {
    if (this.end + bytes > this.fields.bytes.length) {
      const larger = Buffer.alloc(Math.max(full.bytes, this.end + bytes));
      this.fields.bytes.copy(larger, 0, 0, this.end);
      this.fields = new PackedFields(larger);
    }
    if (this.keys >= fillMax * this.slots.length && this.slots.length < full.slots) this.rebuildHashTable(full.slots);
  }

  private rebuildHashTable(slots: number): void {
    const { fields } = this;
    this.slots = new Uint32Array(slots);
    this.keys = 0;
    fields.offset = firstOffset;
    for (let offset = firstOffset; offset < this.end; offset = fields.offset) {
      if (slots < full.slots && this.keys >= fillMax * slots) return this.rebuildHashTable(full.slots);
      // A search ends at an empty slot, so one must remain.
      invariant(this.keys < slots - 1, 'a block of keys must have fewer records than its hash table has slots');
      fields.skipText();
      this.enter(hashOf(fields.bytes, offset, fields.offset), offset);
      fields.skipText();
      fields.readNumber();
      if (fields.readNumber() >= reasons.length) this.skipVersion();
      this.keys += 1;
    }
  }

  private enter(hash: number, offset: number): void {
    let place = this.firstSlotOf(hash);
    while (this.slots[place] !== 0) place = this.nextSlot(place);
    this.slots[place] = ((hash >>> offsetBits) << offsetBits) | offset;
  }

  private firstSlotOf(hash: number): number {
    return hash & (this.slots.length - 1);
  }

  private nextSlot(place: number): number {
    return (place + 1) & (this.slots.length - 1);
  }
}

export function soughtKey(key: string): LookupKey {
  const fields = new PackedFields(Buffer.allocUnsafe(packedBytesMax(key)));
  fields.writeText(key);
  const packed = fields.bytes.subarray(0, fields.offset);
  return { packed, hash: hashOf(packed, 0, packed.length) };
}

function recordBytesMax({ key, fingerprint, settlement }: FinishedKey): number {
  const version = settlement.kind === 'placed' ? (settlement.version ?? '') : '';
  return packedBytesMax(key) + packedBytesMax(fingerprint) + packedBytesMax(version) + 40;
}

/**
 * Splits a catalog version of the form `<epoch>;<sequence>`. If the sequence cannot be stored as a number without loss,
 * the whole string is returned as the epoch.
 */
function partsOf(version: string): readonly [epoch: string, sequence: number | undefined] {
  const at = version.lastIndexOf(';');
  const sequence = Number(version.slice(at + 1));
  const isExact = at >= 0 && Number.isSafeInteger(sequence + 1) && String(sequence) === version.slice(at + 1);
  return isExact && sequence >= 0 ? [version.slice(0, at), sequence] : [version, undefined];
}

/** FNV-1a with the MurmurHash3 finalizer. */
function hashOf(bytes: Buffer, from: number, to: number): number {
  let hash = 0x811c_9dc5;
  for (let offset = from; offset < to; offset++) hash = Math.imul(hash ^ (bytes[offset] as number), 0x0100_0193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
