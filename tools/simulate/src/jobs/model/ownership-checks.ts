import { type JobChange, type JobLedger, runningRowOf, targetOf } from '@quorumkit/leader/internal/testing';
import { assertionsOn } from './guarantee-violation.js';
import type { Call } from './job-checks.js';
import { type JobPlan, origin } from './job-plan.js';

/** One run of a simulated process, from start to exit. Times are on the simulation's global clock. */
export interface Boot {
  readonly id: string;
  endedAt?: number;
  wasKilled?: boolean;
  isEndDetectable?: boolean;
  /** The total time for which the process was frozen or partitioned. */
  unreachableMs: number;
}

/** The leader must not take a running job away from a process that was unreachable for less than this time. */
const timeoutMs = 25_000;

/** Checks that a job attempt is never taken from the process that runs it while that process is alive and reachable. */
export class OwnershipChecks {
  private readonly boots = new Map<string, Boot>();
  private calls: Call[] = [];

  constructor(
    private readonly plan: JobPlan,
    private readonly ledger: JobLedger,
  ) {}

  booted(member: string): Boot {
    const boot = { id: `${member}${this.boots.size}`, unreachableMs: 0 };
    this.boots.set(boot.id, boot);
    return boot;
  }

  boot(id: string): Boot {
    return this.boots.get(id) as Boot;
  }

  called(call: Call): void {
    const must = assertionsOn(call.name, call.run);
    this.calls = this.calls.filter(({ hasSettled, boot }) => hasSettled !== true && boot.endedAt === undefined);
    // A job call that timed out in another process does not count as an overlap, because only that process knows that
    // the call is still running.
    const running = this.calls.filter(
      ({ boot, abortedBy }) => boot === call.boot || (abortedBy !== 'timeout' && boot.unreachableMs < timeoutMs),
    );
    must(!running.some(({ name }) => name === call.name), 'No Overlap', 'was called while the last call went on');
    const { job } = targetOf(call.name);
    const { concurrency = 1, overrunsMax = 0 } = this.plan.jobs.find(({ name }) => name === job)?.handler ?? {};
    const siblings = running.filter(({ name }) => targetOf(name).job === job);
    const overruns = siblings.filter(({ abortedBy }) => abortedBy === 'timeout').length;
    const length = siblings.length - Math.min(overruns, overrunsMax);
    must(length < concurrency, 'No Overlap', `was called alongside ${length} other schedules of its handler`);
    this.calls.push(call);
  }

  /** Checks a committed change to a job record. Call it before the change is applied to `ledger`. */
  committed({ name, state, rows }: JobChange): void {
    const running = runningRowOf(this.ledger.jobs.get(name)?.state);
    if (running?.ownership === undefined) return;
    const { endedAt = Infinity, wasKilled = false, unreachableMs } = this.boot(running.ownership.owner.bootId);
    const after = [...rows, ...(state?.open ?? [])].find(
      (row) => row.dueAt === running.dueAt && row.key === running.key,
    );
    const isInterrupted = after?.attempt === running.attempt && after.outcome === 'interrupted';
    const mayBe = wasKilled || unreachableMs >= timeoutMs;
    assertionsOn(name, running)(
      !isInterrupted || mayBe,
      'Ownership',
      'was interrupted although its process was not killed',
    );
    const hasTimedOut = this.calls.some((call) => call.name === name && call.abortedBy === 'timeout');
    for (const row of this.plan.clocks === 'exact' && !hasTimedOut ? rows : []) {
      const isTrue = row.reason !== 'still running' || (row.lastDueAt ?? row.dueAt) <= origin + endedAt + 1000;
      assertionsOn(name, row)(isTrue, 'Progress', 'was missed for a run whose process was already dead');
    }
  }
}
