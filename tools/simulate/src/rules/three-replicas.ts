import { type Envelope, parseRaftOptions, toReplicaId } from '@quorumkit/raft';
import {
  calmNetwork,
  type Checker,
  type Observation,
  Prng,
  SimulatedNetwork,
  SimulatedReplica,
  VirtualClock,
} from '@quorumkit/raft/testing';

export const replicaNames = ['r1', 'r2', 'r3'] as const;

export const workingDisk = { syncMinMs: 2, syncMaxMs: 2 };

const linkMs = 5;
export const neverMs = 1e9;

/** Draws the middle of every span, and lets a crash lose all that was not synced. */
class NoChance extends Prng {
  override next(): number {
    return 0.5;
  }

  override integer(min: number): number {
    return min;
  }

  override fork(): Prng {
    return this;
  }
}

/**
 * Three replicas of the real core, whose timers fire only when told to, and which send one entry at a time. Unlike
 * `SimulatedCluster`, it lets a vote leave before it is on disk: it waits for the harm that comes of it.
 */
export class ThreeReplicas {
  readonly clock = new VirtualClock();
  readonly network = new SimulatedNetwork(this.clock, new NoChance(0), ({ from, to, message }) => {
    if (this.harm === undefined) this.replica(to).give({ kind: 'message', from, message });
  });
  readonly replicas: readonly SimulatedReplica[];
  readonly listeners: Checker[] = [];
  harm: { readonly promise: string; readonly text: string } | undefined;
  private readonly leaders = new Map<number, string>();
  private readonly committed: {
    readonly term: number;
    readonly by: string;
    readonly inTerm: number;
    readonly atMs: number;
  }[] = [];
  /** By the id of a read: what was committed when it was asked. */
  private readonly owed: number[] = [];

  constructor() {
    this.network.conditions = { ...calmNetwork, delayMinMs: linkMs, delayMaxMs: linkMs };
    const voters = replicaNames.map((name) => ({ id: toReplicaId(name), priority: 1 }));
    this.replicas = voters.map(({ id }) => {
      const replica = new SimulatedReplica(parseRaftOptions({ id, voters, seed: 1, maxBatchEntries: 1 }), {
        clock: this.clock,
        prng: new NoChance(0),
        send: (envelope: Envelope) => this.network.send(envelope),
        observe: (observation) => this.observe(observation),
        stateMachine: undefined,
      });
      replica.timerSlackMs = neverMs;
      replica.disk.conditions = workingDisk;
      replica.start();
      return replica;
    });
  }

  replica(name: string): SimulatedReplica {
    const replica = this.replicas.find(({ id }) => id === name);
    if (replica === undefined) throw new RangeError(`there is no replica ${name}`);
    return replica;
  }

  read(replica: SimulatedReplica): void {
    replica.give({ kind: 'readIndex', id: this.owed.push(this.committed.length) - 1 });
    // The core looks at a waiting read in its next step, and no timer brings one here. This input does nothing else.
    replica.give({ kind: 'postponeTakeover' });
  }

  /** Roles, terms, votes, logs and what was promised, whichever replica has which name. */
  get state(): string {
    const replicas = this.replicas.map((replica) => {
      const { id, role, term, votedFor, leader, lastLogIndex, commitIndex } = replica.status;
      const log = Array.from({ length: lastLogIndex }, (_unused, offset) => replica.termAt(offset + 1));
      return JSON.stringify([
        role === 'leader',
        term,
        votedFor && votedFor === id,
        leader === undefined,
        commitIndex,
        log,
      ]);
    });
    return JSON.stringify([replicas.sort(), [...this.leaders.keys()], this.committed.map(({ term }) => term)]);
  }

  private observe(observation: Observation): void {
    for (const listener of this.listeners) listener.observe(observation);
    const { replica, before, after, effects } = observation;
    if (after.role === 'leader' && before.role !== 'leader') this.checkLeader(replica, after.term);
    for (const { index, term } of effects.committed) {
      const first = (this.committed[index - 1] ??= { term, by: replica.id, inTerm: after.term, atMs: this.clock.now });
      if (first.term === term) continue;
      this.harm ??= {
        promise: 'State Machine Safety',
        text: `${replica.id} applies an entry ${index} of term ${term}, where ${first.by} has applied one of term ${first.term}. Their states differ from now on.`,
      };
    }
    for (const { id, index = Infinity } of effects.reads) {
      if (index >= (this.owed[id] ?? 0)) continue;
      this.harm ??= {
        promise: 'Linearizable Reads',
        text: `${replica.id} answers as of entry ${index}, but entry ${this.owed[id]} was committed before the client asked.`,
      };
    }
  }

  private checkLeader(leader: SimulatedReplica, term: number): void {
    const other = this.leaders.get(term) ?? leader.id;
    this.leaders.set(term, leader.id);
    if (other !== leader.id) {
      this.harm ??= {
        promise: 'Election Safety',
        text: `${other} and ${leader.id} were both elected in term ${term}.`,
      };
    }
    for (const [offset, entry] of this.committed.entries()) {
      if (entry.inTerm >= term || leader.termAt(offset + 1) === entry.term) continue;
      this.harm ??= {
        promise: 'Leader Completeness',
        text: `${leader.id} leads term ${term} without entry ${offset + 1} of term ${entry.term}, which ${entry.by} committed at ${entry.atMs} ms. Whoever follows this leader loses that entry.`,
      };
    }
  }
}
