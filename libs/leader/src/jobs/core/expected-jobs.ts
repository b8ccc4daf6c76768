import { lastDueTime } from '../calendar/schedule.js';
import { blankState, unknownCatchUpMs } from './decide-job.js';
import { JobDraft } from './job-draft.js';
import type { JobLedger, RecordedJob } from './job-ledger.js';
import { type StoredRow, runningRowOf } from './job-record.js';
import { type JobResponse, type TimedRequest, decideRequest } from './job-request.js';
import { settlePauses } from './pauses.js';
import { type JobTarget, recordName } from './record-name.js';

/** How many history rows a forecast keeps for a job. It needs only the newest, to recognize a missed one-off run. */
const rowsMax = 16;
/** Stands in for a job that no leader has recorded yet. */
const blankJob = blankState(0, 0);

/**
 * A caller's forecast of the job records after the stored requests that no leader has applied yet. It follows the
 * leader's rules, but assumes that the leader has every job and room for every schedule. It is valid until the ledger
 * changes.
 */
export class ExpectedJobs {
  private readonly changed = new Map<string, RecordedJob>();
  private readonly keys = new Map<string, number>();
  /** When each schedule was last stored, by the clock of the caller who stored it. */
  private readonly scheduledAt = new Map<string, number>();

  constructor(private readonly ledger: JobLedger) {}

  /** Adds the next stored request, and returns the response that a leader is expected to give. */
  add(request: TimedRequest, now: number): JobResponse {
    const { ledger, keys } = this;
    const name = recordName(request);
    const draft = this.draftOf(request, now);
    const response = decideRequest(draft, request, {
      ledger: {
        coverage: ledger.coverage,
        dueAtOf: (run) => keys.get(`${run.key} ${run.job}`) ?? ledger.dueAtOf(run),
      },
      isDeclared: true,
      hasHandler: true,
      hasRoom: true,
      catchUpMs: unknownCatchUpMs,
    });
    if (request.kind === 'run' && response.kind === 'recorded') keys.set(`${request.key} ${name}`, response.dueAt);
    if (request.kind === 'schedule') this.scheduledAt.set(name, request.storedAt ?? now);
    const recorded = this.recordOf(name);
    const history = [...(recorded?.history.slice(-rowsMax) ?? []), ...draft.rows];
    if (recorded !== undefined || !draft.state.isUnscheduled) this.changed.set(name, { state: draft.state, history });
    return response;
  }

  has(target: JobTarget): boolean {
    return this.recordOf(recordName(target)) !== undefined;
  }

  /** Returns the running attempt, or else the oldest waiting run, or else a run that is due but not recorded yet. */
  currentRunOf(target: JobTarget, now: number): Pick<StoredRow, 'dueAt' | 'key'> | undefined {
    const draft = this.draftOf(target, now);
    const { state } = draft;
    const row = runningRowOf(state) ?? state.open.toSorted((one, other) => one.dueAt - other.dueAt)[0];
    if (row !== undefined) return { dueAt: row.dueAt, key: row.key };
    if (dropsDueRuns(draft) || state.problem !== undefined) return undefined;
    const [first, through] = [draft.nextDueAt, draft.isOnce ? this.latestKnownTime(target, now) : now];
    return first > through ? undefined : { dueAt: lastDueTime(draft.calendar, { first, through }) };
  }

  /** A one-off run that was due for the caller who stored it is due here too, even if that caller's clock is ahead. */
  private latestKnownTime(target: JobTarget, now: number): number {
    return Math.max(now, this.scheduledAt.get(recordName(target)) ?? now);
  }

  private draftOf(target: JobTarget, now: number): JobDraft {
    const { job, id } = target;
    const blank = id === undefined ? blankJob : { ...blankJob, isUnscheduled: true as const };
    const handler = id === undefined ? undefined : (this.recordOf(job)?.state ?? blankJob);
    const draft = new JobDraft(this.recordOf(recordName(target)) ?? { state: blank, history: [] }, now, handler);
    draft.evaluate();
    settlePauses(draft, { hasRequests: true });
    return draft;
  }

  private recordOf(name: string): RecordedJob | undefined {
    return this.changed.get(name) ?? this.ledger.jobs.get(name);
  }
}

/** A pause drops the runs that become due, except that a pause with `hold` keeps a one-off run. */
function dropsDueRuns({ isPaused, isHeld, isOnce }: JobDraft): boolean {
  return isPaused && !(isHeld && isOnce);
}
