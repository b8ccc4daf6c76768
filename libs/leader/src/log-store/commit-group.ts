import { invariant } from '@quorumkit/raft/internal';
import type { Snapshot } from '@quorumkit/raft';
import type { ByteWriter } from './format/byte-writer.js';
import { frameHeaderBytes, sealFrame } from './format/frame.js';
import { writeBatch } from './format/record.js';
import type { LogMark } from './format/segment-header.js';
import type { BatchPlan } from './log-outline.js';

/**
 * The write batches of one group commit, which become durable together. They are encoded while the previous commit is
 * being written, so only the checksum remains to be computed when the disk becomes free.
 */
export class CommitGroup {
  readonly #outcome = Promise.withResolvers<void>();
  readonly done: Promise<void> = this.#outcome.promise;
  readonly resolve: () => void = this.#outcome.resolve;
  readonly reject: (error: Error) => void = this.#outcome.reject;
  readonly writer: ByteWriter;
  batches = 0;
  /** The newest snapshot in this group commit. */
  snapshot: Snapshot | undefined;
  #mark: LogMark | undefined;

  constructor(writer: ByteWriter) {
    this.writer = writer;
    writer.length = 0;
    writer.claim(frameHeaderBytes);
  }

  get bytes(): number {
    return this.writer.length;
  }

  /** The state of the log after all batches of this group commit. */
  get mark(): LogMark {
    invariant(this.#mark !== undefined, 'a commit group must have a batch');
    return this.#mark;
  }

  add(plan: BatchPlan, mark: LogMark): void {
    writeBatch(this.writer, plan, plan.batch.snapshot && mark.snapshot);
    this.snapshot = plan.batch.snapshot ?? this.snapshot;
    this.#mark = mark;
    this.batches += 1;
  }

  frame(place: { readonly offset: number; readonly salt: number }): Buffer {
    const frame = this.writer.written();
    sealFrame(frame, place);
    return frame;
  }
}
