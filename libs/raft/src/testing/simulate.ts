import { Prng } from '../prng.js';
import type { Model } from './linearizability/model.js';
import { generateFaults, recipes, type Recipe } from './schedule/generate-faults.js';
import { drawPlan } from './schedule/draw-plan.js';
import { describeFault } from './schedule/fault.js';
import type { ScheduleFailure, ScheduleReport } from './schedule/outcome.js';
import type { SchedulePlan } from './schedule/plan.js';
import { runPlan } from './schedule/run-plan.js';
import { shrinkPlan } from './schedule/shrink-plan.js';
import type {
  ClientOperation,
  FinishedRun,
  OperationInput,
  SimulatedStateMachine,
  Workload,
} from './workload/workload.js';

/**
 * The options of {@link simulate}.
 *
 * @typeParam C - The type of a command.
 * @typeParam R - The type of a command's result.
 * @typeParam Q - The type of a query.
 * @typeParam S - The type of the model's state.
 */
export interface SimulateOptions<C, R, Q, S> {
  /**
   * Creates a new state machine for each simulated process. The state machine must be deterministic and perform no I/O.
   */
  readonly stateMachine: () => SimulatedStateMachine<C, R, Q>;
  /**
   * Returns a client's next operation. Use `prng` as the only source of randomness. `number` counts the operations of a
   * schedule, starting at 0.
   */
  readonly operations: (
    prng: Prng,
    about: { readonly client: number; readonly number: number },
  ) => ClientOperation<C, Q>;
  /**
   * The model against which each history is checked for linearizability, key by key. Without a model, linearizability
   * is not checked.
   */
  readonly model?: Model<S, OperationInput<C, Q>>;
  /**
   * Your own check, which runs at the end of each schedule, after all operations have finished. Throw an error to fail
   * the schedule.
   */
  readonly check?: (run: FinishedRun<C, Q>) => void;
  /** The number of schedules (simulated runs). Each uses the next seed. The default is 100. */
  readonly schedules?: number;
  /** The seed of the first schedule. The default is 1. */
  readonly seed?: number;
  /**
   * The duration of each schedule's fault phase, in virtual ms. By default, it is chosen at random between 1500 and
   * 6000.
   */
  readonly faultsMs?: number;
  /** The number of voters in each group, from 1 to 7. By default, it is chosen at random between 1 and 5. */
  readonly replicas?: number;
  /**
   * The kinds of faults that schedules may contain. Pass `[]` for no faults. By default, each schedule uses its own
   * random subset of the kinds.
   *
   * The names are those in {@link recipes}, for example `['kill', 'slowDisk']`.
   */
  readonly faults?: readonly Recipe[];
  /**
   * Schedules whose seed is a multiple of this number run twice, and both runs must be identical. The default is 20.
   */
  readonly repeatEvery?: number;
  /**
   * Replays one schedule instead of generating schedules. Pass the `plan` of a {@link SimulationError}, either directly
   * or after a round trip through JSON. If the state machine and the operations are unchanged, the schedule fails in
   * the same way, and is not shrunk again. If it passes, it runs a second time to check determinism.
   *
   * With a plan, the options `schedules`, `seed`, `faultsMs`, `replicas`, `faults` and `repeatEvery` have no effect.
   *
   * A different version of this package may produce a different run from the same plan.
   */
  readonly plan?: SchedulePlan;
}

/**
 * The result of a successful {@link simulate} call. It counts the schedules that ran, and the completed client
 * operations, committed entries, elections won and injected faults in all of them.
 */
export interface SimulationReport {
  readonly schedules: number;
  readonly operations: number;
  readonly committed: number;
  readonly elections: number;
  readonly faults: number;
}

/**
 * Thrown by {@link simulate} when a schedule fails. The message lists the faults that remain after shrinking and the
 * last events before the failure, and explains how to reproduce it.
 */
export class SimulationError extends Error {
  override readonly name = 'SimulationError';
  readonly code = 'SIMULATION_FAILED';

