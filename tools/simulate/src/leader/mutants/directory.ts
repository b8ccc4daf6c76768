import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/leadership.md#call-the-leader-from-another-service';

/** Mutants of the code with which callers outside the group find its leader and its members. */
export const directory = mutantsIn('libs/leader/src', { source, breaks: 'Liveness' }, [
  {
    name: 'leader-without-majority',
    description: 'Callers use any member that claims to be the leader.',
    rule: 'A caller accepts a leader only if a majority follows it.',
    breaks: 'One Leader',
    where: 'directory/decide-leader',
    edits: [
      [
        'directory/decide-leader.ts',
        'if (following.length >= majority && hasQuorumContact && claimant.inOffice) {',
        'if (hasQuorumContact && claimant.inOffice) {',
      ],
    ],
  },
  {
    name: 'callers-return-to-deposed-leader',
    description: 'Callers go back to a deposed leader.',
    rule: 'A caller does not accept a leader of an earlier term.',
    breaks: 'One Leader',
    where: 'directory/decide-leader',
    edits: [['directory/decide-leader.ts', "role === 'leader' && term >= view.newestTerm", "role === 'leader'"]],
  },
  {
    name: 'deposed-leader-as-restored',
    description: 'Callers mistake a deposed leader for the leader of a restored group.',
    rule: 'A caller returns to an earlier term only if much later requests confirm its leader again.',
    breaks: 'One Leader',
    where: 'directory/restored-group',
    edits: [['directory/term-floor.ts', '>= restoredAfterMs', '>= restoredAfterMs * 0']],
  },
  {
    name: 'restored-group-ignored',
    description: 'Callers wait forever for a term that a restore has undone.',
    rule: 'A caller follows a group whose terms have fallen.',
    where: 'directory/restored-group',
    edits: [['directory/term-floor.ts', 'if (term >= this.lowest) return;', 'if (term >= 0) return;']],
  },
  {
    name: 'leader-not-serving',
    description: 'Callers go to a leader that does not serve yet.',
    rule: 'A caller accepts a leader only after it has started serving.',
    where: 'directory/decide-leader',
    edits: [
      [
        'directory/decide-leader.ts',
        'if (following.length >= majority && hasQuorumContact && claimant.inOffice) {',
        'if (following.length >= majority && hasQuorumContact) {',
      ],
    ],
  },
  {
    name: 'nominated-despite-leader',
    description: 'A partitioned caller nominates a candidate although the leader is working.',
    rule: 'A caller nominates no member while a majority is in contact with a leader.',
    where: 'directory/decide-leader',
    edits: [['directory/decide-leader.ts', 'if (leaderless.length < majority)', 'if (false)']],
  },
  {
    name: 'nominated-with-a-short-log',
    description: 'A member with a short log is nominated.',
    rule: 'A caller does not nominate a member that cannot win the election.',
    where: 'directory/decide-leader',
    edits: [['directory/decide-leader.ts', 'compareLogs(voter, candidate) <= 0', 'voter !== undefined']],
  },
  {
    name: 'learner-nominated',
    description: 'A member that cannot be elected is nominated.',
    rule: 'A learner is not nominated.',
    where: 'directory/decide-leader',
    edits: [['directory/decide-leader.ts', "    .filter((candidate) => candidate.role !== 'learner')\n", '']],
  },
  {
    name: 'nominations-unpaced',
    description: 'Nominations follow each other without a pause.',
    rule: 'Nominations are rate-limited.',
    breaks: 'Bounds',
    where: 'directory/leader-directory',
    edits: [
      ['directory/leader-search.ts', '|| now - this.nominatedAt < pauseMs', '|| now - this.nominatedAt < pauseMs * 0'],
    ],
  },
  {
    name: 'stale-member-list-accepted',
    description: 'An old list of members replaces a newer one.',
    rule: 'A list of members is never replaced by an older one.',
    where: 'directory/known-members',
    edits: [['directory/known-members.ts', 'if (reported.asOfIndex <= known.asOfIndex) return known;', '']],
  },
  {
    name: 'membership-change-reported-too-early',
    description: 'Callers learn of a change that may be undone.',
    rule: 'A membership change is reported only after it is committed.',
    breaks: 'True Answers',
    where: 'wire/calls/settled-configuration',
    edits: [['wire/calls/settled-configuration.ts', 'if (pendingChange !== undefined) return null;', '']],
  },
  {
    name: 'learners-counted',
    description: 'Learners count towards a majority.',
    rule: 'Only voters count towards a majority.',
    breaks: 'One Leader',
    where: 'directory/known-members, directory/following-members',
    edits: [
      ['directory/known-members.ts', "return members.filter(({ kind }) => kind === 'voter');", 'return members;'],
    ],
  },
  {
    name: 'open-outcome-retried',
    description: 'A call that may have taken effect is retried although the caller did not allow it.',
    rule: 'A call that may have taken effect is retried only if the caller allows it.',
    breaks: 'Same State',
    where: 'directory/leader-directory',
    edits: [
      [
        'directory/leader-directory.ts',
        "if (kind === 'indeterminate' && options.retryIndeterminate !== true) throw error;",
        '',
      ],
    ],
  },
  {
    name: 'open-outcome-denied',
    description: 'A call with an unknown outcome is reported as having had no effect.',
    rule: 'A call that may have taken effect is never reported as having had no effect.',
    breaks: 'True Answers',
    where: 'directory/leader-directory',
    edits: [['directory/leader-directory.ts', 'if (indeterminate !== undefined) throw indeterminate.error;', '']],
  },
  {
    name: 'hanging-leader-awaited',
    description: 'A call waits for a leader that hangs.',
    rule: 'An attempt that hangs is abandoned.',
    where: 'directory/leader-directory',
    edits: [['directory/attempt.ts', 'if (lateAfterMs > 0) awaitLateness();', '']],
  },
  {
    name: 'calls-without-bound',
    description: 'The number of calls in flight is unlimited.',
    rule: 'The number of calls in flight is limited.',
    breaks: 'Bounds',
    where: 'directory/leader-directory',
    edits: [['directory/leader-directory.ts', 'if (this.callsInProgress >= this.settings.callsMax)', 'if (false)']],
  },
  {
    name: 'timeout-called-harmless',
    description: 'A call whose connection broke is reported as having had no effect.',
    rule: 'A call whose connection broke has an unknown outcome.',
    breaks: 'True Answers',
    where: 'wire/calls/classify-failure',
    edits: [['wire/calls/classify-failure.ts', "  'ECONNRESET',\n  'EPIPE',\n", '']],
  },
]);
