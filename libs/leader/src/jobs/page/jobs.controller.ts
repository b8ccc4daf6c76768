import type { IncomingHttpHeaders } from 'node:http';
import { Get, Injectable, type OnModuleInit, Post, Req, Res } from '@nestjs/common';
import { ModuleRef, ModulesContainer } from '@nestjs/core';
import type { JobTarget } from '../core/record-name.js';
import { type JobLists, titleOf } from '../job-lists.js';
import type { JobCondition, JobRow, JobStatus } from '../job-views.js';
import { leaderErrorStatus } from '../../primitives/errors/leader-error-status.js';
import { InvalidOptionsError, LeaderError, UnknownJobError } from '../../primitives/errors/leader-errors.js';
import { continueTrace } from '../../primitives/tracing.js';
import type { HostedGroup } from '../../nest/hosting/hosted-group.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { toHttp } from '../../nest/http/leader-error-response.js';
import type { MemberReply } from '../../nest/http/member-call.js';
import { publicMessage } from '../../nest/http/public-text.js';
import { badRequest } from '../../nest/http/requests.js';
import { LeaderJobs } from '../nest/leader-jobs.js';
import { missingOf } from './formats.js';
import { historyView } from './job-tables.js';
import { type Selection, listView } from './list-view.js';
import type { Markup } from './markup.js';
import { errorPageHeader } from './page-script.js';
import { type GroupSummary, contentSecurityPolicy, pageOf } from './page.js';
import { rejectOtherOrigin } from './same-origin.js';
import { type UnconfirmedGroup, markedRows, watchConfirmation } from './unconfirmed-groups.js';

interface Request {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

type Query = Selection &
  Readonly<Partial<Record<'name' | 'id' | 'key' | 'dueAt' | 'limit' | 'offset' | 'schedules' | 'hold', string>>>;

/**
 * The most history rows that one job can have: 1000 retained rows and 16 unfinished runs. A handler with several
 * schedules can have more.
 */
const historyRowsMax = 1016;
/** Marks the response to a request that no leader has applied. */
const onlyStored = { onlyStored: true } as const;

/**
 * Serves the jobs page and its JSON routes. It writes responses directly, so the application's interceptors cannot
 * change them.
 *
 * A job's name is passed in the query, because browsers, proxies and routers mishandle some names in a path, such as
 * `..`, names with a slash, and names longer than 100 characters.
 */
@Injectable()
export class JobsController implements OnModuleInit {
  constructor(
    private readonly providers: ModuleRef,
    private readonly modules: ModulesContainer,
  ) {}

  onModuleInit(): void {
    if (!this.modules.values().some((module) => module.hasProvider(LeaderJobs)))
      throw new InvalidOptionsError('LeaderJobsModule', [
        'the application has no LeaderModule: import LeaderModule.forRoot() too',
      ]);
  }

  @Get()
  async page(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    const { status, page } = await responseTo(request, async (query) => {
      const { name, id = null } = query;
      const { all } = this.groupsOfApplication;
      const unconfirmedOf = watchConfirmation(all);
      // The page describes every group, also if it shows the jobs of only one.
      const others = query.group === undefined ? [] : all.filter(({ config }) => config.name !== query.group);
      const [[read]] = await Promise.all([Promise.allSettled([this.readView(query)]), catchUp(others)]);
      const unconfirmed = unconfirmedOf();
      const names = new Set(unconfirmed.map((group) => group.name));
      const { status, view } =
        read.status === 'fulfilled' ? { status: 200, view: read.value(names) } : errorView(read.reason, query, names);
      const groups = await Promise.all(all.map((group) => summaryOf(group, unconfirmed)));
      return { status, page: pageOf({ job: name === undefined ? undefined : titleOf({ name, id }), groups, view }) };
    });
    reply.header('content-security-policy', contentSecurityPolicy);
    if (status !== 200) reply.header(errorPageHeader, 'true');
    send(reply, 'text/html', page, status);
  }

