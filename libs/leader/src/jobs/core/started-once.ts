import { parseJson } from '../../primitives/parse-json.js';
import type { JobDraft } from './job-draft.js';
import type { RecordedJob } from './job-ledger.js';
import type { JobState, StoredRow } from './job-record.js';
import type { JobRequest } from './job-request.js';

/** How many digests a schedule remembers. Every change of the schedule repeats them. */
const digestsMax = 8;

/**
 * Returns why a request to schedule a one-off run must be rejected: that run has started with other data, and a due
 * time never runs twice. Returns undefined if the data is equal, or is no longer known.
 */
export function startedRunProblem(job: RecordedJob | undefined, request: JobRequest): string | undefined {
  if (job === undefined || request.kind !== 'schedule' || request.schedule.kind !== 'once') return undefined;
  const { at } = request.schedule;
  const digest = startedDigestOf(job, at);
  if (digest === undefined || digest === digestOf(request.data)) return undefined;
  return `The run of ${JSON.stringify(request.job)} with the id ${JSON.stringify(request.id)} at ${new Date(at).toISOString()} has already started with other data, and does not run again. To run it with the new data, change id or at`;
}

/** Whether `startedRunProblem` could reject the request if this copy of the record were up to date. */
export function mayHaveStarted(job: RecordedJob | undefined, request: JobRequest, now: number): boolean {
  if (job === undefined || request.kind !== 'schedule' || request.schedule.kind !== 'once') return false;
  const { at } = request.schedule;
  return at <= now && onceAtOf(job.state) === at && digestOf(job.state.data) !== digestOf(request.data);
}

/** Call it before a schedule is moved or removed, which discards the data of its one-off run. */
export function rememberStartedData(draft: JobDraft): void {
  const { onceDigests = [] } = draft.state;
  const at = onceAtOf(draft.state);
  if (at === undefined || onceDigests.some(([each]) => each === at)) return;
  const digest = startedDigestOf(draft.current, at);
  if (digest !== undefined) draft.set({ onceDigests: [...onceDigests, [at, digest] as const].slice(-digestsMax) });
}

function startedDigestOf({ state, history }: RecordedJob, at: number): number | undefined {
  if (state.problem !== undefined) return undefined;
  const isStarted = ({ dueAt, key, attempt }: StoredRow): boolean => dueAt === at && key === undefined && attempt > 0;
  if (!(state.ranOnceAt?.includes(at) || state.open.some(isStarted) || history.some(isStarted))) return undefined;
  const remembered = state.onceDigests?.find(([each]) => each === at)?.[1];
  return remembered ?? (onceAtOf(state) === at ? digestOf(state.data) : undefined);
}

function onceAtOf({ schedule }: JobState): number | undefined {
  return schedule?.kind === 'once' ? schedule.at : undefined;
}

/**
 * Returns a 53-bit hash of JSON text that does not depend on the order of keys. It is stored, so it must not change.
 * Missing data equals null, which is what `LeaderJobs.list` returns for it.
 */
function digestOf(json = 'null'): number {
  let [high, low] = [1, 2];
  // The data can be nested 2,000 levels deep, so this loop does not recurse.
  const values: unknown[] = [parseJson(json)];
  for (const value of values) {
    const keys = typeof value === 'object' && value !== null ? Object.keys(value).sort() : undefined;
    for (const key of keys ?? []) values.push((value as Record<string, unknown>)[key]);
    for (const character of JSON.stringify([Array.isArray(value), keys ?? value])) {
      const code = character.codePointAt(0) as number;
      [high, low] = [mix(high ^ code, 0x9e3779b1), mix(low ^ code, 0x85ebca6b)];
    }
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

function mix(hash: number, factor: number): number {
  const product = Math.imul(hash, factor);
  return product ^ (product >>> 15);
}
