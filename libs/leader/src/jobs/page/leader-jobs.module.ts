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
import { HideFromOpenApi } from '../../nest/http/hide-from-open-api.decorator.js';
import { JobsController } from './jobs.controller.js';

/** The options of `LeaderJobsModule.forRoot`. */
export interface LeaderJobsModuleOptions {
  /**
   * The path of the page, relative to the application's global prefix. Default: `jobs`. The path has no API version.
   * The page also works behind a reverse proxy that adds a prefix.
   */
  readonly path?: string;
  /**
   * The guards that decide who may view and control the jobs, as in `@UseGuards`. At least one is required unless
   * `public` is true.
   *
   * The page's requests carry cookies and Basic authentication, but no bearer token. For Basic authentication, set the
   * header `WWW-Authenticate: Basic` before you throw `UnauthorizedException`, so that the browser prompts for the
   * password.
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
 * The page has one row for each job, and one for each `@LeaderJob` handler, which expands to its schedules. The JSON
 * routes call the methods of `LeaderJobs`:
 *
 * - `GET /jobs/list` accepts the options of `list`, as in `?only=failing&limit=100`.
 * - `GET /jobs/history?name=nightly&limit=20` returns the history.
 * - `POST /jobs/run?name=nightly&key=ticket-4711` also accepts `dueAt`, and returns the result of `run`.
 * - `POST /jobs/cancel?name=nightly` returns `{ "cancelled": true }` or `{ "cancelled": false }`. With the `dueAt`
 *   of a run, and its `key` if it has one, it cancels only that run.
 * - `POST /jobs/remove?name=nightly` calls `remove`, or `unschedule` if an `id` is given.
 * - `POST /jobs/pause?name=nightly` returns `{ "paused": true }`, with `"held": true` unless `hold=false` is given.
 * - `POST /jobs/resume?name=nightly` returns `{ "paused": false }`, or `{ "paused": true, "pausedBy": "handler" }` for
 *   a schedule whose handler is still paused.
 *
 * The responses of `run`, `remove`, `pause` and `resume` have `"onlyStored": true` if the request is stored, but the
 * instance has not seen its effect. A leader may still reject such a request.
 *
 * Every route also accepts `group`, and all except `list` accept the `id` of a schedule. Times are in ISO 8601 format,
 * and errors are problem details (RFC 9457).
 *
 * `GET /jobs/groups` returns each group's `name`, its `leader`, the `unassigned` jobs that the leader lacks, and
 * `waitingRequests`. That is the number of stored requests that wait for a leader, or null if it is unknown.
 *
 * If the instance cannot confirm within a second that its state is up to date, it responds with its local copy, and
 * says so. The group then has `"unconfirmed": { "ageMs": 5000 }`, and each row of `list` and `history` has
 * `"unconfirmedGroups": [{ "name": "main", "ageMs": 5000 }]`. If there is no row, the response is a 503 with that
 * field. `ageMs` is the time since the state was last known to be up to date. It is null if the state has not been up
 * to date since the process started.
 *
 * Other sites cannot embed the page in a frame, and their POST requests are rejected with 403, even if the application
 * allows CORS.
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
    class LeaderJobsController extends JobsController {}
    for (const decorator of decorators) decorator(LeaderJobsController);
    // An application that passes a decorator such as `ApiTags` wants the routes in its document.
    const isDocumented = Reflect.getMetadataKeys(LeaderJobsController).some((key) =>
      String(key).startsWith('swagger/'),
    );
    if (!isDocumented) HideFromOpenApi()(LeaderJobsController);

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
