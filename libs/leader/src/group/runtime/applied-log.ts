import type { Entry, Input, Snapshot } from '@quorumkit/raft';
import { isOutOfSpace } from '../../log-store/errors.js';
import type { GroupConfig } from '../options/parse-group-options.js';
import { type Applied, AppliedState, type ExtensionState } from '../replicated-log/applied-state.js';
import { Applier } from '../replicated-log/applier.js';
import type { Callers } from '../replicated-log/callers.js';
import { CommittedFeed } from '../replicated-log/committed-feed.js';
import { SnapshotSchedule } from '../snapshots/snapshot-schedule.js';
import { HeldParts } from '../snapshots/held-parts.js';
import { PartPersistence } from '../snapshots/part-persistence.js';
import type { GroupDriver } from './group-driver.js';
import type { SnapshotPartsOfReplica } from './group-engine.js';
import type { ReplicaPorts, ReplicaUser } from './replica-ports.js';
import { SharedSnapshotTaking } from '../snapshots/shared-snapshot-taking.js';
import { type SnapshotTaker, SnapshotTaking } from '../snapshots/snapshot-taking.js';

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

type Taken = Omit<Extract<Input, { kind: 'snapshotTaken' }>, 'kind'>;

/** Applies one replica's committed entries in order, notifies waiting callers, and takes snapshots. */
export class AppliedLog {
  readonly state: AppliedState;
  readonly applier: Applier;
  readonly feed: CommittedFeed;
  readonly parts: SnapshotPartsOfReplica;
  private readonly snapshots: SnapshotTaker;

  constructor(private readonly owner: AppliedLogOwner) {
    const { config, ports, user } = owner;
    const held = new HeldParts();
    this.parts = {
      held,
      persistence: new PartPersistence(held, () => (ports.fetchPart ? ports.store.parts : undefined)),
    };
    this.state = new AppliedState(user.stateMachine, config.limits, owner.extensionState, held);
    this.applier = new Applier(this.state, ports.clock, config.limits.applySliceMs, {
      applied: (entry, applied) => this.applied(entry, applied),
      progressed: () => this.progressed(),
      failed: (error) => owner.failed(error),
    });
    this.feed = new CommittedFeed(owner.driver, () => this.state.appliedIndex);
    const schedule = new SnapshotSchedule(config.limits, config.nodeId);
    const { observer } = user;
    const taken = (data: Taken): void => this.snapshotTaken(data);
    const failed = (error: unknown): void => this.snapshotFailed(error);
    this.snapshots =
      ports.engine === undefined
        ? new SnapshotTaking(this.state, schedule, this.parts, ports.clock, { observer, taken, failed })
        : new SharedSnapshotTaking(this.state, schedule, ports.clock, {
            observer,
            taken,
            failed,
            driver: owner.driver,
            applier: () => this.applier,
            compacted: () => this.compacted(),
          });
  }

  /** Initializes the state at startup from the stored snapshot. */
  recover(snapshot: Snapshot): void {
    this.parts.held.offer(this.owner.ports.store?.parts?.recovered ?? new Map());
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
    this.parts.persistence.tidy().catch((error: unknown) => isOutOfSpace(error) || this.snapshotFailed(error));
  }

  /** Ignores a snapshot failure if the replica has stopped, because it no longer needs snapshots. */
  private snapshotFailed(error: unknown): void {
    if (this.owner.driver() !== undefined) this.owner.failed(error);
  }

  private applied(entry: Entry, applied: Applied): void {
    this.snapshots.applied(entry);
    this.owner.ports.peerIdentities?.own.applied(entry);
    this.feed.noted(entry, applied);
    this.owner.callers.flights.applied(entry.index, entry.term, applied);
  }

  private progressed(): void {
    this.owner.callers.waits.advance(this.state.appliedIndex);
    this.feed.progressed();
    this.snapshots.takeIfDue();
    this.owner.progressed();
  }

  private snapshotTaken(taken: Taken): void {
    this.owner.driver()?.submit({ kind: 'snapshotTaken', ...taken });
    this.compacted();
  }

  private compacted(): void {
    this.feed.compacted(this.owner.driver()?.status().firstLogIndex ?? 0);
  }
}
