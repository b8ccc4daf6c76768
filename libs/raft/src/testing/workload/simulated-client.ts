import { invariant } from '../../invariant.js';
import type { ReplicaId } from '../../ids.js';
import type { Prng } from '../../prng.js';
import type { SimulatedCluster } from '../simulated-cluster.js';
import type { ClientResponse, ClientGateway } from './client-gateway.js';
import type { History } from './history.js';
import { encodeCommand, SessionMachine, type SessionResult } from './session-machine.js';
import type { ClientOperation, OperationInput, Workload } from './workload.js';

/** How a client behaves. Times are virtual milliseconds. */
export interface ClientBehavior {
  readonly thinkMs: number;
  /**
   * The client pauses for `restMs` after this many operations. A fast client would otherwise perform most of its
   * operations while no fault is active.
   */
  readonly burst: number;
  readonly restMs: number;
  /** If no response arrives within this time, the client retries, possibly on another replica. */
  readonly timeoutMs: number;
  /**
   * The probability that the client sends a request to the leader that it knows. Otherwise, it picks any replica that
   * considers itself the leader, including deposed leaders.
   */
  readonly loyalty: number;
  /**
   * The probability that the client abandons a command after a timeout and continues. The outcome then stays unknown.
   */
  readonly giveUp: number;
  /** The probability that a response to the client is lost. */
  readonly answerLoss: number;
}

const timeoutMaxMs = 4000;
const clientsPerImpatientClient = 3;
const operationsBetweenGivingUp = 25;

/**
 * A client that performs one operation at a time, and retries it with the same sequence number until it receives a
 * response.
 */
export class SimulatedClient {
  private leader: ReplicaId | undefined;
  private sequence = 0;
  private attempt = 0;
  private timeouts = 0;
  private current:
    { readonly operation: ClientOperation; readonly offset: number; readonly sequence: number } | undefined;
  private isLast = false;
  private gaveUpAt = -operationsBetweenGivingUp;
  private mode: 'working' | 'finishing' | 'done' = 'working';

  constructor(
    private readonly id: number,
    private readonly around: {
      readonly cluster: SimulatedCluster;
      readonly door: ClientGateway;
      readonly history: History<OperationInput>;
      readonly workload: Workload;
      readonly prng: Prng;
      readonly habits: ClientBehavior;
    },
  ) {
    this.think();
  }

  get isDone(): boolean {
    return this.mode === 'done';
  }

  /** Makes the client complete its current operation, perform one more, and stop. It no longer abandons operations. */
  finish(): void {
    this.mode = 'finishing';
    if (this.current === undefined) this.begin();
  }

  private think(): void {
    const { cluster, prng, habits } = this.around;
    const restMs = this.sequence > 0 && this.sequence % habits.burst === 0 ? habits.restMs : 0;
    cluster.clock.after(restMs + prng.between(0, 2 * habits.thinkMs), () => {
      if (this.current === undefined && this.mode === 'working') this.begin();
    });
  }

  private begin(): void {
    const { workload, prng, history } = this.around;
    const operation = workload.operation(prng, { client: this.id, number: history.operations.length });
    const input: OperationInput =
      operation.kind === 'command'
        ? { kind: 'command', command: operation.command }
        : { kind: 'query', query: operation.query };
    this.sequence += 1;
    const { sequence } = this;
    const offset = history.invoke({ client: this.id, sequence, key: operation.key ?? 'all', input });
    this.current = { operation, offset, sequence };
    this.isLast = this.mode === 'finishing';
    this.sendRequest();
  }

  private sendRequest(): void {
    const { cluster, prng, habits } = this.around;
    this.attempt += 1;
    const { attempt } = this;
    const target = this.chooseTarget();
    cluster.clock.after(prng.between(0.1, 2), () => {
      if (attempt === this.attempt) this.arrive(target, attempt);
    });
    // Back off exponentially. Frequent retries would grow the log of a slow group faster than it can be replicated.
    const backoffTimeoutMs = Math.min(habits.timeoutMs * 2 ** this.timeouts, timeoutMaxMs);
    cluster.clock.after(backoffTimeoutMs, () => {
      if (attempt === this.attempt) this.timedOut();
    });
  }

  private arrive(target: ReplicaId, attempt: number): void {
    const { current } = this;
    if (current === undefined) return;
    const listener = (response: ClientResponse): void => {
      if (attempt === this.attempt && !this.around.prng.chance(this.around.habits.answerLoss)) {
        this.receive(response, target);
      }
    };
    const { door } = this.around;
    const isTaken =
      current.operation.kind === 'query'
        ? door.read(target, listener)
        : door.propose(
            target,
            encodeCommand({ client: this.id, sequence: current.sequence, command: current.operation.command }),
            listener,
          );
    if (!isTaken) this.retryElsewhere(undefined);
  }

  private receive(response: ClientResponse, from: ReplicaId): void {
    switch (response.kind) {
      case 'refused':
        return this.retryElsewhere(response.leader === from ? undefined : response.leader);
      case 'overwritten':
        return this.retryElsewhere(undefined);
      case 'applied': {
        this.leader = from;
        const result = response.result as SessionResult;
        invariant(
          result.kind === 'applied',
          'no later operation of this client can be applied before this one has completed',
        );
        return this.complete(result.result);
      }
      case 'readable': {
        this.leader = from;
        const { machine } = response.replica.applied;
        const operation = this.current?.operation;
        if (operation?.kind !== 'query' || !(machine instanceof SessionMachine)) return;
        return this.complete(machine.inner.query?.(operation.query));
      }
    }
  }

  private complete(output: unknown): void {
    const { current } = this;
    if (current === undefined) return;
    this.around.history.complete(current.offset, output);
    this.next();
  }

  private next(): void {
    this.current = undefined;
    this.timeouts = 0;
    this.attempt += 1;
    if (this.mode === 'working') this.think();
    else if (this.isLast) this.mode = 'done';
    else this.begin();
  }

  private timedOut(): void {
    const { prng, habits } = this.around;
    this.leader = undefined;
    this.timeouts += 1;
    if (this.mode === 'working' && this.mayGiveUp && prng.chance(habits.giveUp)) {
      this.gaveUpAt = this.sequence;
      this.next();
    } else {
      this.sendRequest();
    }
  }

  /**
   * Only some clients abandon operations, and only rarely, because each unknown outcome doubles the work of the
   * linearizability check.
   */
  private get mayGiveUp(): boolean {
    return this.id % clientsPerImpatientClient === 1 && this.sequence - this.gaveUpAt >= operationsBetweenGivingUp;
  }

  private retryElsewhere(leader: ReplicaId | undefined): void {
    const { cluster, prng } = this.around;
    this.leader = leader;
    this.attempt += 1;
    const { attempt } = this;
    cluster.clock.after(prng.between(1, 20), () => {
      if (attempt === this.attempt) this.sendRequest();
    });
  }

  private chooseTarget(): ReplicaId {
    const { cluster, prng, habits } = this.around;
    if (prng.chance(habits.loyalty)) return this.leader ?? this.randomReplica();
    const { leaders } = cluster;
    return leaders[prng.integer(0, Math.max(0, leaders.length - 1))]?.id ?? this.randomReplica();
  }

  private randomReplica(): ReplicaId {
    const { cluster, prng } = this.around;
    const replica = cluster.replicas[prng.integer(0, cluster.replicas.length - 1)];
    invariant(replica !== undefined, 'a cluster has replicas');
    return replica.id;
  }
}
