import {
  type CanActivate,
  Controller,
  type DynamicModule,
  Module,
  type Type,
  UseGuards,
  VERSION_NEUTRAL,
} from '@nestjs/common';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { JobsController } from './jobs.controller.js';

/** The options of `LeaderJobsModule.forRoot`. */
export interface LeaderJobsModuleOptions {
  /** The path of the page, relative to the application's global prefix. Default: `jobs`. */
  readonly path?: string;
  /**
   * The guards that decide who may view and control the jobs, as in `@UseGuards`. At least one is required unless
   * `public` is true.
   */
  readonly guards?: readonly (CanActivate | Type<CanActivate>)[];
  /** Whether every client that passes the application's global guards may view and control the jobs. Default: false. */
  readonly public?: boolean;
  /**
   * Decorators to apply to the page's controller, so that global guards can read their metadata. An example is
   * `[Public(), SkipThrottle()]`.
   */
  readonly decorators?: readonly ClassDecorator[];
  /** The modules that export the providers that the guards inject. */
  readonly imports?: DynamicModule['imports'];
}

/**
 * Serves a web page for viewing and controlling the recorded jobs of all groups, and the same data as JSON. The page
 * works on every instance. The application must also import `LeaderModule`, in any module.
 *
 * @example
 * ```ts
 * LeaderJobsModule.forRoot({ guards: [AdminGuard] });
 * ```
 */
@Module({})
export class LeaderJobsModule {
  /**
   * Registers the page, by default at `/jobs`.
   *
   * @throws `InvalidOptionsError` if the options are invalid, or contain neither `guards` nor `public: true`.
   */
  static forRoot(options: LeaderJobsModuleOptions = {}): DynamicModule {
    const problems = problemsOf(options);
    if (problems.length > 0) throw new InvalidOptionsError('LeaderJobsModule', problems);
    const { path = 'jobs', guards = [], imports = [], decorators = [] } = options;

    // Path and guards are metadata of a class, so each page needs a class of its own.
    @Controller({ path, version: VERSION_NEUTRAL })
    @UseGuards(...guards)
    class LeaderJobsController extends JobsController {
      protected override readonly isGuarded = guards.length > 0;
    }
    for (const decorator of decorators) decorator(LeaderJobsController);

    return { module: LeaderJobsModule, imports, controllers: [LeaderJobsController] };
  }
}

function problemsOf({ path = '', guards = [], public: isPublic, decorators = [] }: LeaderJobsModuleOptions): string[] {
  const problems: string[] = [];
  if (typeof path !== 'string' || !/^[\w./~-]*$/.test(path))
    problems.push(`path: letters, digits and - _ . ~ / are allowed, got ${JSON.stringify(path)}`);
  if (!Array.isArray(guards)) problems.push('guards: must be an array, such as [AdminGuard]');
  else if (guards.length === 0 && isPublic !== true)
    problems.push(
      'anyone who can reach the page can run and pause every job: restrict access with guards: [AdminGuard], or set public: true',
    );
  else if (guards.length > 0 && isPublic === true)
    problems.push('guards and public: true contradict each other: keep one');
  if (!Array.isArray(decorators) || decorators.some((decorator) => typeof decorator !== 'function'))
    problems.push('decorators: must be an array of decorators, such as [Public()]');
  return problems;
}
