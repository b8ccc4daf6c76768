import type { Snapshot } from '@quorumkit/raft';
import type { GroupConfig } from '../options/parse-group-options.js';
import type { Parts, PartStore } from '../../log-store/part-store.js';
import type { GroupMember } from '../../primitives/member.js';
import type { HeldParts } from '../snapshots/held-parts.js';
import type { SnapshotTakerClass } from '../snapshots/snapshot-taking.js';
import type { DriverListener, GroupDriver } from './group-driver.js';
import type { ReplicaObserver } from './replica-observer.js';

/** The replica's state and callbacks that a `GroupEngine` uses. */
export interface EngineHost {
  readonly config: GroupConfig;
  readonly observer: ReplicaObserver;
  readonly listener: DriverListener;
  /** Returns the members listed in the options, or those of the log's configuration once the log has one. */
  members(): readonly GroupMember[];
  isStopped(): boolean;
  /**
   * Called when the engine has opened its log. From then on, `isStopped` indicates whether the engine should continue.
   */
  opened(): void;
  /** Stores immutable chunks of state that snapshots refer to, so that each snapshot need not rewrite them. */
  readonly parts: HeldParts;
  /** Restores the snapshot with which the log begins. Called before any committed entry is delivered. */
  recover(snapshot: Snapshot, parts: Parts): void;
  /** Records the boot ids (unique per process start) of the members that bootstrapped the group with this one. */
  beganWith(boots: readonly string[]): void;
  /** Called once, when the replica may participate in the group. The engine starts the driver itself. */
  takePart(driver: GroupDriver, found: { readonly lostStore: boolean }): void;
  failed(error: unknown): void;
}

/** A log server that responds slowly. */
export interface ServerSlowness {
  readonly callMs: number;
  /** States the measured time. It reaches HTTP clients, so it omits the server's address. */
  readonly description: string;
}

/** The storage backend of one replica. It opens the log and creates the `GroupDriver`, which runs the protocol. */
export interface GroupEngine {
  readonly SnapshotTaker: SnapshotTakerClass;
  /** Stores the parts that snapshots refer to. Without it, snapshots contain all their data. */
  readonly partStore?: PartStore | undefined;
  /** Resolves when the replica has joined the group, or has started to check whether it can join safely. */
  open(host: EngineHost): Promise<void>;
  /** The reason why the server that stores the log is currently unavailable, if it is. */
  readonly serverProblem?: string | undefined;
  readonly slowness?: ServerSlowness | undefined;
  /** Makes an empty read from the server. See `SharedLog.probeRead`. */
  probeRead?(sent: () => void): Promise<unknown>;
  /** How long a member that has just started may need to learn that a leader is alive, in ms. */
  readonly leaderSeenWithinMs?: number;
  /** The last index of a log on a server at the time when this replica opened it. */
  readonly indexAtOpen?: number | undefined;
  /** Releases the engine's resources. Call it after the driver has stopped. */
  close(): Promise<void>;
}
