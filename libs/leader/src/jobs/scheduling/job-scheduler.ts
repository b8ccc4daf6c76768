import { type Timer, checkIntervalOn } from '../../primitives/clock.js';
import { type DecidingLeader, type DeclaredJob, decideJob, firstHandlerState } from '../core/decide-job.js';
import { detailBytesOf } from '../core/failure-details.js';
import { type JobCoverage, type JobState, type StoredRow, bytesOf, runningRowOf } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { recordName, targetOf } from '../core/record-name.js';
import { usedShareOf } from '../core/schedule-limit.js';
import type { OtherOwners } from '../ownership/other-owners.js';
import type { OwnAttempts } from '../ownership/own-attempts.js';
import type { InboxQueue, Take } from '../requests/inbox-queue.js';
import { type CallState, JobAgenda } from './job-agenda.js';
import type { SchedulerPorts } from './scheduler-ports.js';
import { SchedulerWarnings } from './scheduler-warnings.js';
import { InitialPause, withLimitedCatchUp } from './initial-pause.js';
import { MethodCalls } from './method-calls.js';
import { type ReadMark, RequestBarrier } from './request-barrier.js';
import {
  type Decided,
  type PendingEntry,
  type PendingRequest,
  type Round,
  type StoredRequests,
  responsesTo,
} from './round.js';

/** These three limits bound the size of one log entry, and how long building it blocks the event loop. */
const changesMax = 100;
const decisionsMax = 1000;
const entryBytesMax = 128 * 1024;
/** The maximum number of queued requests, such as pause or resume, for one job. They are processed as one batch. */
const requestsMax = 256;
/**
 * How often jobs are re-examined without an event. Timers are monotonic but the wall clock may jump, and the
 * `SchedulerRegistry` changes jobs without notice.
 */
const reviewEveryMs = 1000;
const tryAgainMs = 50;

/**
 * Schedules jobs for one term of one leader. It decides with `decideJob`, appends the decisions, waits until the entry
 * is applied, and then acts on them.
 *
 * Only one entry is in flight at a time, so each decision is based on all earlier ones. A start therefore cannot
 * overtake a pause, and no idempotency key is used twice.
 *
 * If requests are stored on a server, a `RequestBarrier` keeps due times and calls from overtaking them.
 */
export class JobScheduler {
  /**
   * True until the job requests that were stored before this leader's term are applied. No run becomes due or starts
   * meanwhile, because such a request may reschedule or cancel it.
   */
  private hasBacklog = false;
  private barrier: RequestBarrier | undefined;
  private inbox: Pick<InboxQueue, 'expedite' | 'isUsable' | 'isReading'> | undefined;
  private stored: StoredRequests | undefined;
  private readonly calls: MethodCalls;
  private readonly agenda: JobAgenda;
  private readonly warnings: SchedulerWarnings;
  private readonly pendingRequests = new Map<string, PendingRequest[]>();
  /** See `JobInputs.inheritedLateFrom`. */
  private readonly inheritedLateFrom = new Map<string, number>();
  private readonly flushCallbacks: (() => void)[] = [];
  private pending: PendingEntry | undefined;
  private coverage: JobCoverage | undefined;
  private readonly initialPause: InitialPause;
  /** The jobs whose `initialPause` (see the `pauseJobs` option) must be set or cleared before other scheduling. */
  private awaitingInitialPause: readonly string[] = [];
  private sequence = 0;
  private slotTurns = 0;
  private reviewAt = 0;
  private lastNow = -Infinity;
  private timer: Timer | undefined;
  private isWoken = false;
  private isOver = false;

  constructor(
    readonly term: number,
    private readonly ports: SchedulerPorts,
    private readonly own: OwnAttempts,
    private readonly others: OtherOwners,
  ) {
    this.calls = new MethodCalls(ports, own);
    this.agenda = new JobAgenda(ports.limit);
    this.warnings = new SchedulerWarnings(ports);
    this.initialPause = ports.initialPause ?? new InitialPause();
    const now = ports.clock.epochMs();
    const byAge = [...ports.ledger.jobs].sort(
      ([, one], [, other]) => (one.state.retiredAt ?? 0) - (other.state.retiredAt ?? 0),
    );
    for (const [name, { state }] of byAge) {
      this.agenda.decided(name, state, { needsSlot: false }, this.callOf(name, { now, knownThrough: now }));
      const { job } = targetOf(name);
      const lateFrom = Math.min(now, state.lateFrom ?? 0);
      if (lateFrom > (this.inheritedLateFrom.get(job) ?? 0)) this.inheritedLateFrom.set(job, lateFrom);
    }
    this.reviewAll();
  }

