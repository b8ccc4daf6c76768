import { noFieldLeft, type WithEveryField } from '../../upgrade/snapshot-fields.js';
import { KeyBlock, soughtKey } from './key-block.js';
import type { FinishedKey } from './settlement.js';
import type { BlockBytes } from './stored-block.js';

/** The complete state of a `KeyMemory`, for snapshots. */
export interface KeyContents<Block> {
  readonly count: number;
  /** The offset in `blocks[0]` of the oldest idempotency key that has not been removed yet. */
  readonly oldest: number;
  readonly blocks: readonly Block[];
}

/**
 * Stores the idempotency keys of finished orders, oldest first. Keys expire by the timestamps of log entries, so every
 * replica removes the same keys at the same entry, regardless of its own clock.
 */
export class KeyMemory {
  /** Idempotency keys in the order of their log timestamps, so the next key to expire is in the first block. */
  private blocks: KeyBlock[] = [];
  /** The offset of the oldest unexpired key in the first block. */
  private oldest = KeyBlock.start;
  private oldestFinishedAt = Infinity;
  private count = 0;
  /** The memory used by all blocks except the last, which is still growing, in bytes. */
  private fullBytes = 0;

  constructor(private readonly retentionMs: number) {}

  get size(): number {
    return this.count;
  }

  /** The memory used by all keys, in bytes. */
  get bytes(): number {
    return this.fullBytes + (this.blocks.at(-1)?.bytesHeld ?? 0);
  }

  find(key: string): FinishedKey | undefined {
    if (this.count === 0) return undefined;
    const sought = soughtKey(key);
    // Search the newest block first, because retries usually arrive soon after the original request.
    for (let place = this.blocks.length - 1; place >= 0; place--) {
      const block = this.blocks[place] as KeyBlock;
      const offset = block.find(sought);
      if (offset !== undefined && (place > 0 || offset >= this.oldest)) return block.read(offset).record;
    }
    return undefined;
  }

  /** @param record - An order's outcome. Its idempotency key must not be stored already. */
  remember(record: FinishedKey): void {
    let last = this.blocks.at(-1);
    if (last?.hasRoomFor(record) !== true) {
      last?.finish();
      last = KeyBlock.empty(record.finishedAt);
      this.blocks.push(last);
      this.weighFullBlocks();
    }
    last.append(record);
    if (this.count === 0) this.oldestFinishedAt = record.finishedAt;
    this.count += 1;
  }

  /**
   * Removes and returns up to `countMax` idempotency keys whose retention period is over at `now`. The caller allows
   * more removals per log entry than the entry adds keys, so a backlog of expired keys shrinks.
   */
  expire(now: number, countMax: number): readonly FinishedKey[] {
    const expired: FinishedKey[] = [];
    while (expired.length < countMax && this.oldestFinishedAt + this.retentionMs <= now)
      expired.push(this.forgetOldest());
    return expired;
  }

  *values(): IterableIterator<FinishedKey> {
    let offset = this.oldest;
    for (const block of this.blocks) {
      while (offset < block.endOffset) {
        const { record, next } = block.read(offset);
        yield record;
        offset = next;
      }
      offset = KeyBlock.start;
    }
  }

  contents(): KeyContents<BlockBytes> {
    const { count, oldest, blocks } = this;
    const last = blocks.at(-1);
    const contents = {
      count,
      oldest,
      blocks: blocks.map((block) => ({ bytes: block.written(), isFinal: block !== last })),
    };
    return contents satisfies WithEveryField<KeyContents<BlockBytes>, typeof contents>;
  }

  clear(): void {
    this.replaceBy({ count: 0, oldest: KeyBlock.start, blocks: [] });
  }

  replaceBy({ count, oldest, blocks, ...unread }: KeyContents<Buffer>): void {
    noFieldLeft(unread);
    this.blocks = blocks.map((bytes) => KeyBlock.from(bytes));
    this.oldest = oldest;
    this.oldestFinishedAt = this.finishTimeOfOldest();
    this.count = count;
    this.weighFullBlocks();
  }

  private forgetOldest(): FinishedKey {
    const [first] = this.blocks as [KeyBlock];
    const { record, next } = first.read(this.oldest);
    this.count -= 1;
    this.oldest = next;
    if (next === first.endOffset) {
      this.blocks.shift();
      this.weighFullBlocks();
      this.oldest = KeyBlock.start;
    }
    this.oldestFinishedAt = this.finishTimeOfOldest();
    return record;
  }

  private weighFullBlocks(): void {
    this.fullBytes = this.blocks.slice(0, -1).reduce((sum, { bytesHeld }) => sum + bytesHeld, 0);
  }

  private finishTimeOfOldest(): number {
    return this.blocks[0]?.read(this.oldest).record.finishedAt ?? Infinity;
  }
}
