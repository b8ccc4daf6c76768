import { BehaviorSubject, type Observable } from 'rxjs';
import { BackpressureError, NoLeaderError } from '../primitives/errors/leader-errors.js';
import type { GroupMember } from '../primitives/member.js';
import { type Clock, SystemClock, type Timer, sleep, within } from '../primitives/clock.js';
import { AddressSearch } from './address-search.js';
import { AttemptTimeoutError, isSame, runAttempt } from './attempt.js';
import { type FailureKind, classifyFailure } from '../wire/calls/classify-failure.js';
import type { Attempt, CallOptions, Leader, LeaderDirectoryOptions } from './directory-options.js';
import { LeaderSearch, type Random } from './leader-search.js';
import { LeaderWaiters } from './leader-waiters.js';
import { HttpMemberCalls, type MemberCalls } from '../wire/calls/member-calls.js';
import { StatusProbes } from './status-probes.js';
import type { MemberReply, MemberReport } from '../wire/calls/member-status.js';
import { type DirectorySettings, parseDirectoryOptions } from './parse-directory-options.js';
import type { Search } from './search.js';
import { TermFloor } from './term-floor.js';

/** The dependencies of a `LeaderDirectory` that a test can replace. */
export interface DirectoryPorts {
  readonly clock: Clock;
  readonly calls: MemberCalls;
  readonly random: Random;
}

const defaultDeadlineMs = 5000;
const samePausesMax = 8;
/**
 * Timers have a resolution of 1 ms, so a timeout inside the call may fire up to this many ms before the attempt's
 * deadline.
 */
const timerSlackMs = 2;

/**
 * Finds and calls the leader of a group from a process outside that group.
 *
 * The directory tracks the leader and detects its failure. It then acts as a *nominator*: it chooses which member
 * should start an election, and when. The members' votes still decide the election. The directory also follows
 * membership changes, because each status response lists the current members.
 *
 * The directory gives these guarantees:
 *
 * - It adopts only a leader that a majority of the voters follows. With `addresses`, it adopts only a leader that
 *   itself reports a valid lease.
 * - It never returns to an older term or to an older member list, unless the group was restored from a backup. It
 *   recognizes that by a leader of an older term that keeps its majority or its lease for 2 s.
 * - Concurrent callers share one probe.
 * - Nominations are rate-limited.
 *
 * If you restore the group or replace it with a new one at the same addresses, the directory finds the new leader
 * within a few seconds, without a restart.
 *
 * The directory cannot guarantee that a member is still the leader when your request arrives. Use
 * {@link LeaderDirectory.call}, which retries after a leader change.
 *
 * @example
 * ```ts
 * const directory = new LeaderDirectory({ group: 'main', members, auth: sharedSecret(secret) });
 * directory.start();
 * const leader = await directory.ensureLeader();
 * console.log(`${leader.id} is the leader in term ${leader.term}, at ${leader.url}`);
 * await directory.close();
 * ```
 */
export class LeaderDirectory {
  private readonly settings: DirectorySettings;
  private readonly clock: Clock;
  private readonly calls: MemberCalls;
  private readonly probes: StatusProbes;
  private readonly search: Search;
  private readonly waiters: LeaderWaiters;
  private readonly known = new BehaviorSubject<Leader | undefined>(undefined);
  /** Set while the known leader is suspected to have failed. Responses to requests sent before that do not clear it. */
  private suspicion: { readonly leader: Leader } | undefined;
  private readonly floor: TermFloor;
  private adoptions = 0;
  private searching = false;
  private surveying: Promise<readonly MemberReport[]> | undefined;
  private checking: Promise<void> | undefined;
  private callsInProgress = 0;
  private heartbeat: Timer | undefined;
  private closed = false;

