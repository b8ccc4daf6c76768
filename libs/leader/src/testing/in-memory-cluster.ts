import type { GroupLimits, GroupOptions } from '../group/options/group-options.js';
import type { MemberOptions } from '../primitives/member.js';
import { parseGroupOptions } from '../group/options/parse-group-options.js';
import { raft, type RaftTuning } from '../group/options/raft-engine.js';
import type { Election, Fence } from '../group/election/election.js';
import type { FitnessCheck } from '../group/election/fitness.js';
import { GroupElection } from '../group/election/group-election.js';
import type { PeerIdentities } from '../wire/group-id/peer-identities.js';
import type { LogStore, StoreCondition } from '../log-store/log-store.js';
import { MemoryLogStore } from '../log-store/memory-log-store.js';
import { GroupMembership } from '../group/membership/group-membership.js';
import type { Membership } from '../group/membership/membership.js';
import { GroupLog } from '../group/replicated-log/group-log.js';
import type { ReplicatedLog } from '../group/replicated-log/replicated-log.js';
import type { StateMachine } from '../group/replicated-log/state-machine.js';
import { type Clock, sleep } from '../primitives/clock.js';
import type { PeerHistory } from '../group/runtime/first-start.js';
import { GroupReplica } from '../group/runtime/group-replica.js';
import { RaftMember } from '../group/runtime/raft-member.js';
import type { ReplicaObserver } from '../group/runtime/replica-observer.js';
import { replicatedJobs } from '../jobs/replicated-jobs.js';
import { InMemoryNetwork } from './in-memory-network.js';

/** The options of an `InMemoryCluster`. */
export interface InMemoryClusterOptions<M extends StateMachine> {
  /**
   * The number of voters. Their ids are `r1`, `r2` and so on, and their priorities are 1, 2 and so on. The default is
   * 3.
   */
  readonly size?: number;
  readonly group?: string;
  /** Creates a new state machine. It is called each time a member starts. */
  readonly stateMachine: () => M;
  /** The clock of all members and of the network, usually a `ManualClock`. */
  readonly clock: Clock;
  /**
   * The duration of a group commit, in ms on `clock`. Writes that are not yet synced are lost in a crash. The default
   * is 0.
   */
  readonly syncMs?: number;
  /** Creates the storage for a member's log. The default is in-memory storage with a latency of `syncMs`. */
  readonly storage?: (id: string) => MemberStorage;
  readonly limits?: Partial<GroupLimits>;
  /** Whether a member with an empty disk asks its peers if the group is new. The default is `assumeNew`. */
  readonly firstStart?: 'ask' | 'assumeNew';
  readonly tuning?: RaftTuning;
  readonly hooks?: (id: string) => {
    elected?(fence: Fence, signal: AbortSignal): Promise<void>;
    deposed?(): Promise<void>;
  };
  readonly fitness?: (id: string) => readonly FitnessCheck[];
  readonly observer?: (id: string) => ReplicaObserver;
  /**
   * Provides the `PeerIdentities` with which a member checks the group ids of its peers. It is called each time a
   * member starts. By default, members have none, and the group has no id.
   *
   * @internal
   */
  readonly peerIdentities?: (id: string, url: string) => PeerIdentities | undefined;
}

/** The disk of one member, which persists across restarts. */
export interface MemberStorage {
  /** Creates the log store each time the member starts. It may call `onCondition` to report a full disk. */
  newStore(onCondition: (condition: StoreCondition) => void): LogStore;
  /** Simulates that the process is killed. Writes that were not synced may be lost. */
  crash(): void;
}

/** One member of an `InMemoryCluster`. */
export interface ClusterMember<M extends StateMachine> {
  readonly id: string;
  readonly election: Election;
  readonly log: ReplicatedLog<unknown, unknown>;
  readonly membership: Membership;
  /** The member's current state machine, or the last one that it had if it is stopped. */
  readonly stateMachine: M;
  readonly isRunning: boolean;
  /** @internal */
  readonly replica: GroupReplica | undefined;
}