  constructor(
    /**
     * The shrunk schedule, as plain data. To replay it, call `simulate({ …, plan })` with the same state machine and
     * operations.
     */
    readonly plan: SchedulePlan,
    readonly failure: ScheduleFailure,
    /** The events that led to the failure, one per line. */
    readonly sequence: readonly string[],
  ) {
    super(
      [
        `Seed ${plan.seed}: ${failure.detail}`,
        `Faults that suffice: ${plan.faults.length === 0 ? 'none' : ''}`,
        ...plan.faults.map(describeFault),
        'What happened last:',
        ...sequence.slice(-sequenceShown),
        again(plan),
      ].join('\n'),
    );
  }
}

const sequenceShown = 40;
/**
 * The maximum length of a plan in the error message. A longer plan is available only as `error.plan`. A shrunk plan
 * typically has about a tenth of this length.
 */
const planCharactersShown = 16_000;

function again(plan: SchedulePlan): string {
  const json = JSON.stringify(plan);
  if (json.length <= planCharactersShown)
    return `To reproduce it, keep your other options and run: simulate({ …, plan: ${json} })`;
  return `To reproduce it, keep your other options and run: simulate({ …, plan: error.plan }); as JSON the plan has ${json.length} characters.`;
}

/**
 * Runs your state machine on a simulated Raft group in virtual time, while replicas crash, pause, lose messages and
 * hold elections. Clients retry with session sequence numbers, so each command reaches a state machine only once.
 *
 * For each schedule, the function checks that:
 *
 * - Raft's safety properties hold.
 * - All replicas return the same results and end in the same state, whichever snapshots they have restored.
 * - Every operation finishes after the faults have ended.
 * - Every acknowledged command took effect exactly once.
 * - The history is linearizable, if you supply a `model`.
 * - Your own `check` function does not throw, if you supply one.
 *
 * The same options always produce the same runs. The simulation does not exercise your driver, disks or network, so
 * test those with end-to-end tests.
 *
 * @throws SimulationError for the first schedule that fails, after shrinking it.
 * @throws RangeError if `replicas`, `faults` or `plan` is invalid. No schedule has run in that case.
 */
export function simulate<C, R, Q = never, S = unknown>(options: SimulateOptions<C, R, Q, S>): SimulationReport {
  validateOptions(options);
  const { schedules = 100, seed: firstSeed = 1, repeatEvery = 20, plan: replayed } = options;
  const workload = workloadOf(options);
  if (replayed !== undefined) return replay(replayed, workload);
  const sums = { schedules: 0, operations: 0, committed: 0, elections: 0, faults: 0 };
  for (let seed = firstSeed; seed < firstSeed + schedules; seed += 1) {
    const plan = planOf(seed, options);
    const { report, failure } = runPlan(plan, workload);
    if (failure !== undefined) throw explained(plan, workload, failure);
    if (seed % repeatEvery === 0) expectSameAgain(plan, workload, report.hash);
    add(sums, report);
  }
  return sums;
}

function replay(plan: SchedulePlan, workload: Workload): SimulationReport {
  const { report, failure, sequence } = runPlan(plan, workload, { record: true });
  if (failure !== undefined) throw new SimulationError(plan, failure, sequence);
  expectSameAgain(plan, workload, report.hash);
  const sums = { schedules: 0, operations: 0, committed: 0, elections: 0, faults: 0 };
  add(sums, report);
  return sums;
}

function add(sums: { -readonly [Sum in keyof SimulationReport]: number }, report: ScheduleReport): void {
  sums.schedules += 1;
  sums.operations += report.operations;
  sums.committed += report.committed;
  sums.elections += report.events.becameLeader ?? 0;
  sums.faults += Object.values(report.faults).reduce((sum, count) => sum + count, 0);
}

const replicasMax = 7;

/** Rejects only the invalid options that would make a simulation pass falsely or report a bug that does not exist. */
function validateOptions({
  replicas,
  faults = [],
  plan,
}: Pick<SimulateOptions<never, never, never, never>, 'replicas' | 'faults' | 'plan'>): void {
  const problems: string[] = [];
  if (replicas !== undefined && !(Number.isInteger(replicas) && replicas >= 1 && replicas <= replicasMax)) {
    problems.push(`replicas must be a whole number from 1 to ${replicasMax}, got ${replicas}`);
  }
  const known: ReadonlySet<string> = new Set(recipes);
  const unknown = faults.filter((kind) => !known.has(kind));
  if (unknown.length > 0) problems.push(`faults must be among ${recipes.join(', ')}, got ${unknown.join(', ')}`);
  if (plan !== undefined && !isPlan(plan)) {
    problems.push('plan must be the `plan` of a SimulationError, or the result of parsing it from JSON');
  }
  if (problems.length > 0) throw new RangeError(`${problems.join('; ')}. Nothing was run.`);
}