  /** Reads what the page shows. The result renders it, given the groups whose state these reads could not confirm. */
  private async readView(query: Query): Promise<(unconfirmed: ReadonlySet<string>) => Markup> {
    const { name, id, group } = query;
    // `list` and `history` wait until this instance has caught up with the log, so the local reads below are up to date
    // too.
    const [jobs, history] = await Promise.all([
      this.jobs.list({ group, name, schedules: false }),
      name === undefined ? undefined : this.jobs.history(name, { id, group, limit: historyRowsMax }),
    ]);
    const hosted = this.groupsOfApplication;
    const listsOf = (called: string): JobLists => (hosted.find(called) as HostedGroup).jobs.lists;
    const hasLeader = (called: string): boolean => hosted.find(called)?.election.state().leader !== undefined;
    if (history === undefined) return (unconfirmed) => listView({ jobs, listsOf, hasLeader, unconfirmed }, query);
    const [job] = jobs;
    // This instance declares the job, but has not read a record of it.
    if (job === undefined) throw new UnknownJobError(name as string);
    const shown = id === undefined ? job : listsOf(job.group).status({ job: job.name, id });
    const handler = id === undefined ? undefined : job;
    return (unconfirmed) => historyView(shown, history, { hasLeader, unconfirmed, handler });
  }

  @Get('list')
  list(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    return sendJson(request, reply, ({ group, name, search, only, schedules, limit, offset }) =>
      markedRows(this.groupsCalled(group), async () => {
        const jobs = await this.jobs.list({
          group,
          name,
          search,
          only: only as JobCondition | undefined,
          schedules: booleanOf('schedules', schedules),
          limit: numberOf(limit),
          offset: numberOf(offset),
        });
        return jobs.map((job) => ({ ...job, current: withDetails(job.current), last: withDetails(job.last) }));
      }),
    );
  }

  @Get('groups')
  groups(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    return sendJson(request, reply, async () => {
      const { all } = this.groupsOfApplication;
      const unconfirmedOf = watchConfirmation(all);
      await catchUp(all);
      const unconfirmed = unconfirmedOf();
      return Promise.all(all.map((group) => summaryOf(group, unconfirmed)));
    });
  }

  @Get('history')
  history(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    return sendJson(request, reply, ({ name, id, group, limit }) =>
      markedRows(this.groupsCalled(group), () =>
        this.jobs.history(required(name), { id, group, limit: numberOf(limit) }),
      ),
    );
  }

  @Post('run')
  run(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, ({ name, id, group, key, dueAt }) =>
      this.jobs.run(required(name), { id, group, key, dueAt: dueAt === undefined ? undefined : new Date(dueAt) }),
    );
  }

  @Post('cancel')
  cancel(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group, dueAt, key }) => ({
      cancelled: await ((dueAt ?? key) === undefined
        ? this.jobs.cancel(required(name), { id, group })
        : this.jobs.cancelRun(required(name), { id, group, dueAt: new Date(dueAt ?? Number.NaN), key })),
    }));
  }

  @Post('remove')
  remove(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group }) => {
      const job = required(name);
      const removed = await (id === undefined
        ? this.jobs.remove(job, { group }).then(() => true)
        : this.jobs.unschedule(job, id, { group }));
      const { schedule = 'removed' } = this.statusOf({ job, id }, group) ?? {};
      return { removed, ...(schedule !== 'removed' && onlyStored) };
    });
  }

  @Post('pause')
  pause(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group, hold: given }) => {
      const hold = booleanOf('hold', given) ?? true;
      const job = required(name);
      await this.jobs.pause(job, { id, group, hold });
      const status = this.statusOf({ job, id }, group);
      const isApplied = hasOwnPause(status) && hold === (status?.held === true);
      return { paused: true, ...(hold && { held: true }), ...(!isApplied && onlyStored) };
    });
  }

  @Post('resume')
  resume(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group }) => {
      const job = required(name);
      await this.jobs.resume(job, { id, group });
      const handler = id === undefined ? undefined : this.statusOf({ job }, group);
      const result = handler?.paused ? { paused: true, pausedBy: 'handler' } : { paused: false };
      return { ...result, ...(hasOwnPause(this.statusOf({ job, id }, group)) && onlyStored) };
    });
  }

  /** Reads this instance's copy. It shows the effect of a call that has resolved, unless the request is only stored. */
  private statusOf(target: JobTarget, group: string | undefined): JobStatus | undefined {
    return this.groupsCalled(group).flatMap(({ jobs }) => jobs.lists.status(target) ?? [])[0];
  }

  private get groupsOfApplication(): LeaderGroups {
    return this.providers.get(LeaderGroups, { strict: false });
  }

  private groupsCalled(name: string | undefined): readonly HostedGroup[] {
    return this.groupsOfApplication.all.filter(({ config }) => config.name === (name ?? config.name));
  }

  /** The service is looked up instead of injected, because `LeaderModule` is global only if `isGlobal` is set. */
  private get jobs(): LeaderJobs {
    return this.providers.get(LeaderJobs, { strict: false });
  }
}