class Member<M extends StateMachine> implements ClusterMember<M> {
  replica: GroupReplica | undefined;
  readonly election: GroupElection;
  readonly log: ReplicatedLog<unknown, unknown>;
  readonly membership: Membership;
  starts = 0;

  constructor(
    readonly id: string,
    group: string,
    public stateMachine: M,
    readonly storage: MemberStorage,
  ) {
    this.election = new GroupElection(() => this.replica, group, id);
    this.log = new GroupLog(() => this.replica, group);
    this.membership = new GroupMembership(() => this.replica, group);
  }

  get isRunning(): boolean {
    return this.replica?.isOpen === true;
  }
}

/**
 * Runs a whole group in one process, for tests of failovers and state machines.
 *
 * The disks and the network are simulated in memory, and time comes from the clock that you pass in. Everything else is
 * the production code. A test can crash members, which loses their unsynced writes, restart them, and partition the
 * network.
 *
 * @example
 * ```ts
 * const clock = new ManualClock();
 * const cluster = new InMemoryCluster({ clock, stateMachine: () => new Counter() });
 * await cluster.start();
 * await clock.until(() => cluster.leader !== undefined, 'a leader');
 *
 * await cluster.crash(cluster.leader!.id);
 * await clock.until(() => cluster.leader !== undefined, 'the next leader');
 * await cluster.stop();
 * ```
 */
export class InMemoryCluster<M extends StateMachine = StateMachine> {
  /** The simulated network. Use its `cut`, `isolate` and `heal` methods to create and end partitions. */
  readonly network: InMemoryNetwork;
  /** The fatal errors that members have reported. The array is empty in a healthy run. */
  readonly fatalErrors: Error[] = [];
  private readonly parts: Map<string, Member<M>>;
  private readonly firstIds: readonly string[];

  constructor(private readonly options: InMemoryClusterOptions<M>) {
    this.network = new InMemoryNetwork(options.clock, 1);
    this.firstIds = Array.from({ length: options.size ?? 3 }, (_, position) => `r${position + 1}`);
    this.parts = new Map(this.firstIds.map((id) => [id, this.newMember(id)]));
  }

  /** All members, including those that are stopped and those created by `newcomer`. */
  get members(): readonly ClusterMember<M>[] {
    return [...this.parts.values()];
  }

  /** The ids of all members, such as `r1`, `r2` and `r3`. */
  get ids(): readonly string[] {
    return [...this.parts.keys()];
  }

  /**
   * Returns the member with this id.
   *
   * @throws `RangeError` if the cluster has no such member.
   */
  member(id: string): ClusterMember<M> {
    return this.part(id);
  }

  /** The serving leader with the highest term, or `undefined` while no leader is serving. */
  get leader(): ClusterMember<M> | undefined {
    const leaders = this.members.filter((member) => member.election.state().serving);
    return leaders.sort((left, right) => right.election.state().term - left.election.state().term)[0];
  }

  /** Starts all members. This method does not wait for a leader to be elected. */
  async start(): Promise<void> {
    for (const id of this.ids) await this.startMember(id);
  }

