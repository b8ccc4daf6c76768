import { inspect } from 'node:util';
import { InvalidJobRequestError } from '../primitives/errors/leader-errors.js';
import { jobConditions } from './job-conditions.js';
import { type JobLists, compare, isFound, isIn } from './job-lists.js';
import type { JobStatus, ListOptions } from './job-views.js';

/**
 * Implements `LeaderJobs.list` over the given groups.
 *
 * @throws InvalidJobRequestError
 */
export function listJobs(groups: readonly JobLists[], options: ListOptions): readonly JobStatus[] {
  const problem = problemOf(options);
  if (problem !== undefined) throw new InvalidJobRequestError(problem);
  const { name, search = '', only, schedules = true, limit, offset = 0 } = options;
  const filter = { name, search, only };
  const jobsOf = (lists: JobLists): JobStatus[] =>
    lists.summaries({ name }).filter((job) => isFound(job, search) && (only === undefined || isIn(job, only)));

  if (limit === undefined && options.offset === undefined)
    return groups.flatMap((lists) =>
      // A `@LeaderJob` handler and its schedules have the same name. The sort is stable, so the handler stays first.
      jobsOf(lists)
        .concat(schedules ? lists.schedules(filter).page : [])
        .sort((one, other) => compare(one.name, other.name)),
    );

  const jobs = groups.flatMap(jobsOf);
  const size = limit ?? Infinity;
  let page = jobs.slice(offset, offset + size);
  let passed = jobs.length;
  for (const lists of schedules ? groups : []) {
    if (page.length === size) break;
    const found = lists.schedules({ ...filter, offset: Math.max(0, offset - passed), limit: size - page.length });
    page = page.concat(found.page);
    passed += found.count;
  }
  return page;
}

function problemOf({ search = '', only, schedules = true, limit = 1, offset = 0 }: ListOptions): string | undefined {
  if (!(Number.isInteger(limit) && limit >= 1)) return `The limit must be a positive integer, got ${inspect(limit)}`;
  if (!(Number.isInteger(offset) && offset >= 0))
    return `The offset must be a non-negative integer, got ${inspect(offset)}`;
  if (typeof search !== 'string') return `search must be a string, got ${inspect(search)}`;
  if (typeof schedules !== 'boolean') return `schedules must be true or false, got ${inspect(schedules)}`;
  if (only !== undefined && !jobConditions.includes(only))
    return `only must be one of ${jobConditions.join(', ')}, got ${inspect(only)}`;
  return undefined;
}