  /**
   * Creates a directory. Call `start` to begin tracking the leader.
   *
   * @param options - The group, its members or addresses, and the timing.
   * @param ports - Replacements for the clock, the network calls and the random source, for tests.
   * @throws `InvalidOptionsError` if the options are invalid. The error lists all problems.
   */
  constructor(options: LeaderDirectoryOptions, ports: Partial<DirectoryPorts> = {}) {
    this.settings = parseDirectoryOptions(options);
    this.clock = ports.clock ?? new SystemClock();
    this.calls = ports.calls ?? new HttpMemberCalls(this.settings.group, this.settings.auth, () => this.probes.groupId);
    const { settings, calls, clock } = this;
    this.probes = new StatusProbes(settings, calls, clock);
    this.search =
      settings.addresses.length > 0
        ? new AddressSearch(settings, this.probes, calls, clock)
        : new LeaderSearch(settings, this.probes, calls, clock, ports.random ?? Math.random);
    this.floor = new TermFloor(clock);
    this.waiters = new LeaderWaiters(this.settings.group, this.clock);
  }

  /**
   * Starts the search for the leader and the periodic heartbeat. `LeaderDirectoryModule` calls this method when the
   * application starts.
   */
  start(): void {
    this.beginSearch();
    this.armHeartbeat();
  }

  /** Stops the timers and closes the connections. Callers that are waiting for a leader receive a `NoLeaderError`. */
  async close(): Promise<void> {
    this.closed = true;
    this.heartbeat?.cancel();
    this.search.cancel();
    this.waiters.settle();
    this.known.complete();
    await this.calls.close();
  }

  /** Returns the last known leader, or `undefined` if none is known. The result may be outdated. */
  current(): Leader | undefined {
    return this.known.value;
  }

  /** Returns an observable that emits the value of `current()` on subscription, and then each change. */
  leader$(): Observable<Leader | undefined> {
    return this.known.asObservable();
  }

  /**
   * Returns the members as the group last reported them, or the configured members before the first report. The result
   * may be outdated.
   */
  members(): readonly GroupMember[] {
    return this.probes.known.members;
  }

  /**
   * Requests the status of all members concurrently, and returns the replies in the order of `members()`. Use it for
   * status pages and reports.
   *
   * This method takes at most `probeTimeoutMs`, or up to four times as long for a member that is known to be slow. It
   * never rejects. If a member does not respond, its reply reports that. Concurrent calls share the same requests.
   *
   * The replies are not a consistent snapshot of the group, and they are not checked against a majority. Use
   * `current()` to decide which member to call.
   */
  survey(): Promise<readonly MemberReport[]> {
    this.surveying ??= Promise.all(
      // The search for the leader must not reuse these status requests. One that was sent before the leader was
      // suspected to have failed could wrongly confirm that leader.
      this.members().map(async (member) => ({ member, reply: await this.probes.probeSeparately(member) })),
    ).finally(() => (this.surveying = undefined));
    return this.surveying;
  }

  /**
   * Returns the leader. If no leader is known, or the known one is suspected to have failed, this method waits for the
   * result of a search.
   *
   * @param options - `deadline` is in ms on the time scale of `performance.now()`, and defaults to 5 s from now.
   * `signal` aborts the wait.
   * @throws `NoLeaderError` if no leader is found by the deadline, or if the directory is closed.
   * @throws `BackpressureError` if `callsMax` callers are already waiting.
   */
  async ensureLeader(options: { readonly deadline?: number; readonly signal?: AbortSignal } = {}): Promise<Leader> {
    const leader = this.known.value;
    if (leader !== undefined && this.suspicion === undefined) return leader;
    if (this.closed) throw new NoLeaderError(this.settings.group, 0);
    if (this.waiters.size >= this.settings.callsMax) throw new BackpressureError('callsMax', this.settings.callsMax);
    this.beginSearch();
    return this.waiters.until(options.deadline ?? this.clock.now() + defaultDeadlineMs, options.signal);
  }

  /**
   * Reports that a call to `leader` failed. The directory probes the members immediately, and nominates a successor if
   * a majority has also lost contact with the leader. The report is ignored if `leader` is not the currently known
   * leader.
   */
  reportFailure(leader: Leader, error: unknown): void {
    if (this.closed || !isSame(this.known.value, leader)) return;
    if (this.suspicion === undefined) this.showLossLater(leader);
    this.suspicion = { leader };
    this.settings.trace({ kind: 'doubted', leader, why: error instanceof Error ? error.message : String(error) });
    this.beginSearch();
  }

