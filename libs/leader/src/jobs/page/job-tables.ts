import { titleOf } from '../job-lists.js';
import type { JobCondition, JobRow, JobStatus, ScheduleCounts, WaitReason } from '../job-views.js';
import { needsAttention } from '../needs-attention.js';
import { describeOverruns, explainWait } from './explain-waits.js';
import { countOf, distanceOf, emptyOf, missingOf, none, numberOf, queryOf, spanOf, timeOf } from './formats.js';
import { type Markup, markup } from './markup.js';

export const conditionLabels: Readonly<Record<JobCondition, string>> = {
  failing: 'failing',
  failedEarlier: 'failed over a day ago',
  running: 'running',
  waiting: 'waiting',
  paused: 'paused',
};

const pauseLabels: Readonly<Record<NonNullable<JobStatus['pausedBy']>, string>> = {
  schedule: 'by its own pause',
  handler: 'by the pause of its handler',
  both: 'by its own pause and that of its handler',
};

export interface TableContext {
  hasLeader(group: string): boolean;
  /** The groups whose state may be out of date. */
  readonly unconfirmed?: ReadonlySet<string> | undefined;
  readonly namesGroups?: boolean;
  /** The `@LeaderJob` handler whose schedules the table lists. It is undefined in other tables. */
  readonly handler?: JobStatus | undefined;
  schedulesLink?(handler: JobStatus, only?: JobCondition): string;
  readonly expanded?: readonly {
    readonly handler: JobStatus;
    readonly collapseLink: string;
    readonly content: Markup;
  }[];
}

/** @param job - The job or schedule whose history is shown, or undefined if the schedule has been removed. */
export function historyView(job: JobStatus | undefined, rows: readonly JobRow[], context: TableContext): Markup {
  const cells: Record<string, (row: JobRow) => Markup> = {
    Due: (row) =>
      markup`${dueOf(row)}${job?.id === null && row.id !== undefined && markup`<small><a href="${queryOf({ name: job.name, id: row.id, group: job.group })}"><bdi>${row.id}</bdi></a></small>`}`,
    Outcome: outcomeOf,
    Started: ({ startedAt }) => timeOf(startedAt),
    Took: durationOf,
    Instance: ({ instance }) => (instance === null ? none : markup`${instance}`),
    Actions: (row) => (job === undefined ? none : againButtonOf(job, row)),
  };
  const history = table('History', rows, cells, failuresOf);
  if (job === undefined)
    return markup`${missingOf('This schedule has been removed.')}${rows.length > 0 && markup`<h2>History</h2>${history}`}`;
  const empty = context.unconfirmed?.has(job.group)
    ? 'This instance knows of no run.'
    : 'The job has not been due yet.';
  return markup`${jobsTable([job], { ...context, namesGroups: true })}<h2>History</h2>${rows.length === 0 ? emptyOf(empty) : history}`;
}

export function jobsTable(jobs: readonly JobStatus[], context: TableContext): Markup {
  const { handler, expanded = [] } = context;
  const cells: Record<string, (job: JobStatus) => Markup> = {
    [handler === undefined ? 'Job' : 'Schedule']: (job) => nameOf(job, context),
    'Last outcome': (job) => lastOutcomeOf(job, context),
    Now: (job) =>
      markup`${job.schedules === undefined ? activityOf(job, context) : activitiesOf(job, job.schedules, context)}${context.unconfirmed?.has(job.group) === true && markup`<small class="wrong">not confirmed</small>`}`,
    Next: (job) => nextOf(job, context),
    Actions: buttonsOf,
  };
  // Links lead to `#schedules`, which is the first of these rows.
  const nested = new Map(
    expanded.map(({ handler: job, content }, offset) => [
      job,
      markup`<tr id="schedules${offset > 0 && offset}" class="schedules"><td colspan="5">${content}</td></tr>`,
    ]),
  );
  return table(handler === undefined ? 'Jobs' : 'Schedules', jobs, cells, (job) => nested.get(job) ?? false);
}

function nameOf(job: JobStatus, context: TableContext): Markup {
  const { name, id, data, group, schedule, timeZone, schedules } = job;
  const link = queryOf({ name, id, group });
  const collapseLink = context.expanded?.find(({ handler }) => handler === job)?.collapseLink;
  const kind =
    schedules === undefined
      ? markup`<code>${schedule}</code> ${timeZone}`
      : markup`<a id="open${link}" href="${collapseLink ?? schedulesLinkOf(job, context)}" aria-expanded="${String(collapseLink !== undefined)}">${countOf(schedules.total, 'schedule')}</a>`;
  return markup`<a id="${link}" class="name" href="${link}"><b><bdi>${titleOf(job)}</bdi></b></a><small>${kind}${context.namesGroups === true && ` · ${group}`}</small>${data !== null && markup`<small><code>${excerptOf(JSON.stringify(data))}</code></small>`}`;
}

