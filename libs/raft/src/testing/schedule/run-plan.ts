import { Prng } from '../../prng.js';
import type { TraceEvent } from '../../trace.js';
import { checkAcknowledgedOnce } from '../checkers/acknowledged-once.js';
import { PropertyViolation } from '../checkers/checker.js';
import { LeaderLease } from '../checkers/leader-lease.js';
import { checkLinearizable } from '../linearizability/check-linearizable.js';
import { SimulatedCluster } from '../simulated-cluster.js';
import type { StartCore } from '../simulated-core.js';
import type { Observation, SimulatedReplica } from '../simulated-replica.js';
import { countedLogs } from '../workload/counted-logs.js';
import { ClientGateway } from '../workload/client-gateway.js';
import { History } from '../workload/history.js';
import { SessionMachine } from '../workload/session-machine.js';
import { SimulatedClient, type ClientBehavior } from '../workload/simulated-client.js';
import type { OperationInput, Workload } from '../workload/workload.js';
import type { Fault } from './fault.js';
import { FaultInjector } from './inject-fault.js';
import type { ScheduleFailure, ScheduleOutcome, ScheduleReport } from './outcome.js';
import type { SchedulePlan } from './plan.js';
import { SequenceRecorder } from './record-sequence.js';

/** The options of `runPlan`. */
export interface RunOptions {
  /** If true, the events of the run are recorded in the outcome's `sequence`. */
  readonly record?: boolean;
  /** Another Raft implementation to run instead of this library's core. */
  readonly core?: StartCore;
  /** Called with the cluster after its replicas have started and before any virtual time has passed. */
  readonly watch?: ((cluster: SimulatedCluster) => void) | undefined;
}

/**
 * Runs one schedule, which consists of a phase with client load and faults, followed by a phase without faults.
 *
 * Safety is checked at every step. Liveness is checked at the end: every client operation must finish, and all members
 * must have applied the same entries. Finally, the history must be linearizable if the workload has a model, and every
 * acknowledged command must have taken effect exactly once.
 *
 * @returns The outcome of the run. A violation is returned in `failure` instead of being thrown.
 */
export function runPlan(
  plan: SchedulePlan,
  workload: Workload = countedLogs as unknown as Workload,
  options: RunOptions = {},
): ScheduleOutcome {
  const run = new PlanRun(plan, workload, options);
  let error: unknown;
  let failure: ScheduleFailure | undefined;
  try {
    run.execute();
  } catch (thrown) {
    error = thrown;
    failure = run.failureOf(thrown);
  }
  return { report: run.report(), failure, sequence: run.sequence(failure), error };
}

class PlanRun {
  private readonly cluster: SimulatedCluster;
  private readonly injector: FaultInjector;
  private readonly history = new History<OperationInput>();
  private readonly clients: readonly SimulatedClient[];
  private readonly recorder: SequenceRecorder | undefined;
  private readonly events: Partial<Record<TraceEvent['kind'], number>> = {};
  private readonly newClient: (id: number, behavior: ClientBehavior) => SimulatedClient;
  private recoveryMs = 0;

  constructor(
    private readonly plan: SchedulePlan,
    private readonly workload: Workload,
    { record, core, watch }: RunOptions,
  ) {
    const source = new Prng(plan.seed);
    const { group } = plan;
    this.cluster = new SimulatedCluster({
      seed: source.integer(0, 2 ** 31),
      priorities: group.priorities,
      spares: group.spares ?? 0,
      noticesGoneProcesses: group.noticesGoneProcesses,
      raft: group.raft,
      core,
      stateMachine: () => new SessionMachine(workload.stateMachine()),
    });
    const { cluster } = this;
    for (const replica of cluster.replicas) replica.snapshotEvery = group.snapshotEvery;
    if (leasesHold(plan)) cluster.listeners.push(new LeaderLease(() => cluster.replicas));
    cluster.listeners.push({ observe: (observation) => this.count(observation) });
    if (record) this.recorder = new SequenceRecorder(cluster);
    cluster.startAll();
    watch?.(cluster);
    this.injector = new FaultInjector(cluster, group.network);
    this.injector.schedule(plan.faults);
    const gateway = new ClientGateway(cluster, plan.clients.gatherMs);
    this.newClient = (id, behavior) =>
      new SimulatedClient(id, {
        cluster,
        door: gateway,
        history: this.history,
        workload,
        habits: behavior,
        prng: source.fork(),
      });
    this.clients = Array.from({ length: plan.clients.count }, (_unused, offset) =>
      this.newClient(offset + 1, plan.clients),
    );
  }

  execute(): void {
    const { cluster, plan, clients } = this;
    cluster.runFor(plan.faultsMs);
    this.recorder?.note('the faults end');
    this.injector.stop();
    for (const client of clients) client.finish();
    this.await('every operation finishes', () => clients.every((client) => client.isDone));
    this.await('a leader is elected', () => cluster.leader !== undefined);
    this.await('a replica that lost its store is a voter again', () => {
      const { leader } = cluster;
      return leader !== undefined && leader.status.members.every(({ kind }) => kind !== 'returning');
    });
    this.await('every member applies everything', () =>
      cluster.members.every((replica) => replica.applied.index >= cluster.committed.lastIndex),
    );
    this.compareReplicas();
    this.checkHistory();
    if (plan.outage !== undefined) this.checkProgressDuringOutage(plan.outage);
  }

