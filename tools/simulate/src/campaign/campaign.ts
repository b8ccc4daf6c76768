import type { Command } from 'commander';
import type { Recorder } from '../recording/recorder.js';
import type { Mutant } from '../mutants/mutant.js';

/** An entry of the table. Reading the table loads no code under test: the functions import it when they are called. */
export interface Campaign {
  /** Also its command: `npm run simulate -- <name>`. */
  readonly name: string;
  readonly aliases?: readonly string[];
  /** What is put to the test. */
  readonly sentence: string;
  readonly world: 'virtual' | 'live';
  readonly faults: string;
  readonly shoppers: string;
  /** What must hold, by the name that a verdict gives it. */
  readonly promises: Readonly<Record<string, string>>;
  readonly mutants: readonly Mutant[];
  /** With a simulation come the command, threads, replay, shrinking and the hunt for mutants. */
  readonly simulation?: () => Promise<Simulation>;
  /** For a campaign that is no series of schedules: adds options and an action to its command. */
  readonly command?: (command: Command) => Promise<unknown>;
  /** For a campaign without a simulation: one run against the mutant. Rejects when the run says nothing. */
  readonly hunt?: (mutant: Mutant) => Promise<Catch | undefined>;
  /** Before such hunts: whether the same runs pass without the bugs. */
  readonly control?: (mutants: readonly Mutant[]) => Promise<boolean>;
}

/** Schedules on virtual time. A plan is plain JSON, and equal plans have equal outcomes. */
export interface Simulation<Plan = unknown> {
  /** @param variant one of `variants`, or the `where` of a mutant */
  draw(seed: number, variant?: string): Plan;
  run(plan: Plan, options?: RunOptions): Outcome | Promise<Outcome>;
  /** A smaller plan that breaks the same promise. */
  shrink?(plan: Plan): Plan | Promise<Plan>;
  /** The faults of the plan, a line each. */
  describe?(plan: Plan): readonly string[];
  /** Flags of the command that choose other plans, with their help. */
  readonly variants?: Readonly<Record<string, string>>;
  /** Threads, unless the command line says otherwise. Default 1. */
  readonly workers?: number;
  /** Directed runs that a hunt tries before random schedules. */
  readonly scenarios?: readonly Scenario[];
  /** Directed runs that a hunt tries when no random schedule has caught the mutant. */
  lastResort?(seed: number): readonly Scenario[];
  /** Where a campaign has released JSON of its own. */
  readonly format?: {
    /** What is printed for the verdict; undefined leaves it to the common format. */
    verdict(verdict: Verdict, options: { readonly json: boolean }): string | undefined;
    /** The name of a replay file, and its further fields. */
    file(plan: Plan, outcome: Outcome): { readonly name: string; readonly fields: object };
  };
}

export interface RunOptions {
  /** Fill `sequence`. */
  readonly record?: boolean;
  /** To be told what happens, for `--record` and `--watch`. A `World` that is given it does that. */
  readonly recorder?: Recorder | undefined;
  /** The promise that a mutant is to break. A simulation that runs on after a breach reports only this one. */
  readonly sought?: string;
}

export interface Scenario {
  readonly name: string;
  run(): Breach | undefined | Promise<Breach | undefined>;
}

/** A promise that broke. */
export interface Breach {
  readonly promise: string;
  readonly detail: string;
  readonly atMs?: number;
}

/** Added up over schedules; of a count whose name begins with `longest` the highest is kept. */
export interface Counts {
  [name: string]: number | Counts;
}

export interface Outcome {
  /** Undefined: every promise held. */
  readonly breach: Breach | undefined;
  /** Equal for equal plans. */
  readonly digest: string;
  readonly counts: Counts;
  /** What happened, a line each. */
  readonly sequence?: readonly string[];
}

export interface FailedSeed extends Breach {
  readonly seed: number;
}

/** What a series of schedules came to. */
export interface Verdict {
  /** `repeated`: schedules that were run a second time, to compare digests. */
  readonly totals: Counts & { schedules: number; repeated: number };
  readonly failures: readonly FailedSeed[];
  readonly elapsedMs: number;
  /** Of all threads. */
  readonly cpuSeconds: number;
}

/** How a mutant was caught. */
export interface Catch extends Breach {
  /** The directed scenario or the test that caught it. */
  readonly scenario?: string;
  /** How many random schedules it took, and the seed of the last one. */
  readonly schedules?: number;
  readonly seed?: number;
}