  /** Re-examines all jobs. Call it when this leader begins to serve, and when a job was declared. */
  reviewAll(): void {
    const { clock, jobs, ledger } = this.ports;
    // The entry in flight may create schedules, which the ledger does not have yet.
    const pending = this.pending?.decided.map(({ name }) => name) ?? [];
    this.agenda.add([...jobs.keys(), ...this.inDueOrder(''), ...pending], clock.epochMs());
    this.awaitingInitialPause = this.initialPause.pendingOf([...jobs.keys(), ...ledger.jobs.keys()], ledger, jobs);
    this.wake();
  }

  /** Re-examines one job. Call it when there is new information about the job's attempt, such as its end. */
  review(name: string): void {
    this.agenda.addUrgent(name, this.ports.clock.epochMs());
    this.wake();
  }

  request(request: JobRequest, respond: PendingRequest['respond']): void {
    const { jobs, ledger } = this.ports;
    const name = recordName(request);
    const waiting = this.pendingRequests.get(name) ?? [];
    const isKnown = jobs.has(request.job) || ledger.jobs.has(request.job) || request.caller?.declaresHandler;
    if (!isKnown) return respond({ kind: 'refused', why: 'unknown' });
    if (waiting.length >= requestsMax) return respond({ kind: 'refused', why: 'tooManyWaiting' });
    this.pendingRequests.set(name, [...waiting, { request, respond }]);
    this.review(name);
  }

  /**
   * Makes the scheduler wait for stored requests. It calls `read` when it needs a read of their log, and the reader
   * reports each read with `beginRead` and `caughtUp`. A record for which the `inbox` has rows waits for those too.
   */
  awaitStored(read: () => void, inbox?: JobScheduler['inbox']): void {
    this.inbox = inbox;
    this.hasBacklog = true;
    this.barrier = new RequestBarrier(read);
  }

  beginRead(): ReadMark {
    const mark = { at: this.ports.clock.epochMs(), sequence: this.sequence - Number(this.pending !== undefined) };
    this.barrier?.began(mark);
    return mark;
  }

  /** Call it when every request that was stored before `mark` has been applied. */
  caughtUp(mark: ReadMark): void {
    this.barrier?.passed(mark);
    if (!this.hasBacklog) return this.wake();
    this.hasBacklog = false;
    this.reviewAll();
  }

  /** Processes these job requests together in the next log entry. Wait for `applied` before passing more. */
  decideTogether(stored: StoredRequests): void {
    this.stored = stored;
    this.wake();
  }

  publish(coverage: JobCoverage): void {
    this.coverage = coverage;
    this.wake();
  }

  /** Calls `done` when all pending job events are recorded in the log, or when the term is over. */
  flush(done: () => void): void {
    this.flushCallbacks.push(done);
    this.wake();
  }

  /**
   * Ends the scheduler's term. The next leader handles whatever is not in the log. No job's method may be called
   * afterwards.
   */
  end(): void {
    this.isOver = true;
    this.warnings.flush();
    this.timer?.cancel();
    this.calls.end();
    for (const { name, started, pendingRequests } of this.pending?.decided ?? []) {
      if (started !== undefined) this.own.skip(name, started);
      for (const { respond } of pendingRequests) respond({ kind: 'indeterminate' });
    }
    for (const { respond } of [...this.pendingRequests.values()].flat()) respond({ kind: 'refused', why: 'notLeader' });
    for (const done of this.flushCallbacks.splice(0)) done();
  }

  private wake(): void {
    if (this.isWoken) return;
    this.isWoken = true;
    this.ports.clock.defer(() => {
      this.isWoken = false;
      this.step();
    });
  }