  failureOf(thrown: unknown): ScheduleFailure {
    const atMs = this.cluster.clock.now;
    if (thrown instanceof PropertyViolation) return { property: thrown.property, detail: thrown.message, atMs };
    if (thrown instanceof Error) return { property: thrown.name, detail: thrown.message, atMs };
    return { property: 'thrown', detail: String(thrown), atMs };
  }

  sequence(failure: ScheduleFailure | undefined): readonly string[] {
    if (this.recorder === undefined) return [];
    return failure === undefined ? this.recorder.lines : [...this.recorder.lines, `!!! ${failure.detail}`];
  }

  report(): ScheduleReport {
    const { clock, network, committed, reads, replicas, hash } = this.cluster;
    const commands = this.history.operations.filter(({ input }) => input.kind === 'command');
    return {
      seed: this.plan.seed,
      hash: hash.value,
      virtualMs: clock.now,
      eventsRun: clock.eventsRun,
      messages: network.delivered,
      committed: committed.lastIndex,
      operations: this.history.operations.filter(({ returned }) => returned !== undefined).length,
      unknown: commands.filter(({ returned }) => returned === undefined).length,
      reads: reads.answered,
      highestTerm: Math.max(...replicas.map((replica) => replica.highestTerm)),
      recoveryMs: this.recoveryMs,
      faults: Object.fromEntries(this.injector.counts),
      events: this.events,
    };
  }

  private count({ effects }: Observation): void {
    for (const { kind } of effects.trace) this.events[kind] = (this.events[kind] ?? 0) + 1;
  }

  private await(what: string, condition: () => boolean): void {
    const { clock } = this.cluster;
    const start = clock.now;
    // Check the condition every 5 ms of virtual time, because checking it after every event would be too expensive.
    while (!condition()) {
      if (clock.now - start >= this.plan.recoveryMs) {
        throw new PropertyViolation(
          'Liveness',
          `within ${this.plan.recoveryMs} ms after the faults it must hold: ${what}`,
        );
      }
      this.cluster.runFor(5);
    }
    this.recoveryMs += clock.now - start;
  }

  /**
   * Checks that the group makes progress during a permanent failure of a minority. Temporary faults cannot show this,
   * because even a group that needs every replica recovers from them.
   */
  private checkProgressDuringOutage({ fault, includesLeader }: NonNullable<SchedulePlan['outage']>): void {
    const { cluster, history, plan } = this;
    this.await('a leader has committed its whole log', () => {
      const status = cluster.leader?.status;
      return status !== undefined && status.committedInTerm && status.commitIndex === status.lastLogIndex;
    });
    const { id: leader, members } = (cluster.leader as SimulatedReplica).status;
    const followers = members.filter(({ id, kind }) => kind === 'voter' && id !== leader).map(({ id }) => id);
    const lost = (includesLeader ? [leader, ...followers] : followers).slice(0, Math.floor(followers.length / 2));
    if (lost.length === 0) return;
    const others = cluster.replicas.map(({ id }) => id).filter((id) => !lost.includes(id));
    this.recorder?.note(`a lasting ${fault} of ${lost.join(', ')}`);
    if (fault === 'kill') for (const id of lost) cluster.kill(id);
    else cluster.network.partition(lost, others);
    const before = history.operations.length;
    this.newClient(plan.clients.count + 1, { ...plan.clients, loyalty: 0, giveUp: 0, answerLoss: 0 });
    this.await(`a command commits without ${lost.join(', ')}`, () =>
      history.operations
        .slice(before)
        .some(({ input, returned }) => input.kind === 'command' && returned !== undefined),
    );
  }

  private compareReplicas(): void {
    const { digest } = this.cluster.committed;
    for (const replica of this.cluster.members) {
      if (replica.applied.digest === digest) continue;
      throw new PropertyViolation(
        'State Machine Safety',
        `${replica.id} ends in ${replica.applied.digest}, the committed log leads to ${digest}`,
      );
    }
  }

  private checkHistory(): void {
    const { operations } = this.history;
    checkAcknowledgedOnce(operations, this.cluster.committed);
    const { model, check } = this.workload;
    if (model !== undefined) {
      // A read that never returned does not constrain the history.
      const observed = operations.filter(({ input, returned }) => input.kind === 'command' || returned !== undefined);
      const verdict = checkLinearizable(model, observed);
      if (verdict.kind !== 'linearizable') throw new PropertyViolation('Linearizability', JSON.stringify(verdict));
    }
    const machines = this.cluster.members.map((replica) => replica.applied.machine);
    check?.({
      history: operations,
      stateMachines: machines.flatMap((machine) => (machine instanceof SessionMachine ? [machine.inner] : [])),
    });
  }
}

const againstLeases: ReadonlySet<Fault['kind']> = new Set<Fault['kind']>([
  'kill',
  'killAll',
  'failDisk',
  'jumpClock',
  'driftClock',
  'wrongGone',
  'nominate',
  'forgetLeader',
  'transfer',
  'stepDown',
  'loseStore',
  'flipBit',
  'changeMembership',
]);

/** Returns whether leader leases are safe under the plan: nothing in it can elect a leader during another's lease. */
function leasesHold({ group, faults, outage }: SchedulePlan): boolean {
  if (outage?.fault === 'kill') return false;
  const { priorityTakeoverStableMs, storageStallMs, slowFsyncMs = 0 } = group.raft;
  if (priorityTakeoverStableMs !== 0 || storageStallMs !== 0 || slowFsyncMs !== 0) return false;
  return faults.every(({ fault }) => !againstLeases.has(fault.kind));
}
