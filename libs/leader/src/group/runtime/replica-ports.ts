import type { FitnessCheck } from '../election/fitness.js';
import type { Reluctance } from '../election/reluctance.js';
import type { LeadershipHooks } from '../election/leadership.js';
import type { LogStore } from '../../log-store/log-store.js';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import type { GroupMember } from '../../primitives/member.js';
import type { PlacementPorts } from '../placement/placement-monitor.js';
import type { StateMachine } from '../replicated-log/state-machine.js';
import type { PeerTransport } from '../../wire/transport/peer-transport.js';
import type { InContext } from '../../primitives/in-context.js';
import type { Clock } from '../../primitives/clock.js';
import type { QueryPeerHistory } from './first-start.js';
import type { GroupEngine } from './group-engine.js';
import type { ReplicaObserver } from './replica-observer.js';

/** The dependencies of one replica, whichever engine stores its log. With embedded Raft, they include the engine's. */
export interface ReplicaPorts extends Partial<RaftPorts> {
  readonly clock: Clock;
  readonly engine: GroupEngine;
  /** Checks that must pass in addition to the application's `@FitToLead` methods. */
  readonly builtInChecks?: readonly FitnessCheck[];
  /**
   * Queries whether a member's application is fit to lead. It may reject. If it is omitted, every member counts as fit.
   */
  readonly queryFitness?: (member: GroupMember, needs: { readonly jobs: boolean }) => Promise<boolean>;
  /** Lets the members compare how well they are placed. If it is omitted, a leader stays for as long as it can. */
  readonly placement?: PlacementPorts | undefined;
  /** Called whenever the membership changes, with the members that the transport must be able to reach. */
  readonly reach?: (members: readonly GroupMember[]) => void;
}

/** The dependencies of the embedded Raft engine. */
export interface RaftPorts {
  readonly clock: Clock;
  /** Tracks the group's id and which peers share it. If it is omitted, the group has no id. */
  readonly peerIdentities?: PeerIdentities;
  readonly store: LogStore;
  readonly transport: PeerTransport;
  /** An id that changes with each restart. Peers use it to confirm that this process helped to start the group. */
  readonly bootId?: string;
  /** Queries whether a peer has a Raft log. If omitted, a replica with an empty log assumes that the group is new. */
  readonly queryHistory?: QueryPeerHistory;
  /** Fetches a blob that a snapshot refers to (`SnapshotParts`). If omitted, snapshots contain all their data. */
  readonly fetchPart?: (member: GroupMember, name: string) => Promise<Uint8Array>;
}

/** The application's side of a replica: its state machine, hooks and callbacks. */
export interface ReplicaUser {
  readonly stateMachine: StateMachine;
  readonly hooks: LeadershipHooks;
  /** Enters the async context of `elected` and of the replica's own work. By default, they only leave the trace. */
  readonly inContext?: InContext;
  /** The application's `@FitToLead` methods. By default, there are none. */
  readonly fitness?: readonly FitnessCheck[];
  /** The reason why this replica initially cannot serve as leader. By default, it can. */
  readonly reluctance?: Reluctance | undefined;
  readonly observer: ReplicaObserver;
  /** Called when the replica has stopped because it can no longer uphold its guarantees. The process must end. */
  onFatal(error: Error): void;
}