  private step(): void {
    if (this.isOver || this.pending !== undefined) return;
    this.timer?.cancel();
    if (this.barrier !== undefined) this.calls.release(this.barrier, (name) => this.inbox?.expedite(name) === true);
    // A method may have ended the term.
    if (this.isOver) return;
    const { agenda } = this;
    const coverage = this.unpublishedCoverage();
    const { clock, jobs, ledger, instance, owner } = this.ports;
    this.awaitingInitialPause = this.initialPause.pendingOf(this.awaitingInitialPause, ledger, jobs);
    const stored = this.isPausing ? undefined : this.stored;
    const now = clock.epochMs();
    const knownThrough = this.knownThrough(now, stored?.completes);
    this.fillAgenda(now, knownThrough);
    const id = { term: this.term, sequence: this.sequence + 1 };
    const required = (stored?.requests ?? []).map((request): PendingRequest => ({
      request,
      respond: () => undefined,
    }));
    const decided = this.decideRound({ ledger, entry: id, instance, owner, now, knownThrough }, required, stored?.take);
    if (agenda.wakeAt <= now) this.barrier?.awaitTime(agenda.wakeAt);
    // Even a job request that changes nothing goes through the replicated log, so that a deposed leader cannot respond
    // from stale state.
    if (decided.length > 0 || coverage !== undefined || stored !== undefined) {
      const responses = responsesTo(required, decided);
      const changes = decided.flatMap(({ change }) => change ?? []);
      const entry = { ...id, changes, coverage, requests: stored?.receipt?.(responses) };
      this.sequence++;
      this.coverage = undefined;
      if (stored !== undefined) this.stored = undefined;
      this.pending = { entry, decided, stored, responses };
      return this.append(this.pending);
    }
    if (!agenda.isEmpty) return this.wake();
    this.after(Math.min(agenda.wakeAt > now ? agenda.wakeAt - now : Infinity, this.reviewAt - clock.now()), () =>
      this.step(),
    );
    for (const done of this.flushCallbacks.splice(0)) done();
  }

  private unpublishedCoverage(): JobCoverage | undefined {
    const takesInbox = this.inbox?.isUsable || undefined;
    const published = this.ports.ledger.coverageIn(this.term);
    const coverage = this.coverage ?? (published?.takesInbox === takesInbox ? undefined : published);
    return coverage && { ...coverage, takesInbox };
  }

  private knownThrough(now: number, mark = this.barrier?.lastPassed): number {
    return Math.min(now, mark?.at ?? now);
  }

  private fillAgenda(now: number, knownThrough: number): void {
    const { clock, jobs, ledger } = this.ports;
    if (now < this.lastNow - reviewEveryMs) this.agenda.add(ledger.jobs.keys(), now);
    this.lastNow = now;
    this.agenda.addDue(knownThrough);
    if (clock.now() < this.reviewAt) return;
    this.reviewAt = clock.now() + checkIntervalOn(clock, reviewEveryMs);
    this.agenda.add(jobs.keys(), now);
    this.warnings.review();
    this.warnings.reviewLimit(usedShareOf(ledger, this.ports.limit), this.ports.limit);
    for (const [job, { handler }] of jobs)
      if (handler) this.warnings.reviewSlots(job, handler, this.agenda.slotsOf(job));
  }

  /** @param required - Job requests whose effects must be in the log entry that this call builds. */
  private decideRound(leader: DecidingLeader, required: readonly PendingRequest[], take?: Take): readonly Decided[] {
    const { agenda } = this;
    for (const pendingRequest of required) {
      const name = recordName(pendingRequest.request);
      this.pendingRequests.set(name, [...(this.pendingRequests.get(name) ?? []), pendingRequest]);
    }
    const handlers = [...this.ports.jobs].flatMap(([job, { handler }]) => (handler ? { job, handler } : []));
    const held = new Set(handlers.flatMap(({ job }) => (this.pendingRequests.has(job) ? job : [])));
    const round: Round = { leader, held, take, decided: [], states: new Map(), bytes: 0 };
    if (this.isPausing) return this.decideInitialPause(round);
    // An entry that takes rows of the inbox may fail, so it has no other decisions.
    const isBelow = (factor: number): boolean =>
      take === undefined && round.decided.length < factor * changesMax && round.bytes < factor * entryBytesMax;

    for (let name = agenda.surplus; name !== undefined && isBelow(0.5); name = agenda.surplus) {
      if (this.pendingRequests.has(name)) break;
      const change = { name, state: null, rows: [] };
      this.addToRound(round, {
        name,
        change,
        started: undefined,
        responses: [],
        pendingRequests: [],
        needsSlot: false,
      });
    }
    for (const name of new Set(required.map(({ request }) => recordName(request)))) this.decide(round, name);
    for (let count = 0; count < decisionsMax && isBelow(1); count++) {
      const name = agenda.next();
      if (name === undefined) break;
      this.decide(round, name);
    }
    // Start the runs that wait for a free concurrency slot, one handler after the other. They may fill this log entry to
    // twice its usual size limits, so that slots do not stay idle when other due jobs have already filled the entry.
    const turns = handlers.map((each) => ({ ...each, slots: agenda.slotsOf(each.job) }));
    turns.sort((one, other) => one.slots.lastTurn - other.slots.lastTurn);
    for (const { job, handler, slots } of this.inbox?.isReading ? [] : turns) {
      const name = slots.next;
      const mayStart = name !== undefined && isBelow(2) && !held.has(job) && slots.mayStart(name, handler);
      if (!mayStart || round.decided.some((each) => each.name === name)) continue;
      this.decide(round, name);
      slots.lastTurn = ++this.slotTurns;
      turns.push({ job, handler, slots });
    }
    agenda.roundEnded(leader.now);
    return round.decided;
  }

