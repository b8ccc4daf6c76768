import {
  batchLength,
  ExpectedJobs,
  type JobRequest,
  JobRuntime,
  type JobsEntry,
  neverDue,
  recordName,
  type RequestSource,
  type RunnableJob,
  type Schedule,
  scheduleLimitOf,
} from '@quorumkit/leader/internal/testing';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import type { Prng } from '../../world/prng.js';
import { GuaranteeViolation } from './guarantee-violation.js';
import { origin } from './job-plan.js';
import { RequestChecks, type TimedBatch } from './request-checks.js';
import { type CommittedLog, SimulatedMember } from './simulated-member.js';

const faultsEndMs = 9000;
const pollMs = 2000;
const policy = {
  catchUpMs: 60_000,
  lateMsMax: 60_000,
  retries: 0,
  retryDelayMs: 0,
  timeoutMs: undefined,
  historyMax: 1000,
};
const cronIds = ['cron-1', 'cron-2'];
const ids = ['once-1', 'once-2', ...cronIds];

/**
 * Simulates the log in which callers store job requests (schedule, run, pause) even while there is no leader. The
 * leader is frozen, killed and restarted from snapshots. `RequestChecks` compares the results with a model.
 */
export class RequestWorld {
  private readonly time = new VirtualClock();
  private readonly log: CommittedLog = [];
  private readonly member = new SimulatedMember('A', this.time, this.log);
  private readonly stored: TimedBatch[] = [];
  private readonly checks = new RequestChecks(this.stored);
  /** The largest error of a caller's clock. */
  private readonly skewMsMax: number;
  private trimmed = 0;
  private queries = 0;
  private wake: (() => void) | undefined;
  private term = 0;
  /** Set while the server is slow. Each call then takes `waitMs`, and queries wait for those ahead of them. */
  private slowness: { readonly waitMs: number; busyUntil: number } | undefined;

  constructor(
    private readonly random: Prng,
    private readonly print?: (line: string) => void,
  ) {
    this.skewMsMax = random.pick([0, 0, 0, 0, 2000, 600_000]);
  }

  private get now(): number {
    return origin + this.time.now;
  }

  /**
   * Runs the simulation.
   *
   * @throws GuaranteeViolation if a check fails.
   */
  run(): void {
    const { time, random } = this;
    this.lead();
    // Each batch has its own instant, so that the model can order it against the due times.
    for (let atMs = 501; atMs < faultsEndMs; atMs += 4 * random.integer(1, random.pick([10, 200])))
      time.schedule(atMs, () => this.store(this.generateRequests()));
    for (this.runAwake(500); time.now < faultsEndMs; this.injectFault()) this.runAwake(random.integer(1, 1200));
    for (const id of [undefined, ...cronIds]) this.store([{ kind: 'resume', job: 'h', id }]);
    this.runAwake(pollMs + 1000);
    if (random.chance(0.2)) this.checkSteadyStream();
    for (const id of cronIds) this.store([{ kind: 'unschedule', job: 'h', id }]);
    this.runAwake(pollMs + 4000);
    this.checks.atRest({ isExact: this.skewMsMax === 0, now: this.now });
    this.queries = 0;
    this.runAwake(3 * pollMs);
    checkProgress(this.queries <= 3, `an idle leader has queried the request log ${this.queries} times in three polls`);
    if (this.skewMsMax === 0) this.checkSlowServer();
  }

  private get trace(): ((line: string) => void) | undefined {
    return this.print && ((line) => this.print?.(`stored requests, at ${this.time.now} ms: ${line}`));
  }

  private runAwake(forMs: number): void {
    this.checks.awake.push({ from: this.now, until: this.now + forMs });
    this.time.runUntil(this.time.now + forMs);
  }

  private injectFault(): void {
    const { time, random, member } = this;
    const until = time.now + random.pick([0, 100, 1500, 3500]);
    if (random.chance(0.5)) {
      this.trace?.(`the leader freezes until ${until} ms`);
      member.frozenUntil = until;
      return time.runUntil(until);
    }
    if (random.chance(0.5)) member.takeSnapshot();
    this.trace?.(`the leader is killed, and the next one leads at ${until} ms`);
    member.restart();
    this.term++;
    this.wake = undefined;
    time.runUntil(until);
    this.lead();
  }

