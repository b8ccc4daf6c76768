import { drawPlan } from './schedule/draw-plan.js';
import type { ScheduleReport } from './schedule/outcome.js';
import { runPlan } from './schedule/run-plan.js';
import type { Workload } from './workload/workload.js';

export interface ScheduleOptions {
  readonly seed: number;
  /**
   * The duration of the fault phase, in virtual ms. By default, it is generated from the seed, between 1500 and 6000.
   */
  readonly faultsMs?: number;
  /** The time within which the group must recover after the faults end, in virtual ms. The default is 20000. */
  readonly recoveryMs?: number;
  /** The state machine and the client operations to simulate. The default is `countedLogs`. */
  readonly workload?: Workload;
}

/**
 * Runs one randomized simulation. The group, clients and faults are generated from the seed, and a phase without faults
 * follows. Safety is checked at every step. Liveness and the clients' history are checked at the end.
 *
 * @throws Error if a check fails. The message contains the seed and the last messages between the replicas.
 */
export function runSchedule(options: ScheduleOptions): ScheduleReport {
  const plan = drawPlan(options.seed, options);
  const { failure, report } = runPlan(plan, options.workload);
  if (failure === undefined) return report;
  const { sequence, error } = runPlan(plan, options.workload, { record: true });
  throw new Error(`seed ${options.seed} fails: ${failure.detail}\n${sequence.slice(-60).join('\n')}`, { cause: error });
}