  /**
   * Whether to apply the `pauseJobs` option now. The backlog of job requests stored in the database is applied first,
   * because a stored `resume` would undo the pause.
   */
  private get isPausing(): boolean {
    return this.awaitingInitialPause.length > 0 && !this.hasBacklog;
  }

  /** Applies the `pauseJobs` startup option in its own log entry, so that the pause precedes any decision to run. */
  private decideInitialPause(round: Round): readonly Decided[] {
    const { initialPause } = this;
    const { ledger } = this.ports;
    const names = this.awaitingInitialPause.slice(0, changesMax);
    const paused = names.filter((name) => initialPause.pauses(name));
    if (paused.length > 0) initialPause.announce(paused);
    for (const job of paused) {
      const pause: PendingRequest = { request: { kind: 'pause', job, hold: true }, respond: () => undefined };
      this.pendingRequests.set(job, [pause, ...(this.pendingRequests.get(job) ?? [])]);
    }
    for (const name of names) this.decide(round, name, (change) => initialPause.marked(name, change, ledger));
    return round.decided;
  }

  private decide(round: Round, name: string, amend = (change: Decided['change']) => change): void {
    const { jobs, ledger, unrecorded } = this.ports;
    const { job, id } = targetOf(name);
    const method = jobs.get(job);
    const declared = id === undefined || method?.handler !== undefined ? method : undefined;
    const limits = id === undefined ? undefined : declared?.handler;
    const pendingRequests = this.pendingRequests.get(name) ?? [];
    this.pendingRequests.delete(name);
    const needsHandler = pendingRequests.some(
      ({ request }) => request.kind === 'schedule' && (declared !== undefined || request.caller?.declaresHandler),
    );
    if (needsHandler && this.handlerIn(round, job) === undefined) this.addHandler(round, job);
    const { ended, runningAt } = this.updateOfAttempt(
      name,
      runningRowOf(ledger.jobs.get(name)?.state),
      round.leader.now,
    );
    const isWaiting = this.hasBacklog || (!round.take?.settled.has(name) && this.inbox?.expedite(name));
    const decision = decideJob(round.leader, {
      handler: id === undefined ? undefined : this.handlerIn(round, job),
      isOverrunning: this.own.isOverrunning(name),
      declared: this.isPausing ? withLimitedCatchUp(declared) : isWaiting ? notServing(declared) : declared,
      name,
      isUnrecorded: unrecorded.has(name),
      isUncalled: this.calls.isWaiting(name),
      queuedSince: this.agenda.queuedSince(name),
      inheritedLateFrom: this.inheritedLateFrom.get(job) ?? 0,
      hasRoom: this.agenda.hasRoom && ledger.activeDataBytes < this.ports.limit.dataBytes,
      ended,
      runningAt,
      isBusy: this.own.isBusy(name) || declared?.isFired === true,
      hasSlot: limits === undefined || (!round.held.has(job) && this.agenda.slotsOf(job).mayStart(name, limits)),
      requests: pendingRequests.map(({ request }) => request),
    });
    this.addToRound(round, Object.assign(decision, { change: amend(decision.change), name, pendingRequests }));
  }

  /** Returns the handler's state, including the changes collected so far for the next log entry. */
  private handlerIn({ states }: Round, job: string): JobState | undefined {
    return (states.has(job) ? states.get(job) : this.ports.ledger.jobs.get(job)?.state) ?? undefined;
  }

  /** Adds a handler's initial state to the log entry. The handler is not dequeued, as it may have requests waiting. */
  private addHandler(round: Round, name: string): void {
    const change = { name, state: firstHandlerState(round.leader), rows: [] };
    round.states.set(name, change.state);
    round.decided.push({ name, change, started: undefined, responses: [], pendingRequests: [], needsSlot: false });
  }

  private callOf(name: string, { now, knownThrough }: Pick<CallState, 'now' | 'knownThrough'>): CallState {
    return { now, knownThrough, isBusy: this.own.isBusy(name), isOverrunning: this.own.isOverrunning(name) };
  }

