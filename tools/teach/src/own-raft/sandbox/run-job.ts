import { PropertyViolation, runPlan, shrinkPlan, type SchedulePlan } from '@quorumkit/raft/testing';
import { countedLogs, type ScheduleOutcome, type Workload } from '@quorumkit/raft/internal/testing';
import type { Recording } from '@toystore/demo/recording';
import type { Breach } from '@toystore/simulate/campaign/campaign';
import { recordCluster } from '@toystore/simulate/recording/record-cluster';
import { Recorder } from '@toystore/simulate/recording/recorder';
import { describePaperMessage } from '../adapter/describe-paper-message.js';
import { ProgressWatch } from '../adapter/progress-watch.js';
import { StudentCore } from '../adapter/student-core.js';
import { withStudentNames, Translation } from '../adapter/translation.js';
import { scenarios } from '../scenarios/all-scenarios.js';
import { Group } from '../scenarios/group.js';
import type { Scenario } from '../scenarios/scenario.js';
import type { Stage } from '../stages.js';
import { GuardedProgram } from './guarded-program.js';
import type { Stopped } from './sandbox.js';
import type { StudentFiles } from './student-files.js';

interface Schedule {
  readonly stage: Stage;
  readonly plan: SchedulePlan;
  readonly shrink?: boolean;
}

export type Job = (Schedule | { readonly scenario: string }) & {
  readonly record?: boolean;
  /** Stops just before the call into the student's code that hung or crashed an earlier run, to show what led there. */
  readonly stopAt?: Stopped;
};

export interface JobResult {
  /** The random schedule that was run. Absent for a scripted scenario. */
  readonly plan?: SchedulePlan;
  readonly breach: Breach | undefined;
  readonly committed: number;
  /** The last lines that the nodes printed. */
  readonly printed: readonly string[];
  readonly recording?: Recording | undefined;
}

const shrinkRunsMax = 100;
/**
 * The most leaders that a schedule without faults may elect. Candidates that start almost simultaneously may depose
 * each other.
 */
const calmLeadersMax = 2;

/** A workload without read operations, because figure 2 of the Raft paper treats a read like any other command. */
const commandsOnly: typeof countedLogs = {
  ...countedLogs,
  operation(prng, about) {
    const operation = countedLogs.operation(prng, about);
    return operation.kind === 'command' ? operation : commandsOnly.operation(prng, about);
  },
};

/** @param onCall receives the number of each call into the student's code, and 0 when the call has returned. */
export function runJob(files: StudentFiles, job: Job, onCall: (call: number) => void = () => undefined): JobResult {
  const recorder = job.record ? new Recorder() : undefined;
  const program = new GuardedProgram(files, job.stopAt, onCall, recorder);
  const finish = (title: string, result: Omit<JobResult, 'printed'>): JobResult => {
    if (result.breach !== undefined) recorder?.broken(result.breach.promise, result.breach.detail);
    const recording = recorder?.finish({ title: `Your Raft: ${title}`, world: 'virtual' });
    return { ...result, printed: program.printed, recording };
  };
  if ('scenario' in job) {
    const scenario = scenarios.find(({ name }) => name === job.scenario) as Scenario;
    return finish(job.scenario, { breach: runScenario(program, scenario, recorder), committed: 0 });
  }
  const attempt = (plan: SchedulePlan): ScheduleOutcome =>
    runSchedule(new GuardedProgram(files, job.stopAt, onCall), { ...job, plan });
  const plan = job.shrink ? shrinkPlan(job.plan, attempt, { runsMax: shrinkRunsMax }).plan : job.plan;
  const { failure, report } = runSchedule(program, { ...job, plan }, recorder);
  const breach = failure && {
    promise: failure.property,
    detail: withStudentNames(failure.detail.replace(`${failure.property}: `, '')),
    atMs: failure.atMs,
  };
  return finish(`${job.stage}, seed ${plan.seed}`, { plan, breach, committed: report.committed });
}

function runScenario(program: GuardedProgram, scenario: Scenario, recorder: Recorder | undefined): Breach | undefined {
  const group = new Group(program, scenario.promise, recorder);
  try {
    scenario.run(group);
    return undefined;
  } catch (error) {
    if (!(error instanceof PropertyViolation)) throw error;
    return { promise: error.property, detail: error.message.replace(`${error.property}: `, ''), atMs: group.elapsedMs };
  }
}

function runSchedule(program: GuardedProgram, { stage, plan }: Schedule, recorder?: Recorder): ScheduleOutcome {
  const translation = new Translation();
  const progress = new ProgressWatch();
  const latest = new Map<string, StudentCore>();
  const outcome = runPlan(plan, commandsOnly as unknown as Workload, {
    core: (options, stored, now) => {
      const core = new StudentCore(program, translation, options, stored, now);
      latest.set(options.id, core);
      return core;
    },
    watch(cluster) {
      cluster.network.onSend = ({ from, to, message }) => progress.sent(from, to, translation.jsonOf(message));
      cluster.listeners.push({
        observe({ replica: { id }, effects }) {
          const core = effects.persist !== undefined || effects.committed.length > 0 ? latest.get(id) : undefined;
          if (core !== undefined) progress.observe(id, core.node, cluster.clock.now);
        },
      });
      if (recorder)
        recordCluster(cluster, recorder, (message) => describePaperMessage(translation.fromCoreMessage(message)));
    },
  });
  const { failure, report } = outcome;
  const leaders = report.events.becameLeader ?? 0;
  if (stage === 'calm' && leaders > calmLeadersMax && failure === undefined) {
    const detail = `${leaders} leaders were elected in ${Math.round(report.virtualMs)} ms without a fault`;
    return { ...outcome, failure: { property: 'Stable Leader', detail, atMs: report.virtualMs } };
  }
  if (failure?.property !== 'Liveness') return outcome;
  const stuck = progress.explain([...latest].map(([id, { node }]) => [id, node]));
  return { ...outcome, failure: { ...failure, detail: [failure.detail, ...stuck].join('\n') } };
}