  /**
   * Sends one heartbeat to check that the known leader is still the leader. If it is not, or if it is unreachable, the
   * directory starts a search and nominates a successor if necessary. This method does not wait for that search.
   *
   * Use it with `heartbeatIntervalMs: 0` to run the check on your own schedule.
   */
  checkLeader(): Promise<void> {
    // Concurrent callers share one check, so an unresponsive leader is reported only once, however many calls are
    // waiting for it.
    this.checking ??= this.check().finally(() => (this.checking = undefined));
    return this.checking;
  }

  private async check(): Promise<void> {
    const leader = this.known.value;
    if (leader === undefined || this.suspicion !== undefined) return this.beginSearch();
    const member = this.members().find(({ id }) => id === leader.id);
    if (member === undefined) return this.reportFailure(leader, new Error('it is no longer a member'));
    const { lateMs } = this.probes.of(member);
    const late = (): MemberReply => ({ kind: 'silent', why: `no response within ${lateMs} ms` });
    const reply = await within(this.clock, this.clock.now() + lateMs, this.probes.query(member), late);
    if (reply.kind !== 'status') this.reportFailure(leader, new Error(`the heartbeat failed: ${reply.why}`));
    else if (reply.status.role !== 'leader' || reply.status.term !== leader.term)
      this.reportFailure(leader, new Error(`it is ${reply.status.role} in term ${reply.status.term}`));
  }

