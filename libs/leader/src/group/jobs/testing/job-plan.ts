import type { Schedule } from '../calendar/schedule.js';
import type { JobPolicy } from '../core/decide-job.js';

/** The simulator brings its seeded generator. */
export interface Random {
  integer(min: number, max: number): number;
  chance(probability: number): boolean;
  pick<T>(choices: readonly T[]): T;
}

/** Ten seconds into each schedule, the clocks of Berlin go back from 03:00 to 02:00. */
export const clocksGoBackAt = Date.UTC(2030, 9, 27, 1);
export const origin = clocksGoBackAt - 10_000;
export const faultsEndMs = 25_000;

export interface PlannedJob {
  readonly name: string;
  /** In two versions of the application; null: that version lacks the job. */
  readonly schedules: readonly [Schedule, Schedule | null];
  readonly policy: JobPolicy;
  readonly runMsMax: number;
  readonly failureShare: number;
}

export type Fault = { readonly atMs: number } & (
  | {
      readonly kind: 'kill' | 'killAll' | 'freeze' | 'cut' | 'fullDisk' | 'handOver' | 'snapshot';
      readonly forMs: number;
    }
  | { readonly kind: 'clockStep'; readonly byMs: number }
  | { readonly kind: 'deploy'; readonly version: 0 | 1 | 'earlier' }
  | { readonly kind: 'run' | 'pause' | 'resume'; readonly job: string; readonly key: string }
);

export interface JobPlan {
  readonly seed: number;
  /** Other releases come only with exact clocks: nothing can say when a leader that wrote nothing ran a job. */
  readonly clocks: 'exact' | 'seconds off' | 'years off';
  readonly commitMsMax: number;
  readonly jobs: readonly PlannedJob[];
  /** Each strikes whoever leads then. Requests of operators are among them. */
  readonly faults: readonly Fault[];
}

export function drawJobPlan(seed: number, random: Random): JobPlan {
  const clocks = random.pick(['exact', 'exact', 'seconds off', 'years off'] as const);
  const jobs = ['a', 'b', 'c'].slice(random.integer(0, 2)).map((name) => drawJob(name, clocks, random));
  const faults = Array.from({ length: random.integer(4, 24) }, () => drawFault({ clocks, jobs }, random));
  faults.sort((one, other) => one.atMs - other.atMs);
  return { seed, clocks, commitMsMax: random.pick([5, 50, 300]), jobs, faults };
}

function drawJob(name: string, clocks: JobPlan['clocks'], random: Random): PlannedJob {
  const schedule = (): Schedule => {
    if (random.chance(0.3)) return { kind: 'interval', everyMs: random.integer(700, 5000) };
    const hours = clocks === 'exact' && random.chance(0.1) ? '2' : '*';
    const expression = `*/${random.pick([1, 2, 3, 5])} * ${hours} * * *`;
    return { kind: 'cron', expression, zone: random.pick(hours === '2' ? ['Europe/Berlin'] : ['Europe/Berlin', 330]) };
  };
  const first = schedule();
  const catchUpMs = random.pick([0, 1500, 60_000]);
  return {
    name,
    schedules: [first, random.pick([first, schedule(), null])],
    policy: {
      catchUpMs,
      lateMsMax: Math.max(catchUpMs, 1000),
      retries: random.pick([0, 1, 3]),
      retryDelayMs: random.pick([0, 300, 2500]),
      timeoutMs: random.chance(0.3) ? undefined : random.pick([400, 1500]),
      historyMax: 1000,
    },
    runMsMax: random.pick([20, 800, 3000]),
    failureShare: random.pick([0, 0.3, 0.8]),
  };
}

function drawFault({ clocks, jobs }: Pick<JobPlan, 'clocks' | 'jobs'>, random: Random): Fault {
  const atMs = random.integer(2000, faultsEndMs - 1);
  if (random.chance(0.4)) {
    const kind = random.pick(['run', 'run', 'run', 'pause', 'resume'] as const);
    return { atMs, kind, job: random.pick(jobs).name, key: `key-${random.integer(1, 3)}` };
  }
  if (random.chance(0.75)) {
    const kind = random.pick(['kill', 'kill', 'killAll', 'freeze', 'cut', 'fullDisk', 'handOver', 'snapshot'] as const);
    return { atMs, kind, forMs: Math.min(random.integer(1, random.pick([1000, 4000, 14_000])), faultsEndMs - atMs) };
  }
  if (clocks === 'exact') return { atMs, kind: 'deploy', version: random.pick([0, 1, 'earlier'] as const) };
  const unitMs = clocks === 'years off' ? random.pick([1000, 7_200_000, 365 * 86_400_000]) : 1000;
  return { atMs, kind: 'clockStep', byMs: random.integer(-3, 3) * unitMs + random.integer(-500, 500) };
}
