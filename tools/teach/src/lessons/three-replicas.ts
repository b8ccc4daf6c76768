import {
  entriesOf,
  type Entry,
  type Envelope,
  InvariantViolation,
  type LogIndex,
  parseRaftOptions,
  toReplicaId,
} from '@quorumkit/raft';
import { Prng } from '@quorumkit/raft/testing';
import {
  calmNetwork,
  type Checker,
  type Observation,
  SimulatedNetwork,
  SimulatedReplica,
  textOf,
  VirtualClock,
} from '@quorumkit/raft/internal/testing';

export const replicaNames = ['r1', 'r2', 'r3'] as const;

export const workingDisk = { syncMinMs: 2, syncMaxMs: 2 };

const linkMs = 5;
export const neverMs = 1e9;

/** The sender of the TimeoutNow requests that start elections. It is not a member, and receives nothing. */
const timer = toReplicaId('timer');

/** A client's command, such as `x=1`, or `no-op`. */
export function valueOf({ kind, data }: Entry): string {
  return kind === 'command' ? textOf(data) : 'no-op';
}

export function logOf({ raft, status }: SimulatedReplica): readonly Entry[] {
  return raft === undefined ? [] : entriesOf(raft, 1 as LogIndex, (status.lastLogIndex + 1) as LogIndex);
}

/** A client write, and the replica that committed it first. */
interface CommittedWrite {
  readonly index: number;
  readonly term: number;
  readonly value: string;
  readonly by: string;
  readonly inTerm: number;
}

/**
 * A generator without randomness: `next` returns 0.5, and `integer` returns its minimum, so a crash loses all unsynced
 * writes.
 */
class ConstantPrng extends Prng {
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
 * Three replicas of the real core. Their timers fire only on request, and they send at most two entries at a time.
 *
 * Unlike `SimulatedCluster`, this class allows a vote to be sent before it is durable, and waits for the resulting
 * violation. Only the loss of client writes counts, because no client depends on a no-op entry.
 */
export class ThreeReplicas {
  readonly clock = new VirtualClock();
  readonly network = new SimulatedNetwork(this.clock, new ConstantPrng(0), (envelope) => this.deliver(envelope));
  readonly replicas: readonly SimulatedReplica[];
  readonly listeners: Checker[] = [];
  harm: { readonly promise: string; readonly text: string } | undefined;
  /** The replica at which a read is waiting for its result. */
  readingAt: string | undefined;
  private readonly leaders = new Map<number, string>();
  private readonly committed: CommittedWrite[] = [];
  /** For each read, by its id: the last write that was committed when the read began. */
  private readonly owed: (CommittedWrite | undefined)[] = [];

  constructor() {
    this.network.conditions = { ...calmNetwork, delayMinMs: linkMs, delayMaxMs: linkMs };
    const voters = replicaNames.map((name) => ({ id: toReplicaId(name), priority: 1 }));
    this.replicas = voters.map(({ id }) => {
      const options = parseRaftOptions({ id, voters, seed: 1, maxBatchEntries: 2, commitNoticeDelayMs: 0 });
      const replica = new SimulatedReplica(options, {
        clock: this.clock,
        prng: new ConstantPrng(0),
        send: (envelope: Envelope) => {
          if (envelope.to !== timer) this.network.send(envelope);
        },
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

  /** Starts an election without a pre-vote, by sending TimeoutNow to the replica (Raft dissertation §3.10). */
  startElection(replica: SimulatedReplica): void {
    const message = { kind: 'timeoutNowRequest', requestId: 0, term: replica.status.term } as const;
    replica.give({ kind: 'message', from: timer, message });
  }

  read(replica: SimulatedReplica): void {
    this.readingAt = replica.id;
    replica.give({ kind: 'readIndex', id: this.owed.push(this.committed.at(-1)) - 1 });
    // The Raft core serves a waiting read in its next step. No timer triggers one here, so send an input with no
    // effect.
    replica.give({ kind: 'postponeTakeover' });
  }

  /** A key for the roles, terms, votes, logs and committed writes, independent of the replicas' names. */
  get state(): string {
    const replicas = this.replicas.map((replica) => {
      const { id, role, term, votedFor, leader, commitIndex } = replica.status;
      const log = logOf(replica).map(({ term }) => term);
      return JSON.stringify([
        role === 'leader',
        term,
        votedFor && votedFor === id,
        leader === undefined,
        commitIndex,
        log,
      ]);
    });
    return JSON.stringify([
      replicas.sort(),
      [...this.leaders.keys()],
      this.committed.map(({ index, term }) => [index, term]),
    ]);
  }

  private deliver({ from, to, message }: Envelope): void {
    try {
      this.replica(to).give({ kind: 'message', from, message });
    } catch (error) {
      if (this.harm === undefined || !(error instanceof InvariantViolation)) throw error;
      // Once a safety guarantee is violated, the Raft core's own assertions can fail. Pause the replica that threw.
      this.replica(to).pause();
    }
  }

  private observe(observation: Observation): void {
    for (const listener of this.listeners) listener.observe(observation);
    const { replica, before, after, effects } = observation;
    if (after.role === 'leader' && before.role !== 'leader') this.checkLeader(replica, after.term);
    for (const entry of effects.committed) this.checkApplied(replica, entry);
    for (const { id, index = Infinity } of effects.reads) {
      this.readingAt = undefined;
      const owed = this.owed[id];
      if (owed === undefined || index >= owed.index) continue;
      this.harm ??= {
        promise: 'Linearizable Reads',
        text: `${replica.id} serves the read as of index ${index}, but ${owed.value} was committed at index ${owed.index} before the read began.`,
      };
    }
  }

  private checkApplied({ id, status }: SimulatedReplica, entry: Entry): void {
    if (entry.kind !== 'command') return;
    const { index, term } = entry;
    const first = this.committed.find((write) => write.index === index);
    if (first === undefined) this.committed.push({ index, term, value: valueOf(entry), by: id, inTerm: status.term });
    else if (first.term !== term) {
      this.harm ??= {
        promise: 'State Machine Safety',
        text: `${id} applies ${valueOf(entry)} at index ${index}, where ${first.by} has applied ${first.value}. Their states differ from now on.`,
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
    for (const entry of this.committed) {
      if (entry.inTerm >= term || leader.termAt(entry.index) === entry.term) continue;
      this.harm ??= {
        promise: 'Leader Completeness',
        text: `${leader.id} leads term ${term} without ${entry.value}, which ${entry.by} committed at index ${entry.index}. Every follower of this leader loses that write.`,
      };
    }
  }
}
