import { hash, randomInt } from 'node:crypto';
import type { SnapshotParts } from './state-machine.js';

/** The number of digests at which the leader rejects new keys. */
export const evictedKeysMax = 2_000_000;
/** A record has 8 bytes of the key's SHA-256, and 6 bytes with twice its time, plus 1 if its command took effect. */
const recordBytes = 14;
const timeMax = 2 ** 47 - 1;
const blockRecords = 32_768;
/** Bounds the memory for the log of a leader that had no limit. It leaves room for the proposals in flight. */
const blocksMax = 96;
/** Clients may choose their keys, and must not be able to crowd them into neighbouring slots of the index. */
const multiplier = 2 * randomInt(2 ** 31) + 1;
const slotOf = (low: number): number => Math.imul(low, multiplier) >>> 16;

/** The records of one block, as the name of a snapshot part or in Base64. */
export type StoredBlock = { readonly part: string } | string;

/** Records in order of age, with a hash index. A full block never changes, so a snapshot can refer to it as a part. */
class Block {
  count = 0;
  /** The index uses linear probing. A slot contains the number of a record, starting at 1. */
  private readonly slots = new Uint16Array(2 ** 16);

  constructor(readonly bytes: Buffer = Buffer.alloc(blockRecords * recordBytes)) {}

  /** Adds the next record of `bytes` to the index. */
  indexNext(): void {
    let slot = slotOf(this.bytes.readInt32LE(this.count * recordBytes));
    while (this.slots[slot] !== 0) slot = (slot + 1) & 0xffff;
    this.slots[slot] = ++this.count;
  }

  /** Returns the offset of the first record with this digest at or after `from`, or -1. */
  find(low: number, high: number, from: number): number {
    for (let slot = slotOf(low); this.slots[slot] !== 0; slot = (slot + 1) & 0xffff) {
      const offset = (this.slots[slot] as number) - 1;
      const at = offset * recordBytes;
      if (offset >= from && this.bytes.readInt32LE(at) === low && this.bytes.readInt32LE(at + 4) === high)
        return offset;
    }
    return -1;
  }

  stampAt(offset: number): number {
    return this.bytes.readUIntLE(offset * recordBytes + 8, 6);
  }
}

/**
 * Remembers a digest of each idempotency key whose result was evicted before its TTL, in 18 bytes outside the heap.
 * Only the leader reads it, before it proposes. `apply` never does, so members need not have the same digests.
 */
export class EvictedKeys {
  private blocks: Block[] = [];
  /** How many records at the start of the first block have expired. */
  private expired = 0;

  constructor(private readonly ttlMs: number) {}

  get size(): number {
    const last = this.blocks.at(-1);
    return last === undefined ? 0 : (this.blocks.length - 1) * blockRecords + last.count - this.expired;
  }

  add(key: string, time: number, { hasTakenEffect }: { readonly hasTakenEffect: boolean }): void {
    if ((this.blocks.at(-1)?.count ?? blockRecords) === blockRecords) this.blocks.push(new Block());
    if (this.blocks.length > blocksMax) this.dropBlock();
    const block = this.blocks.at(-1) as Block;
    const at = block.count * recordBytes;
    block.bytes.write(hash('sha256', key, 'binary'), at, 8, 'binary');
    block.bytes.writeUIntLE(2 * Math.min(Math.max(0, Math.floor(time)), timeMax) + Number(hasTakenEffect), at + 8, 6);
    block.indexNext();
  }

  find(key: string): { readonly hasTakenEffect: boolean } | undefined {
    if (this.size === 0) return undefined;
    const digest = Buffer.from(hash('sha256', key, 'binary'), 'binary');
    const [low, high] = [digest.readInt32LE(0), digest.readInt32LE(4)];
    for (const block of this.blocks) {
      const offset = block.find(low, high, block === this.blocks[0] ? this.expired : 0);
      if (offset >= 0) return { hasTakenEffect: block.stampAt(offset) % 2 === 1 };
    }
    return undefined;
  }

  expire(time: number): void {
    for (let first = this.blocks[0]; first !== undefined; first = this.blocks[0]) {
      if (time - Math.floor(first.stampAt(this.expired) / 2) < this.ttlMs) return;
      if (++this.expired === first.count) this.dropBlock();
    }
  }

  /** The result includes the expired records of the first block. */
  stored(parts: SnapshotParts | undefined): StoredBlock[] {
    return this.blocks.map(({ bytes, count }) =>
      parts && count === blockRecords ? { part: parts.keep(bytes) } : bytes.toString('base64', 0, count * recordBytes),
    );
  }

  replaceBy(stored: readonly StoredBlock[], parts: SnapshotParts): void {
    this.expired = 0;
    this.blocks = stored.map((each) => {
      const part = typeof each === 'string' ? undefined : parts.read(each.part);
      const block = new Block(part && (Buffer.isBuffer(part) ? part : Buffer.from(part)));
      const length = part?.length ?? block.bytes.write(each as string, 'base64');
      while (block.count < length / recordBytes) block.indexNext();
      return block;
    });
  }

  private dropBlock(): void {
    this.blocks.shift();
    this.expired = 0;
  }
}