  /** Checks that a schedule runs although its data changes faster than the leader can read and commit. */
  private checkSteadyStream(): void {
    const target = { job: 'h', id: 'cron-1' };
    const from = this.now + 1000;
    for (let count = 0; count < 400; count++) {
      this.store([{ kind: 'schedule', ...target, schedule: everySeconds(1), data: String(count) }]);
      this.runAwake(10);
    }
    const hasRun = this.checks.calls.some(({ name, at }) => name === recordName(target) && at > from);
    checkProgress(hasRun, 'a schedule has not run during a steady stream of requests');
  }

  /** Checks that a run starts within five waits on a slow server, however often the leader is woken meanwhile. */
  private checkSlowServer(): void {
    const waitMs = this.random.pick([400, 1000, 2000]);
    const target = { job: 'h', id: 'once-1' };
    const dueAt = this.now + this.random.integer(4 * waitMs, 6 * waitMs);
    this.trace?.(`each call to the server takes ${waitMs} ms from now on`);
    this.slowness = { waitMs, busyUntil: 0 };
    this.store([{ kind: 'schedule', ...target, schedule: { kind: 'once', at: dueAt }, data: '0' }]);
    for (; this.now < dueAt + 5 * waitMs; this.runAwake(waitMs / 4)) this.member.defer(() => this.wake?.());
    const hasRun = this.checks.calls.some(({ name, at }) => name === recordName(target) && at >= dueAt);
    checkProgress(hasRun, `a run has not started within five waits of ${waitMs} ms`);
  }

  private generateRequests(): readonly JobRequest[] {
    const { random, now } = this;
    const slot = this.stored.length + 1;
    const id = random.pick(ids);
    const current = this.expectedJobs().currentRunOf({ job: 'h', id }, now);
    if (current !== undefined && random.chance(0.3)) return [{ kind: 'cancel', job: 'h', id, ...current }];
    const wanted = ids.slice(ids.indexOf(id)).slice(0, random.integer(1, 3));
    const requests = wanted.map((each): JobRequest => {
      const target = { job: 'h', id: each };
      const isCron = cronIds.includes(each);
      const at = now + random.pick([0, 0, 401, 1202]);
      const schedule = isCron ? everySeconds(random.integer(1, 2)) : ({ kind: 'once', at } as const);
      const scheduling = { kind: 'schedule', ...target, schedule, data: String(slot) } as const;
      const paused = isCron && random.chance(0.5) ? target : { job: 'h' };
      return random.pick<JobRequest>([
        ...[scheduling, scheduling, scheduling, scheduling],
        { kind: 'unschedule', ...target },
        { kind: 'run', ...target, key: `key-${slot}` },
        { kind: 'pause', ...paused, hold: random.chance(0.3) || undefined },
        { kind: 'resume', ...paused },
        { kind: 'resume', ...paused },
      ]);
    });
    return requests.slice(0, batchLength(requests));
  }

  private expectedJobs(): ExpectedJobs {
    const expected = new ExpectedJobs(this.checks.ledger);
    for (const { requests, storedAt } of this.stored.slice(this.checks.applied))
      for (const request of requests) expected.add({ ...request, storedAt }, this.now);
    return expected;
  }

  private store(requests: readonly JobRequest[]): void {
    const { random, stored, skewMsMax, now: at } = this;
    const slot = stored.length + 1;
    // A cancel was aimed by the exact clock, and a caller uses one clock for both.
    const storedAt = requests[0]?.kind === 'cancel' ? at : at + random.integer(-skewMsMax, skewMsMax);
    const dated = requests.map((request) => (request.kind === 'run' ? { ...request, dueAt: storedAt } : request));
    stored.push({ log: 'log', slot, id: `log-${slot}`, at, storedAt, requests: dated });
    this.trace?.(`slot ${slot} has ${JSON.stringify(dated)}`);
    // The notification that wakes the leader for a newly stored request may be lost.
    if (random.chance(0.8)) this.member.defer(() => this.wake?.());
  }

