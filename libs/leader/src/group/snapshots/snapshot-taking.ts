import type { LogIndex, Snapshot } from '@quorumkit/raft';
import { isOutOfSpace } from '../../log-store/errors.js';
import type { AppliedState } from '../replicated-log/applied-state.js';
import type { Applier } from '../replicated-log/applier.js';
import type { SnapshotSchedule } from './snapshot-schedule.js';
import type { Clock } from '../../primitives/clock.js';
import type { GroupDriver } from '../runtime/group-driver.js';
import type { HeldParts } from './held-parts.js';
import type { ReplicaObserver } from '../runtime/replica-observer.js';

export interface TakenSnapshot {
  readonly index: LogIndex;
  readonly data: Uint8Array;
}

export interface SnapshotTakingOwner {
  readonly observer: ReplicaObserver;
  readonly parts: HeldParts;
  readonly driver: () => GroupDriver | undefined;
  readonly applier: () => Applier;
  readonly taken: (taken: TakenSnapshot) => void;
  /** Called when the start of the log has been discarded, because another member's snapshot covers it. */
  readonly compacted: () => void;
  readonly failed: (error: unknown) => void;
}

/** Takes a snapshot of the applied state when one is due, so that the log before it can be discarded. */
export interface SnapshotTaker {
  /** Called when a snapshot from another member replaces the state. */
  restored(snapshot: Snapshot): void;
  /** Called at startup, when the state has been restored from the snapshot with which the log begins. */
  recovered(snapshot: Snapshot): void;
  takeIfDue(): void;
  take(): void;
}

export type SnapshotTakerClass = new (...parameters: ConstructorParameters<typeof SnapshotTaking>) => SnapshotTaker;

/** Takes snapshots for a replica that stores its own log, as with embedded Raft. */
export class SnapshotTaking implements SnapshotTaker {
  private saving = false;

  constructor(
    private readonly state: AppliedState,
    private readonly schedule: SnapshotSchedule,
    private readonly clock: Clock,
    private readonly owner: SnapshotTakingOwner,
  ) {}

  restored(snapshot: Snapshot): void {
    this.schedule.restored(snapshot);
  }

  /** If the stored snapshot has no parts, as after an import, the next is taken early, to split it up. */
  recovered(snapshot: Snapshot): void {
    const { parts } = this.owner;
    this.schedule.restored(snapshot, { isWhole: parts.canSave && parts.of(snapshot.data).size === 0 });
  }

  takeIfDue(): void {
    if (this.schedule.isDue && !this.saving) this.take();
  }

  // The snapshot is taken synchronously, because the state must not change meanwhile and only the application knows how
  // the state could be split up.
  take(): void {
    const index = this.state.appliedIndex;
    const started = this.clock.now();
    const data = this.state.snapshot({ keepsParts: this.owner.parts.canSave });
    this.schedule.taken(index, data.length);
    this.owner.observer.snapshotTaken?.(this.clock.now() - started, data.length);
    this.saveAndSubmit({ index: index as LogIndex, data });
  }

  /**
   * Saves the byte arrays that the snapshot refers to (its parts), and passes the snapshot to the log only once they
   * are durable. Parts are immutable, so entries can be applied while the parts are written.
   */
  private saveAndSubmit(taken: TakenSnapshot): void {
    const parts = this.owner.parts.of(taken.data);
    if (parts.size === 0) return this.owner.taken(taken);
    this.saving = true;
    this.owner.parts.save(parts).then(
      () => {
        this.saving = false;
        this.owner.taken(taken);
      },
      (error: unknown) => {
        this.saving = false;
        // On a full disk, the log is not compacted this time. The next snapshot tries again.
        if (isOutOfSpace(error)) this.owner.observer.problem?.('a snapshot could not be written', error);
        else this.owner.failed(error);
      },
    );
  }
}
