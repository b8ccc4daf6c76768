import { type DynamicModule, type INestApplicationContext, Logger } from '@nestjs/common';
import type { GroupLimits } from '../group/options/group-options.js';
import { inMemoryGroup } from '../group/options/single-process.js';
import type { JobRow } from '../jobs/job-views.js';
import { groupWith, type RunOptions } from '../jobs/nest/leader-jobs.js';
import { LeaderGroups, leaderOptionsToken } from '../nest/hosting/leader-groups.js';
import { type LeaderModuleOptions, soleGroupName } from '../nest/leader-module-options.js';
import { LeaderModule } from '../nest/leader.module.js';
import { type Clock, SystemClock } from '../primitives/clock.js';
import { awaitOutcome } from './await-outcome.js';

/** The options of `LeaderTestingModule`. */
export interface LeaderTestingOptions {
  /**
   * The names of the groups that the application under test uses. The default is `main`, the name of an unnamed group.
   */
  readonly groups?: readonly string[];
  /**
   * The clock of the groups. The default is the system clock. With a `ManualClock`, nothing happens until the test
   * advances it.
   */
  readonly clock?: Clock;
  readonly limits?: Partial<GroupLimits>;
  /** The `jobs` option of `LeaderModule`. `replaceIn` discards the value that the application has configured. */
  readonly jobs?: LeaderModuleOptions['jobs'];
  /** Whether the module is global. The default is true. */
  readonly isGlobal?: boolean;
}

/** The subset of `TestingModuleBuilder` from `@nestjs/testing` that `replaceIn` uses. */
interface OverridesProviders {
  overrideProvider(token: unknown): { useValue(value: unknown): unknown };
}

/**
 * Replaces `LeaderModule` in an application's tests. Each group has a single voter, an in-memory log and no network, so
 * the application becomes the leader immediately. `@OnElected` methods run once the application is initialized, and the
 * application does not need to listen on a port. Only errors are logged, such as that of a failed job.
 */
export class LeaderTestingModule {
  /**
   * Returns a module to import instead of `LeaderModule`, for tests that assemble their own testing module. By default,
   * the module is global and has one group named `main`.
   *
   * To test a single provider, call `await module.init()`, and wait until `module.get(electionToken()).state().serving`
   * is true. Then propose commands to `module.get(replicatedLogToken())`. Call `await module.close()` afterwards, or
   * the timers of your jobs keep the test runner from exiting.
   *
   * @example
   * ```ts
   * const module = await Test.createTestingModule({
   *   imports: [LeaderTestingModule.forGroups()],
   *   providers: [Counter],
   * }).compile();
   * await module.init();
   * ```
   */
  static forGroups({ isGlobal = true, ...options }: LeaderTestingOptions = {}): DynamicModule {
    return LeaderModule.forRoot({ isGlobal, ...inMemory(options) });
  }

  /**
   * Replaces the groups of the application's own `LeaderModule` with in-memory groups, for tests of a whole
   * application. The module stays imported, but all of its options are replaced, including `jobs`.
   *
   * If your groups have names, list them in `groups`. An engine that the root module passes to `forRoot` still needs a
   * valid URL, although the test does not connect to it.
   *
   * @returns The builder that was passed in.
   *
   * @example
   * ```ts
   * const builder = Test.createTestingModule({ imports: [AppModule] });
   * const module = await LeaderTestingModule.replaceIn(builder).compile();
   * ```
   */
  static replaceIn<B extends OverridesProviders>(builder: B, options: Omit<LeaderTestingOptions, 'isGlobal'> = {}): B {
    builder.overrideProvider(leaderOptionsToken).useValue(inMemory(options));
    return builder;
  }

  /**
   * Resolves to a run's history row when it has its final outcome, after any retries. It also resolves if the run
   * fails. Check the row's `outcome`, because a job's error is logged but does not fail the test.
   *
   * It waits through the job's retry delays, unless timers are faked. Advance fake timers before you await the result.
   *
   * @param run - Selects the run: the result of `LeaderJobs.run`, or a schedule's `id`, a `dueAt`, or both. If several
   * runs match, the latest counts, even if it has already ended. If none does, the method waits for the first.
   * @throws `UnknownJobError` if the application has no recorded job with this name.
   *
   * @example
   * ```ts
   * await module.init();
   * const run = await module.get(LeaderJobs).run('nightly');
   * const { outcome, error } = await LeaderTestingModule.outcomeOf(module, 'nightly', run);
   * ```
   */
  static async outcomeOf(
    application: Pick<INestApplicationContext, 'get'>,
    name: string,
    run: RunOptions = {},
  ): Promise<JobRow> {
    const groups = application.get(LeaderGroups).all.filter(({ config }) => config.name === (run.group ?? config.name));
    return awaitOutcome(groupWith(name, groups), name, run);
  }
}

function inMemory({
  groups = [soleGroupName],
  clock = new SystemClock(),
  limits,
  jobs,
}: LeaderTestingOptions): LeaderModuleOptions {
  const logger = new Logger('LeaderModule');
  return {
    metrics: false,
    ignoresTransactions: true,
    ...(jobs && { jobs }),
    serveFrom: 'bootstrap',
    logger: { log: nothing, warn: nothing, error: (...line) => logger.error(...line), debug: nothing, fatal: nothing },
    onFatal: (error) => {
      throw error;
    },
    groups: groups.map((name) => ({ ...inMemoryGroup(name, 'test'), clock, ...(limits && { limits }) })),
  };
}

function nothing(): void {}
