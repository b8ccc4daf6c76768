import type { Clock, Timer } from '../../primitives/clock.js';
import type { JobInputs } from '../core/decide-job.js';
import type { JobLedger } from '../core/job-ledger.js';
import { type AttemptOwner, type StoredRow, runningRowOf } from '../core/job-record.js';
import { type AttemptId, type AttemptReport, type ReportedEnd, isClosed, keyOf } from './attempt-report.js';

const silenceMsMax = 30_000;
const probeEveryMs = 500;
/**
 * The leader adds up how long a process that runs a job has not reported. Each periodic check adds at most this many
 * ms, so that a stall of the leader itself does not make that process time out.
 */
const countedMsMax = 2000;

/**
 * What the leader knows about another process that was running a job:
 * - `dead`: the process has ended, and all its job reports have been received.
 * - `maybeAlive`: there is no proof that it has ended, and all its job reports have been received.
 * - `unknown`: job reports cannot be received at present.
 */
export type OwnerState = 'dead' | 'maybeAlive' | 'unknown';

interface OtherOwnersPorts {
  readonly clock: Clock;
  readonly ledger: JobLedger;
  readonly bootId: string;
  probeOwner(owner: AttemptOwner, instance: string, callback: (state: OwnerState) => void): void;
  /** Called when there is new information about the named job's running attempt. */
  changed(name: string): void;
  /** Called when the named job's running attempt is about to be recorded as interrupted. */
  lost(name: string, instance: string, why: string): void;
}

interface Watched {
  readonly owner: AttemptOwner;
  readonly instance: string;
  attempts: AttemptId[];
  /**
   * How long the process that runs the job attempts has sent no report. It accumulates over this leader's terms, so
   * that frequent elections cannot forever postpone declaring that process lost.
   */
  silentMs: number;
  contactAt: number;
  verdict: string | undefined;
  timer: Timer | undefined;
}

/** What a leader knows about the job attempts that are still running in the processes of earlier leaders. */
export class OtherOwners {
  /** By owner and attempt. After the server has lost writes, two processes may have attempts with the same id. */
  private readonly ends = new Map<string, ReportedEnd>();
  private watched = new Map<string, Watched>();
  private term: number | undefined;

  constructor(private readonly ports: OtherOwnersPorts) {}

  /**
   * Starts monitoring the former leaders that still run job attempts. Only a leader starts attempts, so all such
   * processes are known when this leader's term begins.
   */
  lead(term: number): void {
    const before = this.watched;
    this.term = term;
    this.watched = new Map();
    for (const [name, { state }] of this.ports.ledger.jobs) {
      const { ownership, instance = '' } = runningRowOf(state) ?? {};
      if (ownership === undefined || ownership.owner.bootId === this.ports.bootId) continue;
      const { owner, start } = ownership;
      const known = before.get(owner.bootId);
      // Carry over how long the job's process has been silent, unless it has since started an attempt and so was alive.
      const isSame = known?.attempts.some((each) => each.start.term >= start.term) === true;
      const blank = { owner, instance, attempts: [], contactAt: -Infinity, verdict: undefined, timer: undefined };
      const watched = this.watched.getOrInsert(owner.bootId, { ...blank, silentMs: Infinity });
      watched.silentMs = Math.min(watched.silentMs, isSame ? known.silentMs : 0);
      watched.attempts.push({ name, start });
    }
    for (const watched of this.watched.values()) this.probeOwner(watched, term, this.ports.clock.now());
  }

  stopLeading(): void {
    this.term = undefined;
    for (const { timer } of this.watched.values()) timer?.cancel();
  }

  received({ bootId, term, ends }: AttemptReport): void {
    const { ledger, clock } = this.ports;
    for (const [key, end] of this.ends) if (isClosed(end, ledger)) this.ends.delete(key);
    for (const end of ends) if (!isClosed(end, ledger)) this.ends.set(`${bootId} ${keyOf(end)}`, end);
    const watched = this.watched.get(bootId);
    if (watched === undefined) return;
    watched.silentMs = 0;
    if (term === this.term) watched.contactAt = clock.epochMs();
    for (const { name } of watched.attempts) this.ports.changed(name);
  }

  updateOf(name: string, { ownership }: StoredRow, now: number): Pick<JobInputs, 'ended' | 'runningAt'> {
    const interrupted = (error?: string): Pick<JobInputs, 'ended' | 'runningAt'> => ({
      ended: { outcome: 'interrupted', endedAt: now, error },
      runningAt: -Infinity,
    });
    // A running row that release 0.1.2 has stored names no process that could report its outcome.
    if (ownership === undefined) return interrupted();
    const ended = this.ends.get(`${ownership.owner.bootId} ${keyOf({ name, start: ownership.start })}`);
    if (ended !== undefined) return { ended, runningAt: ended.outcome === 'notCalled' ? -Infinity : ended.endedAt };
    const { verdict, contactAt = -Infinity } = this.watched.get(ownership.owner.bootId) ?? {};
    return verdict === undefined ? { ended: undefined, runningAt: contactAt } : interrupted(verdict);
  }

  private probeOwner(watched: Watched, term: number, since: number): void {
    const { clock, ledger } = this.ports;
    watched.attempts = watched.attempts.filter((attempt) => !isClosed(attempt, ledger));
    if (watched.attempts.length === 0) return;
    this.ports.probeOwner(watched.owner, watched.instance, (state) => {
      if (term !== this.term) return;
      const now = clock.now();
      if (state === 'maybeAlive') watched.silentMs += Math.min(now - since, countedMsMax);
      if (state === 'dead') watched.verdict = 'The process ended during the attempt.';
      else if (watched.silentMs >= silenceMsMax) watched.verdict = `The process was silent for ${silenceMsMax} ms.`;
      if (watched.verdict !== undefined) this.giveUp(watched, watched.verdict);
      else watched.timer = clock.setTimer(now + probeEveryMs, () => this.probeOwner(watched, term, now));
    });
  }

  private giveUp({ owner, attempts, instance }: Watched, why: string): void {
    for (const attempt of attempts) {
      const hasOutcome = this.ends.has(`${owner.bootId} ${keyOf(attempt)}`) || isClosed(attempt, this.ports.ledger);
      if (!hasOutcome) this.ports.lost(attempt.name, instance, why);
      this.ports.changed(attempt.name);
    }
  }
}
