import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/internals/protocols.md#leases-on-a-slow-server';

/** Mutants of the code that keeps a group working while PostgreSQL or etcd is slow. */
export const slowness = mutantsIn('libs/leader/src', { source, breaks: 'Liveness' }, [
  {
    name: 'lease-never-grows',
    description: 'The lease stays at its default however slow the server is.',
    rule: 'A member whose writes are slow states a longer lease.',
    where: 'engines/shared-log/slow-server.integration › keeps committing',
    edits: [['engines/shared-log/adaptive-lease.ts', 'Math.min(leaseMsMax,', 'Math.min(leaseMs,']],
  },
  {
    name: 'lease-never-shrinks',
    description: 'A slow commit is remembered forever.',
    rule: 'The lease returns to its default within a minute.',
    where: 'engines/shared-log/slow-server.integration › keeps committing',
    edits: [['engines/shared-log/adaptive-lease.ts', 'now - at < memoryMs', 'true']],
  },
  {
    name: 'lease-follows-last-commit',
    description: 'One quick commit shortens the lease although the server is still busy.',
    rule: 'Repeated slow commits are remembered for 30 s.',
    where: 'engines/shared-log/slow-server.integration › keeps committing',
    edits: [['engines/shared-log/adaptive-lease.ts', ', this.repeatedMs(now));', ');']],
  },
  {
    name: 'longer-lease-when-sent',
    description: 'A leader relies on a longer lease that followers may never read.',
    rule: 'A longer lease counts only when its record is acknowledged.',
    where: 'engines/shared-log/adaptive-lease › relies on a longer',
    breaks: 'One Leader',
    edits: [['engines/shared-log/held-lease.ts', 'Math.min(this.until, now + leaseMs)', 'now + leaseMs']],
  },
  {
    name: 'shorter-lease-when-acknowledged',
    description: 'A leader keeps its long lease although followers may have read a shorter one.',
    rule: 'A shorter lease counts as soon as its record is sent.',
    where: 'engines/shared-log/adaptive-lease › relies on a shorter',
    breaks: 'One Leader',
    edits: [['engines/shared-log/held-lease.ts', 'Math.min(this.until, now + leaseMs)', 'this.until']],
  },
  {
    name: 'pause-lengthens-lease',
    description: 'A member mistakes its own pause for a slow server.',
    rule: 'A write during which the process was paused is not measured.',
    where: 'engines/shared-log/adaptive-lease › was paused',
    edits: [['engines/shared-log/adaptive-lease.ts', 'this.sentAt.clear();', ';']],
  },
  {
    name: 'sleep-in-long-lease',
    description: 'A sleep of the machine counts only near the end of a lengthened lease.',
    rule: 'A sleep at any time during the lease counts against it.',
    where: 'group/runtime/slow-server › sleeps',
    breaks: 'One Leader',
    edits: [['group/election/group-election.ts', 'replica.running.leaderLeaseMs ?? ', '']],
  },
  {
    name: 'late-attempt-abandoned',
    description: 'A call to a slow leader is abandoned whenever it is sent again.',
    rule: 'A late attempt stays in flight, and the first response wins.',
    where: 'group/observing/leader-calls › slow leader',
    edits: [['group/observing/leader-calls.ts', 'attemptsInFlightMax * attemptMs', 'attemptMs']],
  },
]);
