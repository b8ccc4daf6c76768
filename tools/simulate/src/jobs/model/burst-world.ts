import {
  JobLedger,
  JobRuntime,
  neverDue,
  type RunnableJob,
  type Schedule,
  scheduleLimitOf,
} from '@quorumkit/leader/internal/testing';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import type { Prng } from '../../world/prng.js';
import { GuaranteeViolation } from './guarantee-violation.js';
import { origin } from './job-plan.js';
import { SimulatedMember } from './simulated-member.js';

const commitMs = 400;
const lateMsMax = 1000;
const burstAtMs = 70_000;
/** A payload of this size fills a log entry with four schedules, so that a small burst takes many entries. */
const data = JSON.stringify('x'.repeat(16_384));

/**
 * Simulates a leader without faults that needs longer than `lateMsMax` to record the schedules that are due together.
 * All of them must run, and another handler's run must not wait for them.
 */
export function runBurst(random: Prng): void {
  const time = new VirtualClock();
  const ledger = new JobLedger();
  const count = random.integer(30, 50);
  const otherAtMs = burstAtMs + random.integer(0, 1000);
  const calls = { burst: [] as number[], other: [] as number[] };
  const handler = (calledAt: number[]): RunnableJob => ({
    schedule: neverDue,
    policy: { catchUpMs: lateMsMax, lateMsMax, retries: 0, retryDelayMs: 0, timeoutMs: undefined, historyMax: 1 },
    handler: { concurrency: count, alwaysRunsOnce: random.chance(0.5) },
    isStopped: false,
    get servedMs() {
      return time.now;
    },
    call: (_, settled) => {
      calledAt.push(time.now);
      time.after(random.integer(0, 50), () => settled({ outcome: 'done' }));
      return unused;
    },
  });
  const runtime = new JobRuntime({
    instance: 'A',
    owner: { bootId: 'A', url: 'A' },
    clock: new SimulatedMember('A', time, []),
    ledger,
    jobs: new Map(Object.entries(calls).map(([name, calledAt]) => [name, handler(calledAt)])),
    unrecorded: new Set(),
    limit: scheduleLimitOf(100),
    requests: undefined,
    append: (entry, settled) =>
      time.after(commitMs, () => {
        ledger.apply(entry.term, entry);
        settled();
      }),
    holdsLease: () => true,
    send: unused,
    probeOwner: unused,
    recorded: unused,
    rejected: unused,
    warn: unused,
    lost: unused,
    outcomeIgnored: unused,
  });
  const create = (job: string, id: string, schedule: Schedule): void =>
    runtime.scheduler?.request({ kind: 'schedule', job, id, schedule, data }, unused);

  runtime.lead(1);
  const expression = `0 ${new Date(origin + burstAtMs).getUTCMinutes()} * * * *`;
  for (let id = 0; id < count; id++) create('burst', String(id), { kind: 'cron', expression, zone: 0 });
  create('other', 'once', { kind: 'once', at: origin + otherAtMs });
  time.runUntil(burstAtMs + count * commitMs);

  if (calls.burst.length !== count)
    throw new GuaranteeViolation('Progress', `${calls.burst.length} of ${count} schedules that were due together ran`);
  const delayMs = (calls.other[0] ?? Infinity) - otherAtMs;
  if (delayMs > 3 * commitMs)
    throw new GuaranteeViolation('In Time', `a run waited ${delayMs} ms for the schedules of another handler`);
}

function unused(): void {
  return undefined;
}
