import type { Entry, Snapshot } from '@quorumkit/raft';

export interface SnapshotLimits {
  /** The number of entries since the last snapshot after which the next is due. 0 disables this threshold. */
  readonly snapshotEveryEntries: number;
  /** The bytes of commands since the last snapshot after which the next is due. 0 disables this threshold. */
  readonly snapshotEveryBytes: number;
}

/** The lower bound of the factor by which each replica scales the snapshot thresholds. */
const fractionMin = 0.5;
const overdueFactor = 1.5;
/** Scales down the snapshot thresholds after restoring a snapshot that is one blob, so that it is soon split up. */
const fractionAfterUnsplit = 0.1;
/**
 * The threshold for the bytes of entries that are not commands, which record jobs. Each replaces earlier ones, and no
 * job starts after a restart until all have been replayed.
 */
const internalBytesMax = 1024 * 1024;

/**
 * Decides when to take a snapshot: after enough entries or enough bytes, but never before the log is as large as the
 * last snapshot. Writing the state then costs a constant share of writing the log, however large the state grows. The
 * log in memory is bounded by `snapshotEveryBytes` or the size of the state, whichever is larger.
 *
 * A replica does nothing else while it encodes a snapshot. All replicas apply the same entries, so with equal
 * thresholds they would all pause at the same moment and stall the group. Each replica therefore uses a fraction of the
 * thresholds between 0.5 and 1, which depends on its id and on its last snapshot.
 */
export class SnapshotSchedule {
  private entries = 0;
  private bytes = 0;
  private internalBytes = 0;
  private lastBytes = 0;
  private fraction: number;

  constructor(
    private readonly limits: SnapshotLimits,
    private readonly replica: string,
  ) {
    this.fraction = thresholdFractionOf(replica, 0);
  }

  get isDue(): boolean {
    return this.hasReached(this.fraction);
  }

  /** True when the log has grown so far past the snapshot thresholds that any other replica would have taken one. */
  get isOverdue(): boolean {
    return this.hasReached(overdueFactor);
  }

  applied(entry: Entry): void {
    this.entries++;
    this.bytes += entry.data.length;
    if (entry.kind !== 'command') this.internalBytes += entry.data.length;
  }

  /** @param bytes - The size of the snapshot. If it is unknown, the size of the previous one is assumed. */
  taken(index: number, bytes = this.lastBytes): void {
    this.entries = 0;
    this.bytes = 0;
    this.internalBytes = 0;
    this.lastBytes = bytes;
    this.fraction = thresholdFractionOf(this.replica, index);
  }

  /**
   * Resets the counts of entries and bytes since the last snapshot, after `snapshot` was restored.
   *
   * `isWhole` means that the snapshot is one blob, although its data could be stored in pieces (`SnapshotParts`). One
   * blob costs time and memory at each start, so the next snapshot is taken early, regardless of this one's size.
   */
  restored(snapshot: Snapshot, { isWhole = false } = {}): void {
    this.taken(snapshot.index, isWhole ? 0 : snapshot.data.length);
    if (isWhole) this.fraction *= fractionAfterUnsplit;
  }

  private hasReached(fraction: number): boolean {
    const { snapshotEveryEntries, snapshotEveryBytes } = this.limits;
    if (this.bytes < this.lastBytes * fraction) return false;
    return (
      isReached(this.entries, snapshotEveryEntries * fraction) ||
      isReached(this.bytes, snapshotEveryBytes * fraction) ||
      isReached(this.internalBytes, Math.min(snapshotEveryBytes, internalBytesMax) * fraction)
    );
  }
}

function isReached(count: number, limit: number): boolean {
  return limit > 0 && count >= limit;
}

/**
 * Returns the factor that scales a replica's snapshot thresholds. It is evenly distributed over replicas and snapshots,
 * and is the same after a restart. The hash is FNV-1a with the finalizer of MurmurHash3.
 */
function thresholdFractionOf(replica: string, lastIndex: number): number {
  let hash = 0x811c_9dc5;
  for (const byte of Buffer.from(`${replica}:${lastIndex}`)) hash = Math.imul(hash ^ byte, 0x0100_0193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  const share = ((hash ^ (hash >>> 16)) >>> 0) / 2 ** 32;
  return 1 - (1 - fractionMin) * share;
}
