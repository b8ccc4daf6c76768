import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/state.md#replicated-state';

/** Mutants of the code for the replicated state, the results of idempotency keys and the log's replicated clock. */
export const replicatedState = mutantsIn('libs/leader/src', { source, breaks: 'Same State' }, [
  {
    name: 'results-not-in-snapshot',
    description: 'A snapshot omits the results of idempotency keys.',
    rule: 'The results of idempotency keys are part of the state.',
    where: 'group/replicated-log/applied-state',
    edits: [['group/replicated-log/applied-state.ts', 'results: this.results.rows(),', 'results: [],']],
  },
  {
    name: 'results-not-restored',
    description: 'A restored member keeps its old results.',
    rule: 'Restoring a snapshot replaces the results of idempotency keys.',
    where: 'group/replicated-log/applied-state',
    edits: [['group/replicated-log/applied-state.ts', '    this.results.replaceBy(contents.results);\n', '']],
  },
  {
    name: 'log-time-not-in-snapshot',
    description: 'A snapshot omits the log time.',
    rule: 'Log time is part of the state.',
    where: 'group/replicated-log/applied-state',
    edits: [['group/replicated-log/applied-state.ts', 'time: ms,', 'time: 0,']],
  },
  {
    name: 'leadership-not-in-snapshot',
    description: 'A snapshot omits the leader’s last timestamp.',
    rule: 'The leader’s last timestamp is part of the state.',
    where: 'group/replicated-log/applied-state',
    edits: [
      [
        'group/replicated-log/applied-state.ts',
        'leadership: { term, ms: leadingMs },',
        'leadership: { term: 0, ms: 0 },',
      ],
    ],
  },
  {
    name: 'keys-expire-by-wall-clock',
    description: 'Each member expires idempotency keys by its own clock.',
    rule: 'Idempotency keys expire by log time, which is the same on every member.',
    where: 'group/runtime/group-replica › expires a key after its TTL',
    edits: [
      ['group/replicated-log/applied-state.ts', 'this.results.expire(time);', 'this.results.expire(Date.now());'],
    ],
  },
  {
    name: 'keys-never-expire',
    description: 'Idempotency keys are kept forever.',
    rule: 'Idempotency keys expire after their retention period.',
    breaks: 'Bounds',
    where: 'group/runtime/group-replica › expires a key after its TTL',
    edits: [['group/replicated-log/applied-state.ts', '    this.results.expire(time);\n', '']],
  },
  {
    name: 'results-without-bound',
    description: 'The table of results grows without limit.',
    rule: 'The number of stored results of idempotency keys is limited.',
    breaks: 'Bounds',
    where: 'group/replicated-log/result-table',
    edits: [
      [
        'group/replicated-log/result-table.ts',
        'if (this.results.size > this.limits.resultsMax) this.forgetFront();',
        '',
      ],
    ],
  },
  {
    name: 'log-time-jumps',
    description: 'Log time follows a wall clock that jumps.',
    rule: 'A jump of the wall clock makes log time run at most 1/24 faster or slower.',
    where: 'group/runtime/wrong-clocks',
    edits: [
      ['group/replicated-log/log-time.ts', 'Math.min(slackMs, Math.max(-slackMs, gapMs))', 'Math.max(-slackMs, gapMs)'],
    ],
  },
  {
    name: 'log-time-goes-back',
    description: 'Log time runs backwards.',
    rule: 'Log time never goes back.',
    where: 'group/replicated-log/log-time',
    edits: [
      ['group/replicated-log/log-time.ts', 'Math.min(slackMs, Math.max(-slackMs, gapMs))', 'Math.min(slackMs, gapMs)'],
    ],
  },
  {
    name: 'stamp-of-another-leadership',
    description: 'Timestamps of two leaders are compared.',
    rule: 'A timestamp counts only in the term in which it was created.',
    where: 'group/replicated-log/log-time',
    edits: [['group/replicated-log/log-time.ts', '  if (term !== entryTerm) return before;\n', '']],
  },
  {
    name: 'key-applied-twice',
    description: 'A repeated command is applied again.',
    rule: 'A command that is retried with the same key reaches the state machine once.',
    where: 'group/replicated-log/applied-state',
    edits: [['group/replicated-log/applied-state.ts', 'if (earlier !== undefined)\n', 'if (earlier === null)\n']],
  },
  {
    name: 'throwing-command-ends-all',
    description: 'A command that throws stops every member.',
    rule: 'An error that apply throws is the outcome of the command.',
    breaks: 'Liveness',
    where: 'group/runtime/group-replica › rejects if apply() throws',
    edits: [
      [
        'group/replicated-log/applied-state.ts',
        '      return error instanceof Error\n',
        '      if (error !== undefined) throw error;\n      return error instanceof Error\n',
      ],
    ],
  },
  {
    name: 'unreadable-entry-skipped',
    description: 'An entry that cannot be read is skipped.',
    rule: 'A member never skips an entry that it cannot read.',
    where: 'group/replicated-log/applier',
    edits: [
      [
        'group/replicated-log/applier.ts',
        '      this.listener.failed(error);\n      return;',
        '      this.runSlice();\n      return;',
      ],
    ],
  },
  {
    name: 'entries-out-of-order',
    description: 'Entries are applied in any order.',
    rule: 'Entries are applied in order, each exactly once.',
    where: 'group/replicated-log/applied-state',
    edits: [['group/replicated-log/applied-state.ts', 'if (entry.index !== this.index + 1)', 'if (false)']],
  },
  {
    name: 'queue-outlives-snapshot',
    description: 'Queued entries are applied on top of a snapshot.',
    rule: 'Entries that a snapshot covers are not applied again.',
    where: 'group/replicated-log/applier',
    edits: [['group/replicated-log/applier.ts', '.filter((entry) => entry.index > snapshot.index)', '']],
  },
  {
    name: 'snapshots-all-at-once',
    description: 'All members pause for a snapshot at the same entry.',
    rule: 'Replicas take snapshots at different log indexes.',
    breaks: 'Liveness',
    where: 'group/snapshots/snapshot-schedule',
    edits: [
      [
        'group/snapshots/snapshot-schedule.ts',
        'return 1 - (1 - fractionMin) * share;',
        'return 1 - (1 - fractionMin) * share * 0;',
      ],
    ],
  },
  {
    name: 'log-without-bound',
    description: 'A log of large entries is not compacted.',
    rule: 'A snapshot is taken when the log has grown by a certain number of bytes.',
    breaks: 'Bounds',
    where: 'group/snapshots/snapshot-schedule',
    edits: [['group/snapshots/snapshot-schedule.ts', 'isReached(this.bytes, snapshotEveryBytes * fraction)', 'false']],
  },
]);
