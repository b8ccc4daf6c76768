import type { Fence } from '../../group/election/election.js';
import type { FitnessCheck } from '../../group/election/fitness.js';
import type { LeadershipHooks } from '../../group/election/leadership.js';
import type { ScheduledJobs } from '../../jobs/nest/scheduled-jobs.js';

/** The leadership hooks, scheduled jobs and fit-to-lead checks that some Nest providers declare for one group. */
export interface WorkOfProviders {
  readonly hooks: LeadershipHooks;
  readonly hasDeposedHooks: boolean;
  readonly jobs: ScheduledJobs;
  readonly fitness: readonly FitnessCheck[];
}

interface Part extends WorkOfProviders {
  /** Settles when these providers' `@OnElected` methods end. Undefined until they are called in the current term. */
  entered: Promise<void> | undefined;
}

/** All hooks and jobs that the application runs as the leader of one group. Lazily loaded modules add to them. */
export class LeaderWork implements LeadershipHooks {
  /** The checks of whether this process is fit to lead. Lazily loaded modules append to this array. */
  readonly fitness: FitnessCheck[];
  private readonly parts: Part[];
  private leadership: { readonly fence: Fence; readonly signal: AbortSignal } | undefined;

  /** @param endedWithinMs - How long to wait for running jobs before the `@OnDeposed` methods are called anyway. */
  constructor(
    first: WorkOfProviders,
    private readonly endedWithinMs: number,
  ) {
    this.parts = [{ ...first, entered: undefined }];
    this.fitness = [...first.fitness];
  }

  /**
   * Adds the hooks and jobs of more providers, and starts them if this replica is serving as leader. Rejects if one of
   * their `@OnElected` methods fails, in which case the replica must resign.
   */
  async add(work: WorkOfProviders): Promise<void> {
    const part: Part = { ...work, entered: undefined };
    this.parts.push(part);
    this.fitness.push(...work.fitness);
    if (this.leadership === undefined) return;
    const { fence, signal } = this.leadership;
    await this.enter(part, fence, signal);
    part.jobs.begin(fence, signal);
  }

  get makesUntimedCalls(): boolean {
    return this.parts.some(({ jobs }) => jobs.hasRecorded);
  }

  async elected(fence: Fence, signal: AbortSignal): Promise<void> {
    const parts = [...this.parts];
    this.leadership = { fence, signal };
    await Promise.all(parts.map((part) => this.enter(part, fence, signal)));
    for (const part of parts) part.jobs.begin(fence, signal);
  }

  /** Calls the `@OnDeposed` methods of every set of providers, even if those of another set throw. */
  async deposed(): Promise<void> {
    this.leadership = undefined;
    const entered = this.parts.filter((part) => part.entered !== undefined);
    // Wait for running jobs, which may still need what @OnDeposed tears down. The wait is limited, so that a job that
    // hangs cannot prevent the call.
    const tearsDown = entered.some((part) => part.hasDeposedHooks);
    await Promise.all(entered.map((part) => part.jobs.ended(this.endedWithinMs, { tearsDown })));
    const ended = await Promise.allSettled(entered.map((part) => this.leave(part)));
    for (const result of ended) if (result.status === 'rejected') throw result.reason;
  }

  private enter(part: Part, fence: Fence, signal: AbortSignal): Promise<void> {
    part.entered = part.hooks.elected(fence, signal);
    return part.entered;
  }

  private async leave(part: Part): Promise<void> {
    // If the @OnElected methods failed, the caller of `enter` has already received the error.
    await Promise.allSettled([part.entered]);
    part.entered = undefined;
    await part.hooks.deposed();
  }
}