async function catchUp(groups: readonly HostedGroup[]): Promise<void> {
  await Promise.allSettled(groups.map(async ({ jobs }) => jobs.catchUp()));
}

async function summaryOf(group: HostedGroup, unconfirmed: readonly UnconfirmedGroup[]): Promise<GroupSummary> {
  const {
    config: { name },
    election,
    jobs,
  } = group;
  const waitingRequests = (await jobs.waitingRequests()) ?? null;
  const summary = { name, leader: election.state().leader ?? null, unassigned: jobs.unassigned, waitingRequests };
  const own = unconfirmed.find((each) => each.name === name);
  return own === undefined ? summary : { ...summary, unconfirmed: { ageMs: own.ageMs } };
}

/** Renders the package's own errors, and throws any other. */
function errorView(error: unknown, { id }: Query, unconfirmed: ReadonlySet<string>): { status: number; view: Markup } {
  if (!(error instanceof LeaderError)) throw error;
  if (!(error instanceof UnknownJobError))
    return { status: leaderErrorStatus(error), view: missingOf(publicMessage(error)) };
  const kind = id === undefined ? 'job' : 'schedule';
  return unconfirmed.size > 0
    ? { status: 503, view: missingOf(`This instance cannot confirm whether this ${kind} exists.`) }
    : { status: 404, view: missingOf(`There is no such ${kind}. It may have been removed.`) };
}

/** Copies a row of a status, so that its JSON includes the failure details, which are not enumerable. */
function withDetails(row: JobRow | null): object | null {
  return row && { ...row, stack: row.stack, earlierErrors: row.earlierErrors };
}

function hasOwnPause(status: JobStatus | undefined): boolean {
  return status?.paused === true && status.pausedBy !== 'handler';
}

function required(name: string | undefined): string {
  if (name === undefined) throw badRequest('name: the query must contain the name of a job, for example ?name=nightly');
  return name;
}

function numberOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number(text);
}

function booleanOf(parameter: string, text: string | undefined): boolean | undefined {
  if (text !== undefined && text !== 'true' && text !== 'false')
    throw badRequest(`${parameter}: must be true or false`);
  return text === undefined ? undefined : text === 'true';
}

async function responseTo<T>({ url, headers }: Request, handler: (query: Query) => Promise<T>): Promise<T> {
  // Parse the query here, because the application's query parser may produce arrays and objects, or may be disabled.
  const query = Object.fromEntries(new URLSearchParams(url.replace(/^[^?]*/, '')));
  try {
    return await continueTrace(headers, () => handler(query));
  } catch (error) {
    throw toHttp(error);
  }
}

async function sendJson(
  request: Request,
  reply: MemberReply,
  handler: (query: Query) => Promise<unknown>,
): Promise<void> {
  send(reply, 'application/json', JSON.stringify(await responseTo(request, handler)));
}

function send(reply: MemberReply, type: string, body: string, status = 200): void {
  reply.header('content-type', `${type}; charset=utf-8`);
  reply.header('cache-control', 'no-store');
  reply.header('x-content-type-options', 'nosniff');
  reply.status(status).send(body);
}
