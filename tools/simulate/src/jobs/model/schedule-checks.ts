import {
  type JobChange,
  type JobLedger,
  type JobRequest,
  type JobResponse,
  recordName,
  runningRowOf,
  type StoredRow,
  targetOf,
} from '@quorumkit/leader/internal/testing';
import { isDeepStrictEqual } from 'node:util';
import { GuaranteeViolation, assertionsOn } from './guarantee-violation.js';
import type { Call } from './job-checks.js';
import { isOneOffId, payloadOf } from './schedule-plan.js';

/** Checks that each dynamic schedule matches the last request that changed it, and that each run keeps its payload. */
export class ScheduleChecks {
  /** The payload that each job run had in its first attempt. */
  private readonly firstData = new Map<string, string | undefined>();
  private readonly stored = new Set<string>();
  private readonly removed = new Set<string>();

  constructor(private readonly ledger: JobLedger) {}

  responded(request: JobRequest, response: JobResponse): void {
    if (request.kind !== 'schedule') return;
    if (response.kind === 'refused' && response.why === 'unknown')
      throw new GuaranteeViolation(
        'Last Request',
        `${request.id} was rejected although the caller declares its handler`,
      );
    if (response.kind === 'recorded') this.stored.add(recordName(request));
  }

  /** Exempts the schedule from the final check that it is stored, because one log entry may create and remove it. */
  removalRequested(name: string): void {
    this.removed.add(name);
  }

  /** Checks a committed change to a job schedule. Call it before the change is applied to `ledger`. */
  committed({ name, state, rows }: JobChange, { hasHistory }: { readonly hasHistory: boolean }): void {
    const { state: before, history = [] } = this.ledger.jobs.get(name) ?? {};
    const running = runningRowOf(state);
    const isNew = !isDeepStrictEqual(running?.ownership?.start, runningRowOf(before)?.ownership?.start);
    if (running?.attempt === 1 && running.key === undefined && isNew)
      this.firstData.set(runOf(name, running), state?.data);
    const { at, isOwn } = payloadOf(state?.data) ?? {};
    if (state === null || before === undefined || at === undefined || state.data === before.data) return;
    const isAt = ({ dueAt, key }: StoredRow): boolean => dueAt === at && key === undefined;
    if (at !== payloadOf(before.data)?.at && !isOwn)
      for (const row of before.open.filter(({ key, retryAt }) => key === undefined && retryAt !== undefined)) {
        const isKept = state.open.some(({ key, dueAt }) => key === undefined && dueAt === row.dueAt);
        assertionsOn(name, row)(!isKept || isAt(row), 'Last Request', 'kept its retries although it was moved');
      }
    const earlier = [...history, ...before.open].filter(isAt);
    const started = earlier.find(({ attempt, outcome }) => attempt > 0 && outcome !== 'running');
    if (started !== undefined && this.firstData.has(runOf(name, started))) {
      const isSame = state.data === this.firstData.get(runOf(name, started));
      assertionsOn(name, started)(isSame, 'Last Request', 'had started, and was accepted again with other data');
    }
    const isDue = state.nextDueAt === at || [...rows, ...state.open].some(isAt);
    if (hasHistory && earlier[0] !== undefined && earlier.every(({ outcome }) => outcome === 'missed'))
      assertionsOn(name, earlier[0])(isDue, 'Last Request', 'was missed, and scheduling it again did nothing');
  }

  called({ name, run, data }: Call): void {
    const must = assertionsOn(name, run);
    // A manually triggered run may start with an older payload, if its schedule changed while the run was waiting.
    if (run.key !== undefined && run.attempt === 1) this.firstData.set(runOf(name, run), data);
    if (run.key === undefined && isOneOffId(targetOf(name).id))
      must(payloadOf(data)?.at === run.dueAt, 'Own Data', `got the data of another time: ${data}`);
    const isKnown = run.key === undefined || this.firstData.has(runOf(name, run));
    must(!isKnown || data === this.firstData.get(runOf(name, run)), 'Own Data', `got other data: ${data}`);
  }

  atRest(): void {
    for (const name of this.stored)
      if (!this.ledger.jobs.has(name) && !this.removed.has(name))
        throw new GuaranteeViolation('Last Request', `${name} was acknowledged and is not stored`);
  }
}

function runOf(name: string, { dueAt, key }: StoredRow): string {
  return `${name} ${dueAt} ${key}`;
}