  private lead(): void {
    const { member, random } = this;
    const term = ++this.term;
    this.commit(term);
    member.apply();
    const job: RunnableJob = {
      schedule: neverDue,
      policy,
      handler: { concurrency: 8, alwaysRunsOnce: true },
      isStopped: false,
      servedMs: 0,
      call: (attempt, settled) => {
        this.trace?.(`called: ${attempt.name} for ${attempt.row.key ?? attempt.row.dueAt - origin}`);
        this.checks.called(attempt, this.now);
        member.defer(() => settled({ outcome: 'done' }));
        return () => undefined;
      },
    };
    const nothing = (): void => undefined;
    const runtime: JobRuntime = new JobRuntime({
      instance: 'A',
      owner: { bootId: `boot-${term}`, url: 'A' },
      clock: member,
      ledger: member.ledger,
      jobs: new Map([['h', job]]),
      unrecorded: new Set<string>(),
      limit: scheduleLimitOf(100),
      requests: this.source(),
      holdsLease: () => true,
      recorded: nothing,
      rejected: nothing,
      lost: nothing,
      outcomeIgnored: nothing,
      warn: nothing,
      send: nothing,
      probeOwner: (_, __, callback) => member.defer(() => callback('dead')),
      append: (entry, settled) => {
        // The leader may be killed after its entry is committed, but before it has learned of that.
        this.later(() => {
          this.commit(term, entry);
          member.setTimer(this.time.now + (this.slowness?.waitMs ?? random.integer(0, 60)), () => {
            member.apply();
            runtime.own.ledgerChanged();
            settled();
          });
        });
      },
    });
    runtime.lead(term);
  }

  private source(): RequestSource {
    const { random, stored, member } = this;
    // The server answers at some moment between the query and the arrival of its response.
    const respond = <T>(callback: (result: T | undefined) => void, query: () => T): void => {
      this.queries++;
      this.later(() => {
        const result = this.time.now < faultsEndMs && random.chance(0.1) ? undefined : query();
        const { slowness } = this;
        if (slowness === undefined) return this.later(() => callback(result));
        slowness.busyUntil = Math.max(slowness.busyUntil, this.time.now) + slowness.waitMs;
        member.setTimer(slowness.busyUntil, () => callback(result));
      });
    };
    const poll = (): void => {
      this.wake?.();
      member.setTimer(this.time.now + pollMs, poll);
    };
    member.defer(poll);
    return {
      watch: (wake) => (this.wake = wake),
      last: (callback) => respond(callback, () => ({ log: 'log', slot: stored.length })),
      read: (from, callback) => {
        const end = random.chance(0.5) ? stored.at(-1) : undefined;
        respond<readonly TimedBatch[]>(
          (batches) => callback(batches, end && batches?.includes(end)),
          () => stored.slice(Math.max(from - 1, this.trimmed)).slice(0, random.pick([2, 64])),
        );
      },
      applied: (_, through) => void (random.chance(0.2) && (this.trimmed = through - 1)),
    };
  }

  private later(run: () => void): void {
    this.member.setTimer(this.time.now + (this.slowness === undefined ? this.random.integer(1, 30) : 0), run);
  }

  private commit(term: number, entry?: JobsEntry): void {
    this.log.push(entry === undefined ? { term } : { term, entry });
    if (entry?.requests !== undefined) this.trace?.(`applied through slot ${entry.requests.slot}`);
    for (const { name, rows, state } of entry?.changes ?? [])
      for (const { key, dueAt, reason, outcome } of [...rows, ...(state?.open ?? [])])
        this.trace?.(`committed: ${name} for ${key ?? dueAt - origin} is ${reason ?? outcome}`);
    this.checks.committed(term, entry, this.now);
  }
}

function everySeconds(seconds: number): Schedule {
  return { kind: 'cron', expression: `*/${seconds} * * * * *`, zone: 0 };
}

function checkProgress(holds: boolean, otherwise: string): void {
  if (!holds) throw new GuaranteeViolation('Progress', otherwise);
}
