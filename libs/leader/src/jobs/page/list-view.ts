import { jobConditions } from '../job-conditions.js';
import { type JobLists, isFound, isIn } from '../job-lists.js';
import type { JobCondition, JobStatus } from '../job-views.js';
import { emptyOf, numberOf, queryOf } from './formats.js';
import { type TableContext, conditionLabels, jobsTable } from './job-tables.js';
import { type Markup, markup } from './markup.js';

const jobsPerPage = 100;
const schedulesPerPage = 25;
const nearPages = 3;

const filters = [
  { id: 'all', label: 'All', takes: () => true },
  { id: 'wrong', label: 'Problems', takes: (job: JobStatus) => isIn(job, 'failing') || !job.isOnLeader },
  { id: 'active', label: 'Active', takes: (job: JobStatus) => isIn(job, 'running') || isIn(job, 'waiting') },
  { id: 'paused', label: 'Paused', takes: (job: JobStatus) => isIn(job, 'paused') },
] as const;

/**
 * The query parameters of the job list. `open` names the `@LeaderJob` handler whose schedules are shown. `only` filters
 * those schedules, and `part` is their page number.
 */
export type Selection = Readonly<
  Partial<Record<'group' | 'show' | 'search' | 'page' | 'open' | 'openGroup' | 'only' | 'part', string>>
>;

interface Source extends Pick<TableContext, 'hasLeader' | 'unconfirmed'> {
  /** The statuses of the jobs and `@LeaderJob` handlers. The handlers' individual schedules are not included. */
  readonly jobs: readonly JobStatus[];
  listsOf(group: string): JobLists;
}

/** Renders one row for each job and `@LeaderJob` handler. Expanded handlers also show their schedules. */
export function listView(source: Source, selection: Selection): Markup {
  const { jobs, hasLeader, unconfirmed } = source;
  if (jobs.length === 0)
    return emptyOf(
      unconfirmed?.size
        ? 'This instance cannot list the jobs at present.'
        : markup`No job is recorded yet. A <code>@LeaderCron</code> job appears once a leader is serving. A <code>@LeaderInterval</code> of less than an hour needs <code>record: true</code>.`,
    );
  const { group, show, page } = selection;
  // A pasted id often brings a space along.
  const search = selection.search?.trim();
  const filter = filters.find(({ id }) => id === show) ?? filters[0];
  const found = searchIn(source, search ?? '');
  const matching = (takes: (job: JobStatus) => boolean): JobStatus[] =>
    [...found].filter(([, match]) => takes(match)).map(([job]) => job);
  const shown = matching(filter.takes).sort((one, other) => rankOf(one) - rankOf(other));
  const pageOffset = pageOffsetOf(page, shown.length, jobsPerPage);
  const onPage = shown.slice(pageOffset * jobsPerPage, (pageOffset + 1) * jobsPerPage);
  const filterLinks = filters.map(({ id, label, takes }) =>
    link(queryOf({ group, show: id, search }), id === filter.id, markup`${label} <b>${matching(takes).length}</b>`),
  );

  // Unless the query names a `@LeaderJob` handler to expand, a search expands all that have matching schedules.
  const open =
    selection.open === undefined && search
      ? onPage.filter((job) => found.get(job)?.schedules?.total)
      : onPage.filter((job) => job.schedules && job.name === selection.open && job.group === selection.openGroup);
  const here = { group, show, search, page };
  const schedulesLink = (job: JobStatus, only?: JobCondition, part?: string): string =>
    `${queryOf({ ...here, open: job.name, openGroup: job.group, only, part })}#schedules`;
  const table = jobsTable(onPage, {
    hasLeader,
    unconfirmed,
    namesGroups: new Set(jobs.map((job) => job.group)).size > 1,
    schedulesLink,
    expanded: open.map((handler) => ({
      handler,
      collapseLink: queryOf({ ...here, open: '' }),
      content: schedulesView(
        source,
        { handler, match: found.get(handler) ?? handler, schedulesLink },
        { ...selection, search },
      ),
    })),
  });
  return markup`
    <div class="bar">
      <nav aria-label="Filter">${filterLinks}</nav>
      <form role="search"><input type="search" name="search" value="${search ?? ''}" aria-label="Find a job or schedule" placeholder="Find a job or schedule"></form>
    </div>
    ${onPage.length === 0 ? emptyOf('No job matches.') : table}
    ${pager('Pages', { pageOffset, pages: Math.ceil(shown.length / jobsPerPage) }, (number) => queryOf({ ...here, page: number }))}`;
}