  private updateOfAttempt(
    name: string,
    running: StoredRow | undefined,
    now: number,
  ): ReturnType<OtherOwners['updateOf']> {
    if (running === undefined || this.calls.isWaiting(name)) return { ended: undefined, runningAt: -Infinity };
    if (running.ownership?.owner.bootId !== this.ports.owner.bootId) return this.others.updateOf(name, running, now);
    const ended = this.own.endOf(name, running.ownership.start);
    return { ended, runningAt: ended?.outcome === 'notCalled' ? -Infinity : (ended?.endedAt ?? now) };
  }

  private addToRound(round: Round, decided: Decided): void {
    const { name, change, pendingRequests } = decided;
    const state = change === undefined ? (this.ports.ledger.jobs.get(name)?.state ?? null) : change.state;
    this.agenda.decided(name, state, decided, this.callOf(name, round.leader));
    this.warnings.evaluated(name, state?.problem);
    if (change === undefined && pendingRequests.length === 0) return;
    round.decided.push(decided);
    if (change !== undefined) round.states.set(name, change.state);
    const rows = [...(change?.rows ?? []), ...(state?.open ?? [])];
    round.bytes += bytesOf(rows) + detailBytesOf(rows) + 2 * (state?.data?.length ?? 0);
  }

  private append(pending: PendingEntry): void {
    this.ports.append(pending.entry, (isGone) => this.actOnEntry(isGone), pending.stored?.take);
  }

  private actOnEntry(isGone = false): void {
    const { pending } = this;
    if (this.isOver || pending === undefined) return;
    const { entry, decided, stored } = pending;
    // Resend the entry unchanged. The first copy may still be committed, and `JobLedger` then ignores the duplicate.
    if (!this.ports.ledger.hasApplied(entry))
      return isGone ? this.discard(pending) : this.after(tryAgainMs, () => this.append(pending));
    // Wait for a valid lease. Without one, every run would be skipped and restarted as fast as the log can commit.
    if (!this.ports.holdsLease()) return this.after(tryAgainMs, () => this.actOnEntry());
    this.pending = undefined;
    for (const { name, change, started, responses, pendingRequests, dropped = 0 } of decided) {
      this.warnings.dropped(name, dropped);
      for (const row of change?.rows ?? []) this.ports.recorded(name, row);
      if (change?.state === null || change?.state.isHandler) this.reviewSchedulesOf(name);
      if (started !== undefined && this.barrier === undefined) this.calls.call(name, started);
      else if (started !== undefined) this.calls.callAfterRequests(name, started);
      responses.forEach((response, offset) => pendingRequests[offset]?.respond(response));
    }
    stored?.applied(pending.responses);
    this.step();
  }

  private discard({ entry, decided, stored }: PendingEntry): void {
    const { clock, ledger } = this.ports;
    const now = clock.epochMs();
    this.pending = undefined;
    this.coverage ??= entry.coverage;
    for (const { name } of decided) {
      const state = ledger.jobs.get(name)?.state ?? null;
      this.agenda.decided(name, state, { needsSlot: false }, this.callOf(name, { now, knownThrough: now }));
      this.agenda.addUrgent(name, now);
    }
    stored?.gone?.();
    this.step();
  }

  private reviewSchedulesOf(job: string): void {
    if (targetOf(job).id !== undefined) return;
    this.agenda.add(this.inDueOrder(recordName({ job, id: '' })), this.ports.clock.epochMs());
  }

  /**
   * Returns the names of the jobs and schedules that start with `prefix`, sorted by due time, so that waiting runs keep
   * their order under a new leader and after a pause.
   */
  private inDueOrder(prefix: string): string[] {
    const records = [...this.ports.ledger.jobs].filter(([name]) => name.startsWith(prefix));
    return records
      .map(([name, { state }]) => ({ name, dueAt: state.open[0]?.dueAt ?? state.nextDueAt ?? Number.MAX_VALUE }))
      .sort((one, other) => one.dueAt - other.dueAt)
      .map(({ name }) => name);
  }

  private after(delayMs: number, run: () => void): void {
    const { clock } = this.ports;
    this.timer = clock.setTimer(clock.now() + delayMs, run);
  }
}

function notServing(job: DeclaredJob | undefined): DeclaredJob | undefined {
  if (job === undefined) return undefined;
  const { schedule, policy, handler, isStopped } = job;
  return { schedule, policy, handler, isStopped, servedMs: undefined };
}