function lastOutcomeOf(job: JobStatus, context: TableContext): Markup {
  const { last, lastSuccessAt, problem, schedules } = job;
  const success = lastSuccessAt === null ? 'never succeeded' : `last success ${distanceOf(lastSuccessAt)}`;
  if (problem !== undefined) return markup`<span class="badge wrong">cannot run</span><samp>${problem}</samp>`;
  if (schedules !== undefined && schedules.failing + schedules.failedEarlier > 0)
    return markup`${badgeOf(job, 'failing', context)}${badgeOf(job, 'failedEarlier', context)}<small>${success}</small>`;
  if (last === null) return none;
  // No schedule of this `@LeaderJob` handler is failing, so its last failure belongs to a removed schedule.
  if (schedules !== undefined && needsAttention(last)) return markup`none failing<small>${success}</small>`;
  return markup`${outcomeOf(last)}<small>due ${distanceOf(last.lastDueAt ?? last.dueAt)}${last.outcome !== 'done' && ` · ${success}`}</small>`;
}

function activityOf(job: JobStatus, { hasLeader, handler = job }: TableContext): Markup {
  const { group, current, waiting, overrunning } = job;
  if (!(current ?? waiting ?? overrunning)) return none;
  const why =
    waiting !== undefined &&
    waiting.reason !== 'retryDelay' &&
    markup`<small>${ageOf(waiting.since)}, ${explainWait(waiting.reason, { hasLeader: hasLeader(group), job: handler })}</small>`;
  return markup`${[
    current === null ? waiting !== undefined && markup`<span class="badge waiting">waiting</span>` : outcomeOf(current),
    why,
    overrunning === true &&
      waiting?.reason !== 'timedOutCall' &&
      markup`<small class="wrong">${describeOverruns(1)}</small>`,
  ]}`;
}

function activitiesOf(job: JobStatus, counts: ScheduleCounts, context: TableContext): Markup {
  const { running, waiting, overrunning, waitingFor, waitingSince } = counts;
  if (running + waiting + overrunning === 0) return none;
  const waitContext = { hasLeader: context.hasLeader(job.group), job };
  const reasons = (Object.entries(waitingFor) as [WaitReason, number][])
    .filter(([, count]) => count > 0)
    .map(([reason, count]) => `${numberOf(count)} ${explainWait(reason, waitContext)}`);
  const overruns = describeOverruns(overrunning);
  return markup`${[
    badgeOf(job, 'running', context),
    badgeOf(job, 'waiting', context),
    waitingSince && markup`<small>longest wait ${ageOf(waitingSince)}</small>`,
    reasons.map((reason) => markup`<small>${reason}</small>`),
    overrunning > 0 &&
      !reasons.some((reason) => reason.endsWith(overruns)) &&
      markup`<small class="wrong">${overruns}</small>`,
  ]}`;
}

function nextOf(job: JobStatus, context: TableContext): Markup {
  const { paused, pausedBy, held, stopped, isOnLeader, nextDueAt } = job;
  if (!isOnLeader) return markup`<span class="badge wrong">not on the leader</span>`;
  if (paused)
    return markup`<span class="badge waiting">paused</span>${pausedBy !== undefined && markup`<small>${pauseLabels[pausedBy]}</small>`}<small>${held ? 'waiting and one-off runs are kept' : 'due runs are dropped'}</small>`;
  if (stopped) return markup`<span class="badge waiting">disabled</span>`;
  const pausedSchedules = badgeOf(job, 'paused', context);
  if (nextDueAt === null) return pausedSchedules || none;
  return markup`${timeOf(nextDueAt)}<small>${distanceOf(nextDueAt)}</small>${pausedSchedules}`;
}

/** Renders how many schedules of a `@LeaderJob` handler match the filter `only`, as a link to those schedules. */
function badgeOf(job: JobStatus, only: JobCondition, context: TableContext): Markup | false {
  const count = job.schedules?.[only] ?? 0;
  const style = {
    failing: 'wrong',
    failedEarlier: 'missed',
    running: 'running',
    waiting: 'waiting',
    paused: 'waiting',
  }[only];
  return (
    count > 0 &&
    markup`<a class="badge ${style}" href="${schedulesLinkOf(job, context, only)}">${numberOf(count)} ${conditionLabels[only]}</a> `
  );
}

function schedulesLinkOf(job: JobStatus, { schedulesLink }: TableContext, only?: JobCondition): string {
  return (
    schedulesLink?.(job, only) ??
    `${queryOf({ search: `${job.name} / `, open: job.name, openGroup: job.group, only })}#schedules`
  );
}

function ageOf(time: Date): string {
  return spanOf(Math.ceil(Math.max(1, Date.now() - time.getTime()) / 1000) * 1000);
}