  /**
   * Calls `fn` with the leader, and retries after a leader change until `fn` succeeds or the deadline passes. The
   * default deadline is 5 s from now.
   *
   * By default, this method retries only failures that certainly had no effect, because the member was not the leader
   * (`notLeader`) or could not be reached (`unreachable`). With `retryIndeterminate`, it also retries failures whose
   * outcome is unknown, so `fn` must then be idempotent.
   *
   * If a response takes longer than `attemptTimeoutMs`, the directory checks whether the called member is still the
   * leader. The attempt continues while it is, and ends when another leader becomes known.
   *
   * @returns The result of `fn`.
   * @throws `NoLeaderError` if no leader was found in time and no attempt can have had an effect.
   * @throws The last indeterminate error, if an attempt may have had an effect.
   * @throws `BackpressureError` if `callsMax` calls are already in progress.
   * @throws Any error from `fn` that is classified as `final`.
   */
  async call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options: CallOptions = {}): Promise<T> {
    if (this.callsInProgress >= this.settings.callsMax) throw new BackpressureError('callsMax', this.settings.callsMax);
    this.callsInProgress++;
    try {
      return await this.attempts(fn, options);
    } finally {
      this.callsInProgress--;
    }
  }

  private async attempts<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options: CallOptions): Promise<T> {
    const startedAt = this.clock.now();
    const deadline = options.deadline ?? startedAt + defaultDeadlineMs;
    const { signal, classify = classifyFailure, attemptTimeoutMs = this.settings.attemptTimeoutMs } = options;
    let indeterminate: { readonly error: unknown } | undefined;
    let last:
      | { readonly leader: Leader; readonly error: unknown; readonly kind: FailureKind; readonly inARow: number }
      | undefined;
    for (let number = 1; ; number++) {
      const leader = await this.nextLeader(last, { deadline, ...(signal && { signal }) }).catch((error: unknown) => {
        // If an earlier attempt may have had an effect, throw its error. A `NoLeaderError` would imply that the call
        // had no effect.
        if (indeterminate !== undefined) throw indeterminate.error;
        if (!(error instanceof NoLeaderError)) throw error;
        throw new NoLeaderError(this.settings.group, this.clock.now() - startedAt, {
          cause: this.probes.slowness() ?? last?.error,
        });
      });
      try {
        return await runAttempt(fn, leader, {
          clock: this.clock,
          deadline,
          repeatAt: options.retryIndeterminate === true ? this.repeatAt(deadline, attemptTimeoutMs) : deadline,
          onRepeat: (error) => {
            indeterminate = { error };
            number++;
          },
          lateAfterMs: attemptTimeoutMs,
          onLate: () => void this.checkLeader(),
          leader$: this.known,
          signal,
          number,
          indeterminateBefore: indeterminate !== undefined,
        });
      } catch (error) {
        if (signal?.aborted === true) throw error;
        const kind = error instanceof AttemptTimeoutError ? 'indeterminate' : classify(error);
        if (kind === 'final') throw error;
        // Do not report a failure if the attempt only timed out. The directory checked the leader during the wait, and
        // the request may never have been sent.
        if (!(error instanceof AttemptTimeoutError) && deadline - this.clock.now() > timerSlackMs)
          this.reportFailure(leader, error);
        if (kind === 'indeterminate' && options.retryIndeterminate !== true) throw error;
        if (kind === 'indeterminate') indeterminate = { error };
        last = { leader, error, kind, inARow: last !== undefined && isSame(last.leader, leader) ? last.inARow + 1 : 1 };
      }
    }
  }

  /**
   * Returns when to resend a request that may have been lost in transit although the leader is healthy: after half of
   * the remaining time, but not before `attemptTimeoutMs`.
   */
  private repeatAt(deadline: number, attemptTimeoutMs: number): number {
    if (attemptTimeoutMs === 0) return deadline;
    const now = this.clock.now();
    return Math.min(deadline, now + Math.max(attemptTimeoutMs, (deadline - now) / 2));
  }

  /**
   * Returns the leader for the next attempt. Only the first retry on the same leader is immediate. Later retries back
   * off, so that a leader that keeps rejecting calls is not flooded.
   */
  private async nextLeader(
    last: { readonly leader: Leader; readonly inARow: number } | undefined,
    options: { readonly deadline: number; readonly signal?: AbortSignal },
  ): Promise<Leader> {
    const leader = await this.ensureLeader(options);
    if (last === undefined || last.inARow === 1 || !isSame(leader, last.leader)) return leader;
    await sleep(this.clock, this.settings.pollIntervalMs * Math.min(last.inARow - 1, samePausesMax), options.deadline);
    if (this.clock.now() >= options.deadline) throw new NoLeaderError(this.settings.group, 0);
    return this.ensureLeader(options);
  }

  private beginSearch(): void {
    if (this.searching || this.closed) return;
    this.searching = true;
    void this.search
      .find(
        this.floor,
        () => this.acceptance(),
        () => this.suspicion?.leader.id,
      )
      .then((leader) => {
        this.searching = false;
        if (leader !== undefined) this.adopt(leader);
      });
  }

  /**
   * Returns a predicate that accepts or rejects a leader found by the status requests that are sent now. If a leader
   * becomes suspected while they are in flight, the responses may predate its failure, so they cannot confirm it.
   */
  private acceptance(): (leader: Leader) => boolean {
    const suspicion = this.suspicion;
    return (leader) => this.suspicion === suspicion || !isSame(this.suspicion?.leader, leader);
  }

  private adopt(leader: Leader): void {
    if (this.closed) return;
    this.adoptions++;
    this.floor.moveTo(leader.term);
    this.suspicion = undefined;
    if (!isSame(this.known.value, leader)) this.known.next(leader);
    this.waiters.settle(leader);
  }

  /**
   * Makes `leader$()` emit undefined only if no leader is found before a status is late. Subscribers are therefore not
   * notified if a leader that seemed to have failed turns out to be healthy.
   */
  private showLossLater(leader: Leader, waitedMs = 0): void {
    const before = this.adoptions;
    const { lateMs } = this.probes.of(leader);
    // A late response may have lengthened the wait in the meantime.
    if (lateMs <= waitedMs) return this.known.next(undefined);
    this.clock.setTimer(this.clock.now() + lateMs - waitedMs, () => {
      if (this.adoptions === before && !this.closed) this.showLossLater(leader, lateMs);
    });
  }

  private armHeartbeat(): void {
    const { heartbeatIntervalMs } = this.settings;
    if (heartbeatIntervalMs === 0 || this.closed) return;
    this.heartbeat = this.clock.setTimer(this.clock.now() + heartbeatIntervalMs, () => {
      void this.checkLeader().then(() => this.armHeartbeat());
    });
  }
}
