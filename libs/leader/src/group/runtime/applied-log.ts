import type { Entry, Snapshot } from '@quorumkit/raft';
import { isOutOfSpace } from '../../log-store/errors.js';
import type { Parts } from '../../log-store/part-store.js';
import type { GroupConfig } from '../options/parse-group-options.js';
import { type Applied, AppliedState, type ExtensionState } from '../replicated-log/applied-state.js';
import { Applier } from '../replicated-log/applier.js';
import type { Callers } from '../replicated-log/callers.js';
import { CommittedFeed } from '../replicated-log/committed-feed.js';
import { SnapshotSchedule } from '../snapshots/snapshot-schedule.js';
import { HeldParts } from '../snapshots/held-parts.js';
import type { GroupDriver } from './group-driver.js';
import type { ReplicaPorts, ReplicaUser } from './replica-ports.js';
import type { SnapshotTaker, TakenSnapshot } from '../snapshots/snapshot-taking.js';

export interface AppliedLogOwner {
  readonly config: GroupConfig;
  readonly ports: ReplicaPorts;
  readonly user: ReplicaUser;
  readonly extensionState: ExtensionState;
  readonly callers: Callers;
  /** Returns undefined while the replica is not participating in the group. */
  readonly driver: () => GroupDriver | undefined;
  /** Called after more entries have been applied and the callers waiting for them have been notified. */
  readonly progressed: () => void;
  readonly failed: (error: unknown) => void;
}

/** Applies one replica's committed entries in order, notifies waiting callers, and takes snapshots. */
export class AppliedLog {
  readonly state: AppliedState;
  readonly applier: Applier;
  readonly feed: CommittedFeed;
  readonly parts: HeldParts;
  private readonly schedule: SnapshotSchedule;
  private readonly snapshots: SnapshotTaker;

  constructor(private readonly owner: AppliedLogOwner) {
    const { config, ports, user } = owner;
    this.parts = new HeldParts(ports.engine);
    this.state = new AppliedState(user.stateMachine, config.limits, owner.extensionState, this.parts);
    this.applier = new Applier(this.state, ports.clock, config.limits.applySliceMs, {
      applied: (entry, applied) => this.applied(entry, applied),
      progressed: () => this.progressed(),
      failed: (error) => owner.failed(error),
    });
    this.feed = new CommittedFeed(owner.driver, () => this.state.appliedIndex);
    this.schedule = new SnapshotSchedule(config.limits, config.nodeId);
    this.snapshots = new ports.engine.SnapshotTaker(this.state, this.schedule, ports.clock, {
      observer: user.observer,
      parts: this.parts,
      driver: owner.driver,
      applier: () => this.applier,
      taken: (taken) => this.snapshotTaken(taken),
      compacted: () => this.compacted(),
      failed: (error) => this.snapshotFailed(error),
    });
  }

  /** Initializes the state at startup from the stored snapshot. */
  recover(snapshot: Snapshot, parts: Parts): void {
    this.parts.offer(parts);
    this.state.restore(snapshot);
    this.snapshots.recovered(snapshot);
  }

  /** Restores a snapshot from the leader, which replaces entries that this replica will not receive. */
  restore(snapshot: Snapshot): void {
    this.owner.callers.flights.passedOver(snapshot.index);
    this.snapshots.restored(snapshot);
    this.applier.restore(snapshot);
  }

  /** Takes a snapshot now, without waiting until one is due. */
  compact(): void {
    this.snapshots.take();
  }

  /** Called when a snapshot has become durable, whether it was taken here or sent by the leader. */
  snapshotPersisted(): void {
    // Ignore a full disk, on which even a delete can fail. Unused snapshot parts are then deleted at the next start.
    this.parts.tidy().catch((error: unknown) => isOutOfSpace(error) || this.snapshotFailed(error));
  }

  /** Ignores a snapshot failure if the replica has stopped, because it no longer needs snapshots. */
  private snapshotFailed(error: unknown): void {
    if (this.owner.driver() !== undefined) this.owner.failed(error);
  }

  private applied(entry: Entry, applied: Applied): void {
    this.schedule.applied(entry);
    this.owner.ports.peerIdentities?.own.applied(entry);
    this.feed.noted(entry, applied);
    this.owner.callers.flights.applied(entry.index, entry.term, applied);
  }

  private progressed(): void {
    this.owner.callers.waits.resolve(0, this.state.appliedIndex);
    this.feed.progressed();
    this.snapshots.takeIfDue();
    this.owner.progressed();
  }

  private snapshotTaken(taken: TakenSnapshot): void {
    this.owner.driver()?.submit({ kind: 'snapshotTaken', ...taken });
    this.compacted();
  }

  private compacted(): void {
    this.feed.compacted(this.owner.driver()?.status().firstLogIndex ?? 0);
  }
}
