import { mutantsIn } from '../../mutants/mutant.js';

const change = 'membership/change-membership.js';

const source = 'dissertation §4.1';

export const membership = mutantsIn('libs/raft/dist', { source, breaks: 'Election Safety' }, [
  {
    name: 'learner-counted-as-voter',
    description: 'Learners count towards a majority.',
    rule: 'A learner does not count towards any majority.',
    source: 'dissertation §4.2.1',
    breaks: 'Durable Majority',
    edits: [
      [
        'configuration.js',
        "return configuration.members.filter((member) => member.kind === 'voter');",
        'return configuration.members;',
      ],
    ],
  },
  {
    name: 'second-change-while-pending',
    description: 'Two membership changes run concurrently, so their majorities may not overlap.',
    rule: 'Only one membership change is in progress at a time.',
    edits: [[change, 'if (raft.pendingChange !== undefined) {', 'if (false) {']],
  },
  {
    name: 'change-before-own-term-commit',
    description: 'A new leader changes the membership immediately.',
    rule: 'A leader commits an entry of its own term before it changes the membership.',
    source: 'raft-dev, 2015',
    breaks: 'Leader Completeness',
    edits: [[change, 'if (!leadership.committedInTerm) {', 'if (false) {']],
  },
  {
    name: 'truncation-keeps-configuration',
    description: 'A configuration stays in effect after its entry is removed from the log.',
    rule: 'A configuration is no longer in effect when its entry is truncated from the log.',
    edits: [['state/membership.js', 'offset === 0 || recorded.index < index', 'true']],
  },
  {
    name: 'suffix-without-configurations',
    description: 'A replica that installs a snapshot forgets later membership changes.',
    rule: 'Configurations in the entries that remain after a snapshot stay in effect.',
    source: 'Raft §7',
    edits: [
      [
        'state/membership.js',
        'keptSuffix ? this.history.filter((recorded) => recorded.index > snapshot.index) : []',
        '[]',
      ],
    ],
  },
  {
    name: 'snapshot-without-configuration',
    description: 'A snapshot does not list the members.',
    rule: 'A snapshot includes the configuration.',
    source: 'Raft §7',
    edits: [
      [
        'snapshot/compact-log.js',
        'const configuration = raft.membership.recordedAt(taken.index);',
        'const configuration = undefined;',
      ],
    ],
  },
  {
    name: 'promoted-before-caught-up',
    description: 'A learner with an empty log becomes a voter.',
    rule: 'A learner becomes a voter only after it has caught up.',
    source: 'dissertation §4.2.1',
    breaks: 'Liveness',
    edits: [[change, 'return isCaughtUp(raft, leadership.followerOf(change.member))', 'return true']],
  },
  {
    name: 'late-response-counts-as-available',
    description: 'Delayed responses make crashed members appear available.',
    rule: 'A membership change needs a majority that has responded to recent requests.',
    breaks: 'Liveness',
    edits: [
      [change, 'return raft.now - follower.confirmedSentAt < raft.options.electionTimeoutMaxMs;', 'return true;'],
    ],
  },
  {
    name: 'vote-of-a-lost-store-counted',
    description: 'A member that has lost its disk still counts as a voter.',
    rule: 'A member counts as a voter only with the log store that the configuration names.',
    source: 'docs/internals/decisions.md#a-member-is-identified-by-its-name-and-its-log-store',
    breaks: 'Leader Completeness',
    edits: [
      [
        'state.js',
        "return member?.kind === 'voter' && member.storeId === (response.storeId ?? 0);",
        "return member?.kind === 'voter';",
      ],
    ],
  },
  {
    name: 'later-store-by-its-number',
    description: 'The log store with the higher id is assumed to be the newer one.',
    rule: 'The leader determines a member’s newer log store from the order of its requests, not from the store ids.',
    source: 'docs/internals/decisions.md#a-member-is-identified-by-its-name-and-its-log-store',
    breaks: 'Liveness',
    edits: [
      ['state/follower.js', 'storeId !== this.storeId && requestId <= this.sentBeforeStore', 'storeId < this.storeId'],
    ],
  },
  {
    name: 'any-other-store-is-the-later-one',
    description: 'A delayed response from a lost log store displaces the store that replaced it.',
    rule: 'The leader ignores another log store’s response to a request that predates the current store.',
    source: 'docs/internals/decisions.md#a-member-is-identified-by-its-name-and-its-log-store',
    breaks: 'Liveness',
    edits: [['state/follower.js', 'storeId !== this.storeId && requestId <= this.sentBeforeStore', 'false']],
  },
]);
