import type { Clock } from '../../primitives/clock.js';
import { FitnessCheckRunner } from './fitness-check-runner.js';

/** One method that is decorated with `@FitToLead`. */
export interface FitnessCheck {
  /** The names of the class and the method, for log messages. */
  readonly name: string;
  readonly run: () => boolean | Promise<boolean>;
}

/** Calls the application's `@FitToLead` methods to find out whether this replica should lead at present. */
export class Fitness {
  private readonly runners = new Map<FitnessCheck, FitnessCheckRunner>();

  /** @param checks - The array may grow later, because an application can load modules while it runs. */
  constructor(
    private readonly checks: readonly FitnessCheck[],
    private readonly settings: { readonly clock: Clock; readonly timeoutMs: number },
    private readonly builtIn: readonly FitnessCheck[] = [],
  ) {}

  get hasChecks(): boolean {
    return this.builtIn.length + this.checks.length > 0;
  }

  /**
   * Resolves to the first reason why this replica should not lead, or to undefined if all checks pass. Never rejects.
   *
   * With `fresh`, the methods are called again instead of sharing the results of calls that are already running.
   * With `isPublic`, the reason omits the error that a method has thrown.
   */
  async unfitReason({ fresh = false, isPublic = false } = {}): Promise<string | undefined> {
    const checks = [...this.builtIn, ...this.checks];
    const newRunner = (check: FitnessCheck): FitnessCheckRunner => new FitnessCheckRunner(check, this.settings);
    const runners = checks.map((check) => this.runners.getOrInsertComputed(check, newRunner));
    const reasons = await Promise.all(runners.map((runner) => runner.unfitReason({ fresh })));
    const first = reasons.find((reason) => reason !== undefined);
    return isPublic || first?.error === undefined ? first?.summary : `${first.summary}: ${first.error}`;
  }
}
