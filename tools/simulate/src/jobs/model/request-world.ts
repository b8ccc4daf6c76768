import {
  batchLength,
  JobLedger,
  type JobRequest,
  type JobResponse,
  JobRuntime,
  type JobsEntry,
  neverDue,
  type RequestSource,
  type RunnableJob,
  type StartedAttempt,
  type StoredBatch,
  targetOf,
} from '@quorumkit/leader/internal/testing';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import type { Prng } from '../../world/prng.js';
import { GuaranteeViolation } from './guarantee-violation.js';
import { origin } from './job-plan.js';
import { type CommittedLog, SimulatedMember } from './simulated-member.js';

const faultsEndMs = 6000;
const policy = { catchUpMs: 0, lateMsMax: 1000, retries: 0, retryDelayMs: 0, timeoutMs: undefined, historyMax: 5 };

/**
 * Simulates the log in which callers store job requests (schedule, run, pause) even while there is no leader. The
 * leader is killed and restarted from snapshots. The results are compared with a model that applies requests in order.
 */
export class RequestWorld {
  private readonly time = new VirtualClock();
  private readonly log: CommittedLog = [];
  private readonly member = new SimulatedMember('A', this.time, this.log);
  /** The job records of an ideal member that applies every log entry immediately. */
  private readonly ledger = new JobLedger();
  private readonly stored: StoredBatch[] = [];
  private trimmed = 0;
  private wake: (() => void) | undefined;
  private term = 0;
  /** The number of request batches that were stored before the current leader's term. */
  private backlog = 0;
  private readonly model = { slot: 0, isPaused: false, data: new Map<string | undefined, string | undefined>() };

  constructor(private readonly random: Prng) {}

  /**
   * Runs the simulation.
   *
   * @throws GuaranteeViolation if a check fails.
   */
  run(): void {
    const { time, random, member, stored, model } = this;
    this.lead();
    for (let count = 0; count < 25; count++) time.schedule(random.integer(500, faultsEndMs), () => this.store());
    for (time.runUntil(500); time.now < faultsEndMs; this.lead()) {
      time.runUntil(time.now + random.integer(1, 900));
      if (random.chance(0.5)) member.takeSnapshot();
      member.restart();
      this.term++;
      this.wake = undefined;
      time.runUntil(time.now + random.pick([0, 100, 1500]));
    }
    time.runUntil(time.now + 8000);
    check(model.slot === stored.length, `only ${model.slot} of ${stored.length} slots were applied`);
    for (const [name, { state }] of this.ledger.jobs)
      check(state.data === model.data.get(targetOf(name).id), `${name} does not have the data of its last request`);
  }

  private store(): void {
    const { random, stored } = this;
    const slot = stored.length + 1;
    const wanted = Array.from({ length: random.integer(1, 3) }, (_, offset): JobRequest => {
      const target = { job: 'h', id: `user-${random.integer(1, 3)}` };
      const schedule = { kind: 'once', at: origin + this.time.now + offset + random.pick([0, 0, 600]) } as const;
      const scheduling = { kind: 'schedule', ...target, schedule, data: String(slot + offset / 10) } as const;
      return random.pick<JobRequest>([
        ...[scheduling, scheduling, scheduling],
        { kind: 'unschedule', ...target },
        { kind: 'run', ...target, key: `key-${slot}-${offset}` },
        { kind: random.pick(['pause', 'resume', 'resume'] as const), job: 'h' },
      ]);
    });
    stored.push({ log: 'log', slot, id: `log-${slot}`, storedAt: 0, requests: wanted.slice(0, batchLength(wanted)) });
    // The notification that wakes the leader for a newly stored request may be lost.
    if (random.chance(0.8)) this.wake?.();
  }

  private lead(): void {
    const { member, random } = this;
    const term = ++this.term;
    this.backlog = this.stored.length;
    this.commit(term);
    member.apply();
    const job: RunnableJob = {
      schedule: neverDue,
      policy,
      handler: { concurrency: 8, alwaysRunsOnce: true },
      isStopped: false,
      servedMs: 0,
      call: (attempt, settled) => {
        this.called(attempt);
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
      schedulesMax: 100,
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
          member.setTimer(this.time.now + random.integer(0, 60), () => {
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
    const respond = <T>(callback: (result: T | undefined) => void, result: () => T): void =>
      this.later(() => callback(random.chance(0.1) ? undefined : result()));
    const poll = (): void => {
      this.wake?.();
      member.setTimer(this.time.now + 2000, poll);
    };
    member.defer(poll);
    return {
      watch: (wake) => (this.wake = wake),
      last: (callback) => respond(callback, () => ({ log: 'log', slot: stored.length })),
      read: (from, callback) => respond(callback, () => stored.slice(Math.max(from - 1, this.trimmed)).slice(0, 4)),
      applied: (_, through) => void (random.chance(0.2) && (this.trimmed = through - 1)),
    };
  }

  private later(run: () => void): void {
    this.member.setTimer(this.time.now + this.random.integer(1, 60), run);
  }

  private commit(term: number, entry?: JobsEntry): void {
    this.log.push(entry === undefined ? { term } : { term, entry });
    this.ledger.apply(term, entry);
    for (const { id, answers: responses } of entry?.requests?.results ?? []) {
      const batch = this.stored[this.model.slot++];
      check(id === batch?.id, `${id} was applied instead of ${batch?.id}`);
      for (const [offset, request] of (batch?.requests ?? []).entries()) this.decided(request, responses[offset]);
    }
  }

  private decided(request: JobRequest, response: JobResponse | undefined): void {
    const { model } = this;
    const { kind, id } = request;
    const isAccepted = kind !== 'run' || (model.data.has(id) && !model.isPaused);
    check(
      (response?.kind === 'recorded') === isAccepted,
      `${kind} of ${id} has the result ${JSON.stringify(response)}`,
    );
    if (request.kind === 'schedule') model.data.set(id, request.data);
    if (kind === 'unschedule') model.data.delete(id);
    if (kind === 'pause' || kind === 'resume') model.isPaused = kind === 'pause';
  }

  private called({ name }: StartedAttempt): void {
    check(this.model.slot >= this.backlog, `${name} started before the requests of earlier terms were applied`);
  }
}

function check(holds: boolean, otherwise: string): void {
  if (!holds) throw new GuaranteeViolation('Stored Requests', otherwise);
}
