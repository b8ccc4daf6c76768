import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/guarantees.md#guarantees';

/** Mutants of the code that returns results to callers and limits the number of waiting callers. */
export const callers = mutantsIn('libs/leader/src', { source, breaks: 'Bounds' }, [
  {
    name: 'unknown-outcome-reported-as-rejected',
    description: 'A command that may still commit is reported as rejected.',
    rule: 'An appended command has an unknown outcome unless it is known to have been truncated.',
    breaks: 'True Answers',
    where: 'group/replicated-log/flights',
    edits: [
      [
        'group/replicated-log/flights.ts',
        'if (flight.place === undefined) return',
        'if (flight.place !== null) return',
      ],
    ],
  },
  {
    name: 'overwritten-command-reported-as-applied',
    description: 'A caller gets the result of another command.',
    rule: 'Another leader’s entry at the same index is not the outcome of a proposal.',
    breaks: 'True Answers',
    where: 'group/replicated-log/flights',
    edits: [
      [
        'group/replicated-log/flights.ts',
        "if (flight.place?.term !== term || applied.kind === 'internal') {",
        "if (applied.kind === 'internal') {",
      ],
    ],
  },
  {
    name: 'caller-waits-for-skipped-entry',
    description: 'A caller waits for an entry that will never be applied here.',
    rule: 'A caller whose entry was replaced by a snapshot is told that the outcome is unknown.',
    breaks: 'Liveness',
    where: 'group/replicated-log/flights',
    edits: [
      [
        'group/replicated-log/flights.ts',
        'flight.place !== undefined && flight.place.index <= index',
        'flight.place === null',
      ],
    ],
  },
  {
    name: 'callers-not-notified-after-transfer',
    description: 'After a leader resigns, its callers do not learn their outcomes.',
    rule: 'A leader that resigns waits for the outcomes of its proposals.',
    breaks: 'True Answers',
    where: 'group/runtime/group-replica › when its successor commits them',
    edits: [
      [
        'group/runtime/group-replica.ts',
        'if (successor !== undefined || this.resigning || status.leader !== undefined)',
        'if (false)',
      ],
    ],
  },
  {
    name: 'deposed-callers-wait-on',
    description: 'Callers of a deposed leader wait until their deadlines.',
    rule: 'A leader that is deposed by a partition notifies its callers immediately.',
    breaks: 'Liveness',
    where: 'group/runtime/group-replica › makes a partitioned leader step down',
    edits: [['group/runtime/group-replica.ts', "else this.flights.abandon('leadershipLost', this.leaderRef());", '']],
  },
  {
    name: 'flight-not-joined',
    description: 'Each retry of a command is appended.',
    rule: 'A key whose command is in flight is not proposed again.',
    where: 'group/runtime/group-replica › the result of the proposal in flight',
    edits: [
      [
        'group/replicated-log/group-log.ts',
        '(flights.join(key, deadline) ?? recordedOutcome(replica, key))',
        'recordedOutcome(replica, key)',
      ],
    ],
  },
  {
    name: 'proposals-without-bound',
    description: 'The number of pending proposals is unlimited.',
    rule: 'The number of callers that wait for an outcome is limited.',
    where: 'group/runtime/group-replica › names the limit that was reached',
    edits: [['group/replicated-log/group-log.ts', 'if (flights.size >= limits.proposalsMax)', 'if (false)']],
  },
  {
    name: 'backlog-without-bound',
    description: 'Unwritten entries pile up at the leader.',
    rule: 'The size of a leader’s unwritten entries is limited.',
    where: 'group/runtime/backlog › instead of accumulating',
    edits: [['group/replicated-log/group-log.ts', 'if (replica.backlogBytes >= limits.backlogBytesMax)', 'if (false)']],
  },
  {
    name: 'apply-backlog-without-bound',
    description: 'Unapplied entries pile up.',
    rule: 'The number of committed entries that wait to be applied is limited.',
    where: 'group/runtime/backlog',
    edits: [
      ['group/replicated-log/group-log.ts', 'if (replica.applier.backlog >= limits.applyBacklogMax)', 'if (false)'],
    ],
  },
  {
    name: 'follower-without-bound',
    description: 'Unwritten entries pile up at a follower.',
    rule: 'A follower accepts no more entries than its memory limit allows.',
    where: 'group/runtime/backlog › accepts no more entries than its memory limit',
    edits: [
      [
        'group/runtime/group-replica.ts',
        'if (this.backlogBytes < backlogBytesMax) return undefined;',
        'return undefined;',
      ],
    ],
  },
  {
    name: 'reads-without-bound',
    description: 'The number of pending reads is unlimited.',
    rule: 'The number of reads that wait for a quorum is limited.',
    where: 'group/runtime/backlog › too many reads are waiting',
    edits: [['group/replicated-log/read-rounds.ts', 'if (this.waiting >= this.readersMax)', 'if (false)']],
  },
  {
    name: 'waits-without-bound',
    description: 'Any number of callers wait for an index.',
    rule: 'The number of callers that wait for an index is limited.',
    where: 'group/runtime/backlog',
    edits: [['group/replicated-log/applied-waits.ts', 'if (this.waits.length >= this.waitsMax)', 'if (false)']],
  },
  {
    name: 'command-without-bound',
    description: 'A command may have any size.',
    rule: 'The size of a command is limited.',
    where: 'group/runtime/group-replica › a command above the size limit',
    edits: [['group/replicated-log/group-log.ts', 'if (data.length > limits.commandBytesMax)', 'if (false)']],
  },
  {
    name: 'deadline-ignored',
    description: 'A caller waits beyond its deadline.',
    rule: 'No caller waits beyond its deadline.',
    breaks: 'Liveness',
    where: 'group/runtime/group-replica › or the deadline passes',
    edits: [
      [
        'group/replicated-log/applied-waits.ts',
        '    if (now < this.earliestDeadline) return;\n',
        '    if (now < this.earliestDeadline || this.waits !== undefined) return;\n',
      ],
    ],
  },
  {
    name: 'read-joins-a-running-round',
    description: 'A read relies on a quorum check that began before the read.',
    rule: 'A read does not join a quorum check that began before the read.',
    breaks: 'True Answers',
    where: 'group/replicated-log/read-rounds',
    edits: [
      [
        'group/replicated-log/read-rounds.ts',
        'this.nextRound.push({ deadline, resolve, reject })',
        '([...this.started.values()].at(-1) ?? this.nextRound).push({ deadline, resolve, reject })',
      ],
    ],
  },
  {
    name: 'read-before-applied',
    description: 'A read sees a stale state.',
    rule: 'A read waits until everything that was committed before it is applied.',
    breaks: 'True Answers',
    where: 'group/runtime/group-replica › until an index is applied',
    edits: [
      [
        'group/replicated-log/group-log.ts',
        '    await this.waitFor(index, { deadline });\n    return fn();',
        '    return fn();',
      ],
    ],
  },
  {
    name: 'read-without-quorum',
    description: 'A leader serves reads without checking that it is still the leader.',
    rule: 'A linearizable read needs a quorum check.',
    breaks: 'True Answers',
    where: 'group/runtime/backlog › too many reads are waiting',
    edits: [
      [
        'group/replicated-log/group-log.ts',
        '(await replica.confirmLeadership(deadline)).index',
        'replica.running.status().commitIndex',
      ],
    ],
  },
]);