function buttonsOf(job: JobStatus): Markup {
  const { name, id, group, schedule, paused, pausedBy, current, isOnLeader } = job;
  if (schedule === 'removed') return markup`${current !== null && cancelButtonOf(job, current)}`;
  const query = queryOf({ name, id, group });
  const button = (action: string, label: string, { place = action, isDisabled = false } = {}): Markup =>
    markup` <button id="${place}${query}" name="${action}" value="${query}" aria-label="${label}: ${titleOf(job)}" ${isDisabled && 'disabled'}>${label}</button>`;
  return markup`${[
    isOnLeader && schedule !== 'handler' && button('run', 'Run now', { isDisabled: paused }),
    // The button changes only the row's own pause.
    isOnLeader &&
      (paused && pausedBy !== 'handler'
        ? button('resume', 'Resume', { place: 'toggle' })
        : button('pause', 'Pause', { place: 'toggle' })),
    current !== null && cancelButtonOf(job, current),
    (id !== null || !isOnLeader) && button('remove', 'Remove'),
  ]}`;
}

/** The button's id names its run too, so that the page treats the button of the next run as another button. */
function cancelButtonOf(job: JobStatus, { dueAt, key }: JobRow): Markup {
  const { name, id, group } = job;
  const query = queryOf({ name, id, group, dueAt: dueAt.toISOString(), key });
  return markup` <button id="cancel${query}" name="cancel" value="${query}" aria-label="Cancel: ${titleOf(job)}" title="The run that was due at ${dueAt.toISOString()}">Cancel</button>`;
}

function againButtonOf({ name, group, schedule, paused, isOnLeader }: JobStatus, row: JobRow): Markup {
  if (!isOnLeader || schedule === 'removed' || row.outcome === 'running' || row.outcome === 'waiting') return none;
  const dueAt = (row.lastDueAt ?? row.dueAt).toISOString();
  const query = queryOf({ name, id: row.id ?? null, group, dueAt });
  return markup`<button id="again${query}${row.key}" name="run" value="${query}" aria-label="Run again: ${dueAt}" ${paused && 'disabled'}>Run again</button>`;
}

function excerptOf(text: string): string {
  return text.length <= 100 ? text : `${text.slice(0, 100)}…`;
}

function table<T>(
  label: string,
  rows: readonly T[],
  cells: Readonly<Record<string, (row: T) => Markup>>,
  below: (row: T) => Markup | false = () => false,
): Markup {
  const columns = Object.entries(cells);
  const head = columns.map(([title]) => markup`<th scope="col">${title}</th>`);
  const body = rows.map(
    (row) =>
      markup`<tr>${columns.map(([title, cell]) => markup`<td data-title="${title}"><div>${cell(row)}</div></td>`)}</tr>${below(row)}`,
  );
  return markup`<table aria-label="${label}"><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>`;
}

function outcomeOf(row: JobRow): Markup {
  const { outcome, reason, attempt, error, retryAt, startedAt, instance, cancelRequested } = row;
  return markup`<span class="badge ${needsAttention(row) ? 'wrong' : outcome}">${outcome}</span> ${[
    reason,
    outcome !== 'waiting' && attempt > 1 && `attempt ${attempt}`,
    outcome === 'running' && startedAt && markup`<small>on ${instance}, started ${distanceOf(startedAt)}</small>`,
    cancelRequested === true && markup`<small class="waiting">Cancellation requested</small>`,
    retryAt && markup`<small>attempt ${attempt + 1} ${distanceOf(retryAt)}</small>`,
    error !== null && markup`<samp>${error}</samp>`,
  ]}`;
}

function failuresOf({ stack, earlierErrors }: JobRow): Markup | false {
  if ((stack ?? earlierErrors) === undefined) return false;
  return markup`<tr class="failures"><td colspan="6">${[
    stack !== undefined && markup`<small>Stack of the last failure</small><samp>${stack}</samp>`,
    earlierErrors !== undefined &&
      markup`<small>Earlier attempts, oldest first</small>${earlierErrors.map((error) => markup`<samp>${error}</samp>`)}`,
  ]}</td></tr>`;
}

function dueOf({ dueAt, lastDueAt, count, key }: JobRow): Markup {
  return markup`${[
    timeOf(dueAt),
    lastDueAt && markup`<small>${count ?? 'all'} times through ${timeOf(lastDueAt)}</small>`,
    key !== null && markup`<small>requested with key <code>${key}</code></small>`,
  ]}`;
}

function durationOf({ startedAt, endedAt, outcome }: JobRow): Markup {
  // An interrupted attempt has no meaningful duration, because its end time is when the next leader noticed the
  // interruption.
  if (startedAt === null || endedAt === null || (outcome !== 'done' && outcome !== 'failed')) return none;
  return markup`${spanOf(Math.max(0, endedAt.getTime() - startedAt.getTime()))}`;
}