/** Checks the shape of a plan at run time, because it may have been read from a file. */
function isPlan(plan: unknown): boolean {
  if (typeof plan !== 'object' || plan === null) return false;
  const { seed, group, clients, faults } = plan as Partial<SchedulePlan>;
  return Number.isInteger(seed) && group !== undefined && clients !== undefined && Array.isArray(faults);
}

/**
 * Returns the plan for a seed. If `replicas` or `faults` is set, the faults are generated again to match those options.
 */
function planOf<C, R, Q, S>(seed: number, { faultsMs, replicas, faults }: SimulateOptions<C, R, Q, S>): SchedulePlan {
  const generated = drawPlan(seed, faultsMs === undefined ? {} : { faultsMs });
  if (replicas === undefined && faults === undefined) return generated;
  const prng = new Prng(seed);
  const { group } = generated;
  const size = replicas ?? group.priorities.length;
  const priorities = size === group.priorities.length ? group.priorities : generatePriorities(prng.fork(), size);
  const share = prng.chance(0.3) ? 0.25 : 0.6;
  return {
    ...generated,
    group: { ...group, priorities },
    faults: generateFaults(prng.fork(), {
      replicas: priorities.map((_priority, offset) => `r${offset + 1}`),
      spares: Array.from({ length: group.spares ?? 0 }, (_unused, offset) => `r${size + offset + 1}`),
      durationMs: generated.faultsMs,
      recipes: faults ?? recipes.filter(() => prng.chance(share)),
      meanPauseMs: prng.chance(0.25) ? prng.between(5, 60) : prng.between(60, 500),
      heartbeatMs: group.raft.heartbeatIntervalMs ?? 100,
    }),
  };
}

function generatePriorities(prng: Prng, size: number): readonly number[] {
  const areDistinct = prng.chance(0.6);
  return Array.from({ length: size }, (_unused, offset) => (areDistinct ? size - offset : prng.integer(0, 2)));
}

function workloadOf<C, R, Q, S>({ stateMachine, operations, model, check }: SimulateOptions<C, R, Q, S>): Workload {
  const workload: Workload<C, R, Q, S> = {
    stateMachine,
    operation: operations,
    ...(model !== undefined && { model }),
    ...(check !== undefined && { check }),
  };
  // The cast is safe because the simulator passes commands, results and queries through without inspecting them.
  return workload as unknown as Workload;
}

function explained(plan: SchedulePlan, workload: Workload, first: ScheduleFailure): SimulationError {
  // A nondeterministic failure cannot be shrunk, because each smaller plan would pass or fail by chance.
  const second = runPlan(plan, workload).failure;
  if (second?.property !== first.property) return undetermined(plan, first, second);
  const { plan: shrunk } = shrinkPlan(plan, (candidate) => runPlan(candidate, workload), { runsMax: 200 });
  const { failure, sequence } = runPlan(shrunk, workload, { record: true });
  if (failure?.property !== first.property) return undetermined(shrunk, first, failure);
  return new SimulationError(shrunk, failure, sequence);
}

function undetermined(plan: SchedulePlan, first: ScheduleFailure, then: ScheduleFailure | undefined): SimulationError {
  const detail = `it failed (${first.detail}), and then ${then === undefined ? 'did not' : `otherwise (${then.detail})`}: ${suspects}`;
  return new SimulationError(plan, { property: 'Determinism', detail, atMs: first.atMs }, []);
}

const suspects = 'is the state machine or `operations` not deterministic?';

function expectSameAgain(plan: SchedulePlan, workload: Workload, hash: string): void {
  const { report, failure } = runPlan(plan, workload);
  if (failure === undefined && report.hash === hash) return;
  const detail = `two runs of the same schedule differ (${hash}, ${report.hash}): ${suspects}`;
  throw new SimulationError(plan, { property: 'Determinism', detail, atMs: 0 }, []);
}