/** Failing rows come first. Among them and among the others, jobs precede handlers. */
function rankOf({ failing, schedules }: JobStatus): number {
  return (failing ? 0 : 2) + (schedules === undefined ? 0 : 1);
}

/**
 * Returns the jobs that match the search. Each maps to a status whose schedule counts include only the matching
 * schedules.
 */
function searchIn({ jobs, listsOf }: Source, search: string): ReadonlyMap<JobStatus, JobStatus> {
  if (search === '') return new Map(jobs.map((job) => [job, job]));
  const keyOf = ({ group, name }: JobStatus): string => JSON.stringify([group, name]);
  const groups = [...new Set(jobs.map(({ group }) => group))];
  const matches = new Map(
    groups.flatMap((group) => listsOf(group).summaries({ search })).map((job) => [keyOf(job), job]),
  );
  return new Map(
    jobs.flatMap((job) => {
      const match = matches.get(keyOf(job)) ?? job;
      return isFound(job, search) || match.schedules?.total ? [[job, match] as const] : [];
    }),
  );
}

interface Expansion {
  readonly handler: JobStatus;
  /** The status of the `@LeaderJob` handler, counting only the schedules that match the search. */
  readonly match: JobStatus;
  schedulesLink(handler: JobStatus, only?: JobCondition, part?: string): string;
}

function schedulesView(source: Source, { handler, match, schedulesLink }: Expansion, selection: Selection): Markup {
  const { hasLeader, unconfirmed } = source;
  const { name, group } = handler;
  const only = jobConditions.find((condition) => condition === selection.only);
  const countOf = (condition?: JobCondition): number => match.schedules?.[condition ?? 'total'] ?? 0;
  const pageOffset = pageOffsetOf(selection.part, countOf(only), schedulesPerPage);
  const { page } = source.listsOf(group).schedules({
    name,
    only,
    search: selection.search,
    isFailingFirst: true,
    offset: pageOffset * schedulesPerPage,
    limit: schedulesPerPage,
  });
  const filterLinks = [undefined, ...jobConditions]
    .filter((condition) => condition !== 'failedEarlier' || condition === only || countOf(condition) > 0)
    .map((condition) => {
      const label = markup`${condition === undefined ? 'all' : conditionLabels[condition]} <b>${numberOf(countOf(condition))}</b>`;
      return link(schedulesLink(handler, condition), condition === only, label);
    });
  const pages = Math.ceil(countOf(only) / schedulesPerPage);
  return markup`<nav aria-label="Filter of schedules: ${name}">${filterLinks}</nav>
    ${page.length === 0 ? emptyOf('No schedule matches.') : jobsTable(page, { hasLeader, unconfirmed, handler })}
    ${pager(`Pages of schedules: ${name}`, { pageOffset, pages }, (number) => schedulesLink(handler, only, number))}`;
}

/**
 * Converts the `page` parameter into a zero-based page index. A page that is out of range, for example because the list
 * has shrunk, becomes the nearest existing page.
 */
function pageOffsetOf(page: string | undefined, count: number, perPage: number): number {
  return Math.max(0, Math.min(Number.parseInt(page ?? '', 10) || 1, Math.ceil(count / perPage)) - 1);
}

function pager(
  label: string,
  { pageOffset, pages }: { readonly pageOffset: number; readonly pages: number },
  linkTo: (number: string) => string,
): Markup | false {
  const links = Array.from({ length: pages }, (_, offset) => {
    const distance = offset === 0 || offset === pages - 1 ? 0 : Math.abs(offset - pageOffset);
    if (distance > nearPages) return distance === nearPages + 1 && markup`<span class="quiet">…</span>`;
    return link(linkTo(String(offset + 1)), offset === pageOffset, markup`${offset + 1}`);
  });
  return pages > 1 && markup`<nav aria-label="${label}">${links}</nav>`;
}

function link(href: string, isCurrent: boolean, label: Markup): Markup {
  return markup`<a href="${href}" aria-current="${String(isCurrent)}">${label}</a>`;
}