  /** Starts or restarts a member. The member gets a new state machine, and keeps the durable contents of its log. */
  async startMember(id: string): Promise<void> {
    const part = this.part(id);
    part.starts++;
    part.stateMachine = this.options.stateMachine();
    const { clock } = this.options;
    const config = parseGroupOptions(this.groupOptions(id), part.starts * 1000 + this.ids.indexOf(id));
    const hooks = this.options.hooks?.(id);
    const peerIdentities = this.options.peerIdentities?.(id, config.self.url);
    const engine = new RaftMember({
      clock,
      peerIdentities,
      store: part.storage.newStore((condition) => part.replica?.storeConditionChanged(condition)),
      transport: this.network.transport(id, peerIdentities),
      bootId: bootIdOf(part),
      queryHistory: async (member): Promise<PeerHistory> => {
        const { history, beganWith, status } = this.reach(id, member.id);
        return { history, term: status?.term ?? 0, bootId: bootIdOf(this.part(member.id)), beganWith };
      },
    });
    const replica = new GroupReplica(
      config,
      { ...engine.ports, engine, queryFitness: async (member) => !(await this.reach(id, member.id).unfitReason()) },
      {
        stateMachine: part.stateMachine,
        hooks: {
          elected: async (fence, signal) => hooks?.elected?.(fence, signal),
          deposed: async () => hooks?.deposed?.(),
        },
        fitness: this.options.fitness?.(id) ?? [],
        observer: this.options.observer?.(id) ?? {},
        onFatal: (error) => this.fatalErrors.push(error),
      },
      { state: replicatedJobs() },
    );
    part.replica = replica;
    replica.changes.on(() => part.election.announce());
    await replica.start();
    replica.allowServing();
  }

  /** Stops a member gracefully, without transferring its leadership. */
  async stopMember(id: string): Promise<void> {
    await this.part(id).replica?.stop();
  }

  /** Crashes a member as `kill -9` would. Its unsynced writes are lost, and its connections break. */
  async crash(id: string): Promise<void> {
    const part = this.part(id);
    part.storage.crash();
    await part.replica?.stop();
    this.network.announceGone(id);
  }

  /** Stops all members. */
  async stop(): Promise<void> {
    for (const id of this.ids) await this.stopMember(id);
  }

  /** As on a real network, a query fails if the peer is down or partitioned. */
  private reach(from: string, to: string): GroupReplica {
    const { replica } = this.part(to);
    if (replica?.isOpen !== true || this.network.isCut(from, to)) throw new Error(`${to} does not respond`);
    return replica;
  }

  /**
   * Creates a member that can be added to the group, with the next unused id, such as `r4`. Start it with
   * `startMember`, and add it through the leader's `membership`.
   */
  newcomer(): ClusterMember<M> & { readonly url: string; readonly priority: number } {
    const position = this.parts.size;
    const id = `r${position + 1}`;
    this.parts.set(id, this.newMember(id));
    return Object.assign(this.part(id), this.optionsOf(id));
  }

  private newMember(id: string): Member<M> {
    const { group = 'test', stateMachine, storage } = this.options;
    return new Member(id, group, stateMachine(), storage?.(id) ?? this.newStorage(id));
  }

  private optionsOf(id: string): MemberOptions {
    return { id, url: `http://${id}.invalid`, priority: Number(id.slice(1)) };
  }

  private newStorage(name: string): MemberStorage {
    const { clock, syncMs = 0 } = this.options;
    const sync = (): Promise<void> => (syncMs === 0 ? Promise.resolve() : sleep(clock, syncMs));
    const store = new MemoryLogStore({ name, sync });
    return { newStore: () => store, crash: () => store.crash() };
  }

  private part(id: string): Member<M> {
    const part = this.parts.get(id);
    if (part === undefined) throw new RangeError(`there is no member ${id}, only ${this.ids.join(', ')}`);
    return part;
  }

  private groupOptions(id: string): GroupOptions {
    return {
      name: this.options.group ?? 'test',
      nodeId: id,
      members: this.firstIds.map((member) => this.optionsOf(member)),
      ...(!this.firstIds.includes(id) && { joining: this.optionsOf(id) }),
      dataDir: 'memory',
      auth: 'none',
      firstStart: this.options.firstStart ?? 'assumeNew',
      engine: raft(this.options.tuning ?? {}),
      limits: this.options.limits,
    };
  }
}

/** Returns an id that changes each time the member starts. */
function bootIdOf({ id, starts }: { readonly id: string; readonly starts: number }): string {
  return `${id}, start ${starts}`;
}
