import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/leadership.md#hooks';

/** Mutants of the code for the leader's lease and for leadership transfers. */
export const leadership = mutantsIn('libs/leader/src', { source, breaks: 'One Leader' }, [
  {
    name: 'paused-leader-assumes-leadership',
    description: 'A leader that was paused believes that it still leads.',
    rule: '`isLeader()` is false on the first call after a pause longer than the lease.',
    where: 'group/runtime/group-replica › returns false from isLeader on the first call',
    edits: [
      ['group/election/group-election.ts', 'return clock.now() + sleptMs < leaseUntil;', 'return sleptMs < Infinity;'],
    ],
  },
  {
    name: 'lease-by-wall-clock',
    description: 'A clock that is set back extends the lease.',
    rule: 'The lease is measured with a monotonic clock.',
    where: 'group/runtime/wrong-clocks › no jump extends the lease',
    edits: [
      [
        'group/election/group-election.ts',
        'return clock.now() + sleptMs < leaseUntil;',
        'return clock.epochMs() - Date.UTC(2030, 0, 1) + 0 * sleptMs < leaseUntil;',
      ],
    ],
  },
  {
    name: 'sleep-not-counted',
    description: 'A lease is still valid after the machine wakes from sleep.',
    rule: 'The time that the machine sleeps counts against the lease.',
    where: 'group/runtime/wrong-clocks › no jump extends the lease',
    edits: [
      [
        'group/election/group-election.ts',
        'return clock.now() + sleptMs < leaseUntil;',
        'return clock.now() + 0 * sleptMs < leaseUntil;',
      ],
    ],
  },
  {
    name: 'fence-without-quorum',
    description: 'A leader verifies its leadership without contacting other members.',
    rule: '`verifyLeader()` checks with a quorum.',
    where: 'group/runtime/group-replica › rejects verifyLeader() on a partitioned leader',
    edits: [
      [
        'group/election/group-election.ts',
        'const { term } = await replica.confirmLeadership(deadline);',
        'const { term } = await Promise.resolve(replica.running.status());\n    void deadline;',
      ],
    ],
  },
  {
    name: 'serving-before-applied',
    description: 'A leader serves from a stale state.',
    rule: 'A leader starts serving only after it has applied every committed entry.',
    where: 'group/election/candidacy',
    edits: [['group/election/candidacy.ts', '&& this.appliedIndex() >= this.leads.readyAt', '']],
  },
  {
    name: 'serving-before-the-first-commit',
    description: 'A leader serves before it knows what is committed.',
    rule: 'A leader starts serving only after the first entry of its term is committed.',
    where: 'group/election/candidacy',
    edits: [['group/election/candidacy.ts', "if (role === 'leader' && committedInTerm)", "if (role === 'leader')"]],
  },
  {
    name: 'leadership-passes-while-serving',
    description: 'A new leader starts while its predecessor is still working.',
    rule: '`@OnDeposed` finishes before leadership is transferred.',
    where: 'group/runtime/group-replica › before leadership is handed over',
    edits: [
      ['group/runtime/hand-over.ts', '  await replica.leadership.release();', '  void replica.leadership.release();'],
    ],
  },
  {
    name: 'never-readmitted',
    description: 'After a failed leadership transfer, no member serves.',
    rule: 'A leader whose transfer failed starts serving again.',
    breaks: 'Liveness',
    where: 'group/runtime/disk-faults.integration › whose successor cannot take over',
    edits: [['group/runtime/hand-over.ts', '    replica.leadership.readmit();', '    void replica;']],
  },
  {
    name: 'failed-election-leads-on',
    description: 'A leader whose hook has failed remains the leader.',
    rule: 'A leader that cannot start serving resigns.',
    breaks: 'Liveness',
    where: 'group/runtime/group-replica › resigns when @OnElected throws',
    edits: [
      ['group/runtime/group-replica.ts', "if (hook === 'elected') this.stepDown('it could not begin to serve');", ''],
    ],
  },
  {
    name: 'hanging-hook-is-awaited',
    description: 'A hook that hangs blocks leadership forever.',
    rule: 'A hook that hangs is abandoned.',
    breaks: 'Liveness',
    where: 'group/election/leadership',
    edits: [
      [
        'group/election/leadership.ts',
        'expired: () => resolve({ error: this.timeoutOf(hook) }),',
        'expired: () => void this.timeoutOf(hook),',
      ],
    ],
  },
  {
    name: 'deposed-without-elected',
    description: 'The application is deposed without having been elected.',
    rule: '`@OnDeposed` runs only after `@OnElected`.',
    where: 'group/election/leadership',
    edits: [
      [
        'group/election/leadership.ts',
        'if (this.term !== undefined) await this.leave();',
        'if (this.term !== undefined || this.target !== undefined) await this.leave();\n      if (this.target === undefined) continue;',
      ],
    ],
  },
  {
    name: 'two-terms-at-once',
    description: 'The application is elected twice in a row.',
    rule: 'The application is deposed before it is elected again.',
    where: 'group/election/leadership',
    edits: [
      [
        'group/election/leadership.ts',
        'if (this.term !== undefined) await this.leave();\n      else if',
        'if (this.term !== undefined && this.target === undefined) await this.leave();\n      else if',
      ],
    ],
  },
  {
    name: 'interval-outlives-leadership',
    description: 'A deposed leader’s intervals keep running.',
    rule: 'Intervals stop when leadership ends.',
    where: 'jobs/nest/leader-intervals',
    edits: [
      [
        'jobs/nest/leader-intervals.ts',
        '    for (const timer of this.timers) timer.cancel();\n    this.timers.clear();\n',
        '',
      ],
    ],
  },
  {
    name: 'serving-before-bootstrap',
    description: 'Hooks run in an application that is still starting.',
    rule: 'No hook runs before the application listens.',
    where: 'nest/hosting/leadership-and-bootstrap.integration',
    edits: [['nest/hosting/leader-groups.ts', 'whenListening(this.adapterHost, open);', 'open();']],
  },
  {
    name: 'liveness-wants-a-leader',
    description: 'An election makes healthy members look dead.',
    rule: 'The liveness check never fails because there is no leader.',
    breaks: 'Liveness',
    where: 'nest/monitoring/leader-health.integration',
    edits: [
      [
        'nest/monitoring/leader-health.ts',
        'const alive = !(group.replica?.hasFailed ?? false);',
        'const alive = !(group.replica?.hasFailed ?? false) && leader !== undefined;',
      ],
    ],
  },
  {
    name: 'failed-replica-called-alive',
    description: 'A stopped replica reports that it is alive.',
    rule: 'A replica that has stopped permanently fails the liveness check.',
    breaks: 'Liveness',
    where: 'nest/monitoring/leader-health.integration',
    edits: [
      [
        'nest/monitoring/leader-health.ts',
        'const alive = !(group.replica?.hasFailed ?? false);',
        'const alive = true;',
      ],
    ],
  },
  {
    name: 'unfit-leader-leads-on',
    description: 'A leader that cannot work remains the leader.',
    rule: 'A leader whose application is not fit to lead transfers leadership.',
    breaks: 'Liveness',
    where: 'group/runtime/fitness',
    edits: [['group/runtime/leadership-transfer.ts', 'isFit: this.unfitReason === undefined', 'isFit: true']],
  },
  {
    name: 'unfit-successor-is-chosen',
    description: 'Leadership is transferred to a member that cannot work.',
    rule: 'Leadership is not transferred to a member whose application is not fit to lead.',
    breaks: 'Liveness',
    where: 'group/runtime/fitness',
    edits: [
      [
        'group/runtime/leadership-transfer.ts',
        'return successors.find((_, position) => fit[position]);',
        'return successors[0];',
      ],
    ],
  },
  {
    name: 'core-hands-over-by-itself',
    description: 'The Raft core transfers leadership while the application is still working as the leader.',
    rule: 'Application code stops leading before a member with a higher priority takes over.',
    where: 'group/runtime/leadership-transfer',
    edits: [['group/runtime/raft-member.ts', 'driverHandsOver: true', 'driverHandsOver: false']],
  },
  {
    name: 'refusals-not-counted',
    description: 'A member that declines leadership is offered it again at a constant rate.',
    rule: 'A member that declined leadership is offered it again with increasing delays.',
    breaks: 'Liveness',
    where: 'group/runtime/leadership-transfer',
    edits: [['group/runtime/leadership-transfer.ts', ': reason, reason)', ': reason)']],
  },
  {
    name: 'late-timeout-believed',
    description: 'A member acts on a timeout with unread messages waiting.',
    rule: 'After a pause, a member processes the messages that have arrived before it acts on a timeout.',
    breaks: 'Liveness',
    where: 'group/runtime/replica-driver',
    edits: [['group/runtime/replica-driver.ts', 'else if (now - due > lateTickMs &&', 'else if (false &&']],
  },
  {
    name: 'campaigns-in-shutdown',
    description: 'A member starts an election while it shuts down.',
    rule: 'A member that is shutting down starts no election.',
    breaks: 'Liveness',
    where: 'group/runtime/replica-driver',
    edits: [['group/runtime/replica-driver.ts', 'return this.quiet || (this.appendsHeld', 'return (this.appendsHeld']],
  },
]);
