import {
  type HandlerPolicy,
  type JobPolicy,
  type JobRequest,
  neverDue,
  type Schedule,
} from '@quorumkit/leader/internal/testing';
import type { Prng } from '../../world/prng.js';
import { generateScheduling } from './schedule-plan.js';

/** Ten seconds into each simulation, the clocks in Berlin go back from 03:00 to 02:00. */
export const clocksGoBackAt = Date.UTC(2030, 9, 27, 1);
export const origin = clocksGoBackAt - 10_000;
export const faultsEndMs = 25_000;

export interface PlannedJob {
  readonly name: string;
  /** The job's schedule in each of two versions of the application. Null means that the version lacks the job. */
  readonly schedules: readonly [Schedule, Schedule | 'unrecorded' | null];
  readonly policy: JobPolicy;
  readonly handler?: HandlerPolicy;
  /** Whether the job's method blocks its process while it runs. */
  readonly blocks: boolean;
  readonly runMsMax: number;
  readonly failureShare: number;
}

export type Fault = { readonly atMs: number } & (
  | {
      readonly kind: 'kill' | 'killAll' | 'stop' | 'stopAll' | 'freeze' | 'cut' | 'fullDisk' | 'handOver' | 'snapshot';
      readonly forMs: number;
    }
  | { readonly kind: 'clockStep'; readonly byMs: number }
  | { readonly kind: 'deploy'; readonly version: 0 | 1 | 'earlier' }
  | { readonly kind: 'request'; readonly request: JobRequest }
  | { readonly kind: 'cancel' }
);

export interface JobPlan {
  readonly seed: number;
  /**
   * How accurate the members' wall clocks are. Application upgrades are simulated only with exact clocks, because the
   * checks need them to determine when a job ran under a version that keeps no run history for it.
   */
  readonly clocks: 'exact' | 'seconds off' | 'years off';
  readonly commitMsMax: number;
  /** How members report job attempts to the leader: by calling it, or through a log in PostgreSQL or etcd. */
  readonly reports: 'direct' | 'stored';
  /**
   * If true, job runs and process freezes may outlast the time after which the leader gives up on an unresponsive
   * process, and the death of a process may be undetectable.
   */
  readonly isSlow: boolean;
  /** The version of the application with which all members start. */
  readonly firstVersion: 0 | 1;
  readonly jobs: readonly PlannedJob[];
  /** The faults to inject, each into the member that leads at that time. Operators' requests are also listed here. */
  readonly faults: readonly Fault[];
}

export function generateJobPlan(seed: number, random: Prng): JobPlan {
  const clocks = random.pick(['exact', 'exact', 'seconds off', 'years off'] as const);
  const isSlow = random.chance(0.25);
  const jobs = ['a', 'b', 'c'].slice(random.integer(0, 2)).map((name) => generateJob(name, { clocks, isSlow }, random));
  // Create no schedules at run time if clocks are years off. A leader would delete finished schedules as expired, and
  // the checks need their history.
  const hasHandler = clocks !== 'years off' && random.chance(0.5);
  const requests = Array.from({ length: hasHandler ? random.integer(3, 30) : 0 }, (_, at) =>
    generateScheduleFault(at, random),
  );
  if (hasHandler) {
    const handler = { concurrency: random.integer(1, 3), alwaysRunsOnce: random.chance(0.75), overrunsMax: 1 };
    const schedules = [neverDue, random.chance(0.5) ? neverDue : null] as const;
    jobs.push({ ...generateJob('h', { clocks, isSlow: false }, random), schedules, handler });
  }
  const faults = Array.from({ length: random.integer(4, 24) }, () => generateFault({ clocks, jobs, isSlow }, random));
  faults.push(...requests);
  faults.sort((one, other) => one.atMs - other.atMs);
  const reports = random.pick(['direct', 'stored'] as const);
  const firstVersion = hasHandler && clocks === 'exact' && random.chance(0.15) ? 1 : 0;
  return { seed, clocks, isSlow, reports, firstVersion, commitMsMax: random.pick([5, 50, 300]), jobs, faults };
}

function generateScheduleFault(serial: number, random: Prng): Fault {
  const atMs = random.integer(1000, faultsEndMs - 1);
  return { atMs, kind: 'request', request: generateScheduling({ origin, now: origin + atMs, serial }, random) };
}

function generateJob(name: string, { clocks, isSlow }: Pick<JobPlan, 'clocks' | 'isSlow'>, random: Prng): PlannedJob {
  const schedule = (): Schedule => {
    if (random.chance(0.3)) return { kind: 'interval', everyMs: random.integer(700, 5000) };
    const hours = clocks === 'exact' && random.chance(0.1) ? '2' : '*';
    const expression = `*/${random.pick([1, 2, 3, 5])} * ${hours} * * *`;
    return { kind: 'cron', expression, zone: random.pick(hours === '2' ? ['Europe/Berlin'] : ['Europe/Berlin', 330]) };
  };
  const first = schedule();
  const blocks = random.chance(0.1);
  const isLong = isSlow && !blocks && random.chance(0.5);
  const catchUpMs = random.pick([0, 1500, 60_000]);
  return {
    name,
    schedules: [first, random.pick([first, schedule(), schedule(), 'unrecorded' as const, null])],
    policy: {
      catchUpMs,
      lateMsMax: Math.max(catchUpMs, 1000),
      retries: random.pick([0, 1, 3]),
      retryDelayMs: random.pick([0, 300, 2500]),
      timeoutMs: random.chance(isLong ? 0.8 : 0.3) ? undefined : random.pick([400, 1500]),
      historyMax: random.pick([1, 5, 1000]),
    },
    blocks,
    runMsMax: isLong ? 45_000 : random.pick([20, 800, blocks ? 900 : 3000]),
    failureShare: random.pick([0, 0.3, 0.8]),
  };
}

function generateFault({ clocks, jobs, isSlow }: Pick<JobPlan, 'clocks' | 'jobs' | 'isSlow'>, random: Prng): Fault {
  const atMs = random.integer(2000, faultsEndMs - 1);
  if (random.chance(0.05)) return { atMs, kind: 'cancel' };
  if (random.chance(0.4)) {
    const job = random.pick(jobs).name;
    const run = { kind: 'run', job, key: `key-${random.integer(1, 3)}` } as const;
    const hold = atMs % 2 === 0 || undefined;
    const request = random.pick<JobRequest>([run, run, run, { kind: 'pause', job, hold }, { kind: 'resume', job }]);
    return { atMs, kind: 'request', request };
  }
  if (random.chance(0.75)) {
    const ends = ['kill', 'kill', 'killAll', 'stop', 'stopAll'] as const;
    const kind = random.pick([...ends, 'freeze', 'cut', 'fullDisk', 'handOver', 'snapshot'] as const);
    if (isSlow && kind === 'freeze' && random.chance(0.5)) return { atMs, kind, forMs: 35_000 };
    return { atMs, kind, forMs: Math.min(random.integer(1, random.pick([1000, 4000, 14_000])), faultsEndMs - atMs) };
  }
  if (clocks === 'exact') return { atMs, kind: 'deploy', version: random.pick([0, 1, 'earlier'] as const) };
  const unitMs = clocks === 'years off' ? random.pick([1000, 7_200_000, 365 * 86_400_000]) : 1000;
  return { atMs, kind: 'clockStep', byMs: random.integer(-3, 3) * unitMs + random.integer(-500, 500) };
}
