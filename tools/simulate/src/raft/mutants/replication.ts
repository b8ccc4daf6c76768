import { mutantsIn } from '../../mutants/mutant.js';

const request = 'replication/append-request.js';
const response = 'replication/append-response.js';
const heartbeat = 'replication/heartbeat.js';
const durability = 'log/durability.js';

const source = 'Raft §5.3';

export const replication = mutantsIn('libs/raft/dist', { source, breaks: 'Durable Majority' }, [
  {
    name: 'old-term-commit',
    sentence: 'A leader commits an old term’s entry as soon as a majority has it.',
    rule: 'Only entries of the own term are committed by counting.',
    source: 'Raft §5.4.2, figure 8',
    breaks: 'Commit Rule',
    edits: [
      [
        'replication/commit.js',
        'if (index > raft.commitIndex && raft.log.termAt(index) === raft.term)',
        'if (index > raft.commitIndex)',
      ],
    ],
  },
  {
    name: 'own-log-counted-before-durable',
    sentence: 'A leader counts entries that it is still writing.',
    rule: "The leader's own log counts as far as it is on disk.",
    source: 'dissertation §10.2.1',
    edits: [
      [
        'replication/commit.js',
        'leadership.quorumOf(raft.durability.durableIndex,',
        'leadership.quorumOf(raft.log.lastIndex,',
      ],
    ],
  },
  {
    name: 'truncation-without-conflict',
    sentence: 'A late append cuts off the entries that came after it.',
    rule: 'The log is cut only where an entry conflicts.',
    source: 'Raft, figure 2',
    breaks: 'Durable Matches',
    edits: [
      [
        request,
        'if (entry.index >= raft.log.firstIndex && raft.log.termAt(entry.index) !== entry.term)',
        'if (entry.index > raft.commitIndex)',
      ],
    ],
  },
  {
    name: 'no-consistency-check',
    sentence: 'A follower appends behind an entry of another term.',
    rule: 'Entries follow only the entry that the leader names.',
    breaks: 'Log Matching',
    edits: [[request, 'if (ownTerm === request.prevLogTerm)', 'if (true)']],
  },
  {
    name: 'stale-leader-obeyed',
    sentence: 'A follower takes entries from a deposed leader.',
    rule: 'Requests of an earlier term are refused.',
    source: 'Raft §5.1',
    breaks: 'State Machine Safety',
    edits: [[request, 'if (request.term < raft.term) {', 'if (false) {']],
  },
  {
    name: 'commit-beyond-last-new-entry',
    sentence: 'A follower commits entries that the leader has not vouched for.',
    rule: 'A follower commits at most through the last new entry.',
    source: 'Raft, figure 2',
    breaks: 'State Machine Safety',
    edits: [
      [
        request,
        'raft.commitThrough(Math.min(request.commitIndex, matchIndex));',
        'raft.commitThrough(Math.min(request.commitIndex, raft.log.lastIndex));',
      ],
    ],
  },
  {
    name: 'commit-beyond-match',
    sentence: 'A heartbeat commits whatever the follower has at that index.',
    rule: 'A heartbeat tells a follower nothing beyond what it is known to have.',
    breaks: 'State Machine Safety',
    edits: [[heartbeat, 'return Math.min(raft.commitIndex, follower.matchIndex);', 'return raft.commitIndex;']],
  },
  {
    name: 'acknowledged-before-durable',
    sentence: 'A follower confirms entries that it is still writing.',
    rule: 'Entries are on disk before they are confirmed.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        request,
        'raft.send(from, response, matchIndex === undefined ? 0 : raft.durability.sequenceFor(matchIndex));',
        'raft.sendAtOnce(from, response);',
      ],
    ],
  },
  {
    name: 'stale-append-answer-counted',
    sentence: 'A leader counts a confirmation from an earlier term.',
    rule: 'An answer counts only in the term it was given in.',
    source: 'Raft §5.1',
    edits: [
      [
        response,
        'const follower = response.term === raft.term ? raft.leadership?.followerOf(from) : undefined;',
        'const follower = raft.leadership?.followerOf(from);',
      ],
    ],
  },
  {
    name: 'term-not-raised-by-append-answer',
    sentence: 'A leader ignores a later term in the answer to an append.',
    rule: 'Who hears of a later term follows it.',
    source: 'Raft, figure 2',
    breaks: 'Terms Are Adopted',
    edits: [[response, 'if (response.term > raft.term) {', 'if (false) {']],
  },
  {
    name: 'term-not-raised-by-heartbeat-answer',
    sentence: 'A leader ignores a later term in the answer to a heartbeat.',
    rule: 'Who hears of a later term follows it.',
    source: 'Raft, figure 2',
    breaks: 'Terms Are Adopted',
    edits: [[heartbeat, 'if (response.term > raft.term) {', 'if (false) {']],
  },
  {
    name: 'match-of-what-was-sent',
    sentence: 'A leader counts entries that are still on their way.',
    rule: 'A match is what the follower confirmed, not what it was sent.',
    edits: [
      [
        response,
        'follower.matched(response.matchIndex, raft.now);',
        'follower.matched(Math.max(response.matchIndex, follower.nextIndex - 1), raft.now);',
      ],
    ],
  },
  {
    name: 'durable-index-not-cut',
    sentence: 'New entries count as written because those that they replace were.',
    rule: 'What replaces entries that were cut is not durable yet.',
    breaks: 'Persisted Before Sent',
    edits: [[durability, 'this.index = Math.min(this.index, index - 1);', '']],
  },
  {
    name: 'batches-not-cut',
    sentence: 'The write of entries that were cut counts for their replacements.',
    rule: 'A batch whose entries were cut makes nothing durable beyond the cut.',
    breaks: 'Persisted Before Sent',
    edits: [[durability, 'batch.through = Math.min(batch.through, index - 1);', ';']],
  },
  {
    name: 'conflict-waits-for-disk',
    sentence: 'A follower holds a refusal back until its disk is done.',
    rule: 'A conflict promises nothing and is answered at once.',
    breaks: 'Liveness',
    edits: [
      [
        request,
        'else\n        raft.sendAtOnce(from, response);',
        'else\n        raft.send(from, response, raft.durability.nextSequence - 1);',
      ],
    ],
  },
  {
    name: 'batch-without-byte-limit',
    sentence: 'One append carries any number of bytes.',
    rule: 'A batch holds no more data than its limit, or one entry.',
    source: 'dissertation §10.2.2',
    breaks: 'Bounds',
    edits: [['log/log-view.js', 'if (bytes > limits.bytes && end > start)', 'if (false)']],
  },
  {
    name: 'pipeline-without-end',
    sentence: 'A leader sends on and on to a silent follower.',
    rule: 'So many requests are under way to a follower and no more.',
    source: 'hashicorp/raft#541',
    breaks: 'Bounds',
    edits: [['replication/replicate.js', 'follower.inflight.length < raft.options.maxInflightBatches &&', '']],
  },
  {
    name: 'late-answers-teach-nothing',
    sentence: 'A leader never learns that a follower is far away.',
    rule: 'A late answer tells how long answers take.',
    source: 'dissertation §10.2.2',
    breaks: 'Bounds',
    edits: [['state/follower.js', 'this.givenUp = givenUp;', ';']],
  },
  {
    name: 'patience-never-learned',
    sentence: 'A leader repeats appends faster than they can be answered.',
    rule: 'What takes long to be answered is not sent again and again.',
    source: 'dissertation §10.2.2',
    breaks: 'Bounds',
    edits: [
      [
        'state/follower.js',
        'const patienceMs = Math.max(afterMs, 2 * this.answerTookMs) * 2 ** Math.min(this.timesGivenUp, doublingsMax);',
        'const patienceMs = afterMs;',
      ],
    ],
  },
  {
    name: 'who-is-back-is-not-asked',
    sentence: 'An idle leader never notices that a follower has lost entries.',
    rule: 'Who was away is asked whether it has what it had confirmed.',
    breaks: 'Liveness',
    edits: [['state/follower.js', 'this.isBackUnasked = this.answeredOnce;', '']],
  },
  {
    name: 'lost-append-never-repeated',
    sentence: 'A lost append is never sent again.',
    rule: 'What is not answered is asked about again.',
    source: 'Raft §5.5',
    breaks: 'Liveness',
    edits: [['replication/replicate.js', 'follower.doubtWhatIsUnderWay();', ';']],
  },
  {
    name: 'no-first-entry-of-the-term',
    sentence: 'A new leader appends nothing until a client does.',
    rule: "A leader begins its term with an entry, so that its predecessors' can commit.",
    source: 'Raft §8',
    breaks: 'Liveness',
    edits: [
      [
        'leadership/become-leader.js',
        "raft.appendEntries([{ index: firstOfTerm, term: raft.term, kind: 'noop', data: noData }]);",
        '',
      ],
    ],
  },
]);
