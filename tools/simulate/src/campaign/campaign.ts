import type { Command } from 'commander';
import type { Recorder } from '../recording/recorder.js';
import type { Mutant } from '../mutants/mutant.js';

/**
 * A campaign is a named suite of simulation runs or tests, with the mutants that it must catch. Its functions import
 * the code under test lazily, so that listing campaigns loads none of it.
 */
export interface Campaign {
  /** The name is also the command: `npm run simulate -- <name>`. */
  readonly name: string;
  readonly description: string;
  readonly world: 'virtual' | 'live';
  readonly faults: string;
  readonly shoppers: string;
  /** The descriptions of the guarantees, keyed by the names that verdicts use. */
  readonly guarantees: Readonly<Record<string, string>>;
  readonly mutants: readonly Mutant[];
  /** Loads the simulation. The CLI command, worker threads, replay, shrinking and mutation runs are built on it. */
  readonly simulation?: () => Promise<Simulation>;
  /** Adds options and an action to the command of a campaign that has no simulation. */
  readonly command?: (command: Command) => Promise<unknown>;
  /** Runs one mutant, for a campaign that has no simulation. Rejects if the run is inconclusive. */
  readonly runMutant?: (mutant: Mutant) => Promise<Catch | undefined>;
}

/** Generates and runs fault schedules in virtual time. A plan is a schedule as JSON, and determines its outcome. */
export interface Simulation<Plan = unknown> {
  /** @param variant the kind of plan to generate: a key of `variants`, or the value of `Mutant.where` */
  generate(seed: number, variant?: string): Plan;
  run(plan: Plan, options?: RunOptions): Outcome | Promise<Outcome>;
  /** Returns a smaller plan that violates the same guarantee. */
  shrink?(plan: Plan): Plan | Promise<Plan>;
  /** Describes the faults of the plan, one per line. */
  describe?(plan: Plan): readonly string[];
  /** The command-line flags that select other kinds of generated fault schedule, with their help texts. */
  readonly variants?: Readonly<Record<string, string>>;
  /** The number of worker threads, unless the command line sets it. Default 1. */
  readonly workers?: number;
  /** Scripted scenarios that a mutation run tries before random schedules. */
  readonly scenarios?: readonly Scenario[];
  /** Scripted scenarios that a mutation run tries if no random schedule has caught the mutant. */
  lastResort?(seed: number): readonly Scenario[];
}

export interface RunOptions {
  /** Whether to fill in `Outcome.sequence`. */
  readonly record?: boolean;
  /** Receives the events of the run, for `--record` and `--watch`. Pass it to the `World`. */
  readonly recorder?: Recorder | undefined;
  /**
   * The guarantee that a mutant should violate. A simulation that continues after a violation reports only this one.
   */
  readonly sought?: string;
}

export interface Scenario {
  readonly name: string;
  run(): Breach | undefined | Promise<Breach | undefined>;
}

export interface Breach {
  readonly promise: string;
  readonly detail: string;
  readonly atMs?: number;
}

/** Counters that are summed over simulated runs. For a name that starts with `longest`, the maximum is kept. */
export interface Counts {
  [name: string]: number | Counts;
}

export interface Outcome {
  /** Undefined if every guarantee held. */
  readonly breach: Breach | undefined;
  /** A digest of the run, which is equal for equal plans. */
  readonly digest: string;
  readonly counts: Counts;
  /** The events of the run, one per line. */
  readonly sequence?: readonly string[];
}

export interface FailedSeed extends Breach {
  readonly seed: number;
}

export interface Verdict {
  /** `schedules` counts the simulated runs, and `repeated` those that ran a second time to check determinism. */
  readonly totals: Counts & { schedules: number; repeated: number };
  readonly failures: readonly FailedSeed[];
  readonly elapsedMs: number;
  /** The CPU time of all threads. */
  readonly cpuSeconds: number;
}

export interface Catch extends Breach {
  /** The scripted scenario or the test that caught the mutant. */
  readonly scenario?: string;
  /** How many random schedules it took to catch the mutant, and the seed of the last one. */
  readonly schedules?: number;
  readonly seed?: number;
}
