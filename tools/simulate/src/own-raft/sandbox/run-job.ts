import { types } from 'node:util';
import {
  countedLogs,
  PropertyViolation,
  runPlan,
  shrinkPlan,
  type ScheduleOutcome,
  type SchedulePlan,
  type Workload,
} from '@quorumkit/raft/testing';
import type { Recording } from '@toystore/contracts/recording';
import type { Breach } from '../../campaign/campaign.js';
import { recordCluster } from '../../recording/record-cluster.js';
import { Recorder } from '../../recording/recorder.js';
import { shown } from '../adapter/shapes.js';
import { StudentCore, type StudentProgram } from '../adapter/student-core.js';
import { inStudentWords, Translation } from '../adapter/translation.js';
import { broken } from '../broken.js';
import type { Stage } from '../stages.js';
import type { Host, RaftNode } from '../starter/raft-node.js';
import type { Stopped } from './sandbox.js';
import type { StudentFiles } from './student-files.js';

export interface Job {
  readonly stage: Stage;
  readonly plan: SchedulePlan;
  readonly shrink?: boolean;
  readonly record?: boolean;
  /** Ends the run just before the call that ended an earlier sandbox, to tell what led there. */
  readonly stopAt?: Stopped;
}

export interface JobResult {
  readonly plan: SchedulePlan;
  readonly breach: Breach | undefined;
  readonly committed: number;
  /** The last lines that the nodes printed. */
  readonly printed: readonly string[];
  readonly recording?: Recording | undefined;
}

const linesKept = 12;
const shrinkRunsMax = 100;
/** Candidates that start at nearly one moment may replace each other. */
const calmLeadersMax = 2;

/** Figure 2 has no reads: a read is a command like any other. */
const commandsOnly: typeof countedLogs = {
  ...countedLogs,
  operation(prng, about) {
    const operation = countedLogs.operation(prng, about);
    return operation.kind === 'command' ? operation : commandsOnly.operation(prng, about);
  },
};

/** @param onCall is told the number of each call into the student's code, and 0 when the call has returned. */
export function runJob(files: StudentFiles, job: Job, onCall: (call: number) => void = () => undefined): JobResult {
  const attempt = (plan: SchedulePlan): ScheduleOutcome => new StudentRun(files, job, onCall).execute(plan);
  const plan = job.shrink ? shrinkPlan(job.plan, attempt, { runsMax: shrinkRunsMax }).plan : job.plan;
  const recorder = job.record ? new Recorder() : undefined;
  const run = new StudentRun(files, job, onCall, recorder);
  const { failure, report } = run.execute(plan);
  const breach = failure && {
    promise: failure.property,
    detail: inStudentWords(failure.detail.replace(`${failure.property}: `, '')),
    atMs: failure.atMs,
  };
  if (breach !== undefined) recorder?.broken(breach.promise, breach.detail);
  const recording = recorder?.finish({ title: `Your Raft: ${job.stage}, seed ${plan.seed}`, world: 'virtual' });
  return { plan, breach, committed: report.committed, printed: run.printed, recording };
}

class StudentRun implements StudentProgram {
  readonly printed: string[] = [];
  private calls = 0;

  constructor(
    private readonly files: StudentFiles,
    private readonly job: Job,
    private readonly onCall: (call: number) => void,
    private readonly recorder?: Recorder,
  ) {}

  execute(plan: SchedulePlan): ScheduleOutcome {
    const { recorder } = this;
    const translation = new Translation();
    const latest = new Map<string, StudentCore>();
    const outcome = runPlan(plan, commandsOnly as unknown as Workload, {
      core: (options, stored, now) => {
        const core = new StudentCore(this, translation, options, stored, now);
        latest.set(options.id, core);
        return core;
      },
      watch: (cluster) => recorder && recordCluster(cluster, recorder),
    });
    const { failure, report } = outcome;
    const leaders = report.events.becameLeader ?? 0;
    if (this.job.stage === 'calm' && leaders > calmLeadersMax && failure === undefined) {
      const detail = `${leaders} leaders were elected in ${Math.round(report.virtualMs)} ms without a fault`;
      return { ...outcome, failure: { property: 'Stable Leader', detail, atMs: report.virtualMs } };
    }
    if (failure?.property !== 'Liveness') return outcome;
    const states = [...latest.values()].map((core) => {
      const { id, role, term, commitIndex, lastLogIndex } = core.status();
      return `${id} is ${role} in term ${term} with ${commitIndex} of ${lastLogIndex} entries committed`;
    });
    return { ...outcome, failure: { ...failure, detail: [failure.detail, ...states].join('\n') } };
  }

  createNode(host: Host): RaftNode {
    return this.files.createNode(host, (text) => {
      const line = `${host.id} prints: ${text.slice(0, 200)}`;
      if (this.printed.push(line) > linesKept) this.printed.shift();
      this.recorder?.note(line, host.id);
    });
  }

  call<T>(what: () => string, run: () => T): T {
    const { stopAt } = this.job;
    this.calls += 1;
    if (this.calls === stopAt?.call) broken(stopAt.promise, `${stopAt.detail} in ${what()}`);
    this.onCall(this.calls);
    try {
      const result = run();
      if (!types.isPromise(result)) return result;
      // The verdict below covers whatever becomes of the promise.
      result.catch(() => undefined);
      return broken('Interface', `${what()} returns a promise, and must be synchronous`);
    } catch (error) {
      const places = this.files
        .placesOf(error)
        .map((place) => `\nat ${place}`)
        .join('');
      if (error instanceof PropertyViolation) throw Object.assign(error, { message: error.message + places });
      const thrown = types.isNativeError(error) ? String(error).slice(0, 500) : shown(error);
      return broken('No Crash', `${what()} threw ${thrown}${places}`);
    } finally {
      this.onCall(0);
    }
  }
}
