import type { LogIndex, Snapshot } from '@quorumkit/raft';
import type { AppliedState } from '../replicated-log/applied-state.js';
import type { SnapshotSchedule } from './snapshot-schedule.js';
import type { Clock } from '../../primitives/clock.js';
import type { SharedSnapshots } from '../runtime/group-driver.js';
import type { SnapshotTaker, SnapshotTakingOwner } from './snapshot-taking.js';

/** The longest time in ms spent encoding a snapshot before yielding to the event loop. */
const sliceMs = 8;
/** How long to postpone a snapshot after the query for the newest one in PostgreSQL or etcd has failed, in ms. */
const pollMs = 1000;

/**
 * Takes snapshots when PostgreSQL or etcd stores them for all members. Only one member takes each, preferably a
 * follower. The state is encoded in time slices, so appends and heartbeats continue and only `apply` has to wait.
 */
export class SharedSnapshotTaking implements SnapshotTaker {
  private isBusy = false;
  private notBefore = -Infinity;
  private writing: Generator<undefined, Buffer> | undefined;

  constructor(
    private readonly state: AppliedState,
    private readonly schedule: SnapshotSchedule,
    private readonly clock: Clock,
    private readonly owner: Omit<SnapshotTakingOwner, 'parts'>,
  ) {}

  restored(snapshot: Snapshot): void {
    // Abandon the snapshot that is being encoded, because the state has been replaced.
    this.writing = undefined;
    this.schedule.restored(snapshot);
  }

  recovered(snapshot: Snapshot): void {
    this.restored(snapshot);
  }

  takeIfDue(): void {
    if (!this.schedule.isDue) return;
    const isLeader = this.owner.driver()?.status().role === 'leader';
    if (!isLeader || this.schedule.isOverdue) this.take();
  }

  take(): void {
    const shared = this.owner.driver()?.snapshots;
    if (shared === undefined || shared.isSaving || this.isBusy || this.clock.now() < this.notBefore) return;
    this.isBusy = true;
    this.takeUnlessThere(shared)
      .catch((error: unknown) => this.owner.failed(error))
      .finally(() => (this.isBusy = false));
  }

  private async takeUnlessThere(shared: SharedSnapshots): Promise<void> {
    let found: number | undefined;
    try {
      found = await shared.useNewest(this.state.appliedIndex);
    } catch {
      // The database is unavailable, so postpone the snapshot. The log's reads and appends already report the failure.
      this.notBefore = this.clock.now() + pollMs;
      return;
    }
    if (found === undefined) return this.write();
    this.schedule.taken(found);
    this.owner.compacted();
  }

  private async write(): Promise<void> {
    const applier = this.owner.applier();
    const index = this.state.appliedIndex as LogIndex;
    const started = this.clock.now();
    applier.pause();
    try {
      const data = await this.inSlices(this.state.snapshotInPieces());
      if (data === undefined) return;
      this.schedule.taken(index, data.length);
      this.owner.observer.snapshotTaken?.(this.clock.now() - started, data.length);
      this.owner.taken({ index, data });
    } finally {
      applier.resume();
    }
  }

  /**
   * Encodes a snapshot, and yields to the event loop every `sliceMs`. Resolves to undefined if another snapshot was
   * restored or the replica stopped in the meantime.
   */
  private async inSlices(writing: Generator<undefined, Buffer>): Promise<Buffer | undefined> {
    this.writing = writing;
    for (let end = this.clock.now() + sliceMs; ;) {
      const step = writing.next();
      if (step.done === true) return step.value;
      if (this.clock.now() < end) continue;
      await new Promise<void>((resolve) => this.clock.defer(resolve));
      if (this.writing !== writing || this.owner.driver() === undefined) return undefined;
      end = this.clock.now() + sliceMs;
    }
  }
}
