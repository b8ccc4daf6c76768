import type { IncomingHttpHeaders } from 'node:http';
import { Get, Injectable, type OnModuleInit, Post, Req, Res } from '@nestjs/common';
import { ModuleRef, ModulesContainer } from '@nestjs/core';
import { type JobLists, titleOf } from '../job-lists.js';
import type { JobCondition, JobRow } from '../job-views.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { continueTrace } from '../../primitives/tracing.js';
import type { HostedGroup } from '../../nest/hosting/hosted-group.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { toHttp } from '../../nest/http/leader-error-response.js';
import type { MemberReply } from '../../nest/http/member-call.js';
import { badRequest } from '../../nest/http/requests.js';
import { LeaderJobs } from '../nest/leader-jobs.js';
import { historyView } from './job-tables.js';
import { type Selection, listView } from './list-view.js';
import { type GroupSummary, contentSecurityPolicy, pageOf } from './page.js';
import { rejectOtherOrigin } from './same-origin.js';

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

/**
 * Serves the jobs page and its JSON routes. It writes responses directly, so the application's interceptors cannot
 * change them.
 *
 * A job's name is passed in the query, because browsers, proxies and routers mishandle some names in a path, such as
 * `..`, names with a slash, and names longer than 100 characters.
 */
@Injectable()
export class JobsController implements OnModuleInit {
  protected readonly isGuarded: boolean = false;

  constructor(
    private readonly providers: ModuleRef,
    private readonly modules: ModulesContainer,
  ) {}

  onModuleInit(): void {
    if (![...this.modules.values()].some((module) => module.hasProvider(LeaderJobs)))
      throw new InvalidOptionsError('LeaderJobsModule', [
        'the application has no LeaderModule: import LeaderModule.forRoot() too',
      ]);
    if (this.isGuarded) this.providers.get(LeaderGroups, { strict: false }).hasGuardedJobsPage = true;
  }

  @Get()
  async page(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    const page = await responseTo(request, async (query) => {
      const { name, id, group } = query;
      // `list` and `history` wait until this instance has caught up with the log, so the local reads below are up to
      // date too.
      const [jobs, history] = await Promise.all([
        this.jobs.list({ group, name, schedules: false }),
        name === undefined ? undefined : this.jobs.history(name, { id, group, limit: historyRowsMax }),
      ]);
      const hosted = this.providers.get(LeaderGroups, { strict: false });
      const groups = await Promise.all(hosted.all.map(summaryOf));
      const listsOf = (called: string): JobLists => (hosted.find(called) as HostedGroup).jobs.lists;
      const hasLeader = (called: string): boolean => hosted.find(called)?.election.state().leader !== undefined;
      const [job] = jobs;
      const shown = job && id !== undefined ? listsOf(job.group).status({ job: job.name, id }) : job;
      return pageOf({
        job: name === undefined ? undefined : titleOf({ name, id: id ?? null }),
        groups,
        view:
          history === undefined
            ? listView({ jobs, listsOf, hasLeader }, query)
            : historyView(shown, history, { hasLeader, handler: id === undefined ? undefined : job }),
      });
    });
    reply.header('content-security-policy', contentSecurityPolicy);
    send(reply, 'text/html', page);
  }

  @Get('list')
  list(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    return sendJson(request, reply, async ({ group, name, search, only, schedules, limit, offset }) => {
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
    });
  }

  @Get('groups')
  groups(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    return sendJson(request, reply, async () => {
      const { all } = this.providers.get(LeaderGroups, { strict: false });
      await Promise.allSettled(all.map(async ({ jobs }) => jobs.catchUp()));
      return Promise.all(all.map(summaryOf));
    });
  }

  @Get('history')
  history(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    return sendJson(request, reply, ({ name, id, group, limit }) =>
      this.jobs.history(required(name), { id, group, limit: numberOf(limit) }),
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
    return sendJson(request, reply, async ({ name, id, group }) => ({
      cancelled: await this.jobs.cancel(required(name), { id, group }),
    }));
  }

  @Post('remove')
  remove(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group }) => {
      if (id !== undefined) return { removed: await this.jobs.unschedule(required(name), id, { group }) };
      await this.jobs.remove(required(name), { group });
      return { removed: true };
    });
  }

  @Post('pause')
  pause(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group, hold: given }) => {
      const hold = booleanOf('hold', given);
      await this.jobs.pause(required(name), { id, group, hold });
      return { paused: true, ...(hold && { held: true }) };
    });
  }

  @Post('resume')
  resume(@Req() request: Request, @Res() reply: MemberReply): Promise<void> {
    rejectOtherOrigin(request.headers);
    return sendJson(request, reply, async ({ name, id, group }) => {
      await this.jobs.resume(required(name), { id, group });
      return { paused: false };
    });
  }

  /** The service is looked up instead of injected, because `LeaderModule` is global only if `isGlobal` is set. */
  private get jobs(): LeaderJobs {
    return this.providers.get(LeaderJobs, { strict: false });
  }
}

async function summaryOf({ config, election, jobs }: HostedGroup): Promise<GroupSummary> {
  const waitingRequests = (await jobs.waitingRequests()) ?? null;
  return { name: config.name, leader: election.state().leader ?? null, unassigned: jobs.unassigned, waitingRequests };
}

/** Copies a row of a status, so that its JSON includes the failure details, which are not enumerable. */
function withDetails(row: JobRow | null): object | null {
  return row && { ...row, stack: row.stack, earlierErrors: row.earlierErrors };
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

function send(reply: MemberReply, type: string, body: string): void {
  reply.header('content-type', `${type}; charset=utf-8`);
  reply.header('cache-control', 'no-store');
  reply.header('x-content-type-options', 'nosniff');
  reply.status(200).send(body);
}
