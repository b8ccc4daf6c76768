import { mutantsIn } from '../../mutants/mutant.js';

const request = 'replication/append-request.js';
const response = 'replication/append-response.js';
const heartbeat = 'replication/heartbeat.js';
const durability = 'log/durability.js';

const source = 'Raft §5.3';

export const replication = mutantsIn('libs/raft/dist', { source, breaks: 'Durable Majority' }, [
  {
    name: 'old-term-commit',
    description: 'A leader commits an entry of an earlier term as soon as a majority has it.',
    rule: 'A leader commits by counting replicas only for entries of its own term.',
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
    description: 'A leader counts its own copy of entries that it is still writing to disk.',
    rule: 'A leader counts its own copy of an entry only after the entry is on disk.',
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
    description: 'A delayed AppendEntries request truncates the entries that arrived after it was sent.',
    rule: 'A follower truncates its log only at a conflicting entry.',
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
    description: 'A follower appends entries after an entry whose term does not match the leader’s.',
    rule: 'A follower appends entries only if its log matches prevLogIndex and prevLogTerm.',
    breaks: 'Log Matching',
    edits: [[request, 'if (ownTerm === request.prevLogTerm)', 'if (true)']],
  },
  {
    name: 'stale-leader-obeyed',
    description: 'A follower accepts entries from a deposed leader.',
    rule: 'A replica rejects requests from an earlier term.',
    source: 'Raft §5.1',
    breaks: 'State Machine Safety',
    edits: [[request, 'if (request.term < raft.term) {', 'if (false) {']],
  },
  {
    name: 'commit-beyond-last-new-entry',
    description: 'A follower commits entries that may not match the leader’s log.',
    rule: 'A follower advances its commit index no further than the last new entry.',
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
    description: 'A heartbeat commits whatever the follower has at that index.',
    rule: 'The commit index in a heartbeat never exceeds the follower’s matchIndex.',
    breaks: 'State Machine Safety',
    edits: [[heartbeat, 'return Math.min(raft.commitIndex, follower.matchIndex);', 'return raft.commitIndex;']],
  },
  {
    name: 'acknowledged-before-durable',
    description: 'A follower acknowledges entries that it is still writing to disk.',
    rule: 'A follower writes entries to disk before it acknowledges them.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        request,
        'raft.send(from, response, matchIndex === undefined ? 0 : raft.durability.sequenceFor(matchIndex));',
        'raft.sendImmediately(from, response);',
      ],
    ],
  },
  {
    name: 'stale-append-answer-counted',
    description: 'A leader counts an acknowledgement from an earlier term.',
    rule: 'A response counts only in the term in which it was sent.',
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
    description: 'A leader ignores a later term in an AppendEntries response.',
    rule: 'A replica that sees a later term adopts it and becomes a follower.',
    source: 'Raft, figure 2',
    breaks: 'Terms Are Adopted',
    edits: [[response, 'if (response.term > raft.term)', 'if (false)']],
  },
  {
    name: 'term-not-raised-by-heartbeat-answer',
    description: 'A leader ignores a later term in a heartbeat response.',
    rule: 'A replica that sees a later term adopts it and becomes a follower.',
    source: 'Raft, figure 2',
    breaks: 'Terms Are Adopted',
    edits: [[heartbeat, 'if (response.term > raft.term)', 'if (false)']],
  },
  {
    name: 'match-of-what-was-sent',
    description: 'A leader counts entries that are still in flight.',
    rule: 'matchIndex reflects what the follower has acknowledged, not what the leader has sent.',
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
    description: 'New entries count as durable because the entries that they replace were durable.',
    rule: 'Entries that replace truncated entries are not durable until they have been written.',
    breaks: 'Persisted Before Sent',
    edits: [[durability, 'this.index = Math.min(this.index, index - 1);', '']],
  },
  {
    name: 'batches-not-cut',
    description: 'The disk write of truncated entries counts for the entries that replace them.',
    rule: 'A write whose entries were truncated makes nothing durable beyond the point of truncation.',
    breaks: 'Persisted Before Sent',
    edits: [[durability, 'batch.through = Math.min(batch.through, index - 1);', ';']],
  },
  {
    name: 'conflict-waits-for-disk',
    description: 'A follower delays a rejection until its disk write has finished.',
    rule: 'A follower reports a log conflict immediately, because that response does not depend on its disk.',
    breaks: 'Liveness',
    edits: [
      [
        request,
        'else\n        raft.sendImmediately(from, response);',
        'else\n        raft.send(from, response, raft.durability.nextSequence - 1);',
      ],
    ],
  },
  {
    name: 'batch-without-byte-limit',
    description: 'An AppendEntries request has no size limit.',
    rule: 'A batch stays within its size limit, unless it consists of a single entry.',
    source: 'dissertation §10.2.2',
    breaks: 'Bounds',
    edits: [['log/log-view.js', 'if (bytes > limits.bytes && end > start)', 'if (false)']],
  },
  {
    name: 'pipeline-without-end',
    description: 'A leader keeps sending requests to an unresponsive follower.',
    rule: 'The number of requests in flight to a follower is limited.',
    source: 'hashicorp/raft#541',
    breaks: 'Bounds',
    edits: [['replication/replicate.js', 'follower.inflight.length < raft.options.maxInflightBatches &&', '']],
  },
  {
    name: 'follower-latency-not-measured',
    description: 'A leader never learns that a follower has a high latency.',
    rule: 'A leader also measures the round-trip time of responses that arrive after their timeout.',
    source: 'dissertation §10.2.2',
    breaks: 'Bounds',
    edits: [['state/follower.js', 'this.givenUp = givenUp;', ';']],
  },
  {
    name: 'resend-timeout-never-grows',
    description: 'A leader resends entries faster than the follower can respond.',
    rule: 'A leader waits longer before it resends entries to a follower that responds slowly.',
    source: 'dissertation §10.2.2',
    breaks: 'Bounds',
    edits: [
      [
        'state/follower.js',
        'const retransmitMs = Math.max(afterMs, 2 * this.responseTookMs) * 2 ** Math.min(this.consecutiveTimeouts, doublingsMax);',
        'const retransmitMs = afterMs;',
      ],
    ],
  },
  {
    name: 'returning-follower-not-probed',
    description: 'An idle leader never notices that a follower has lost entries.',
    rule: 'When a follower returns, the leader checks that it still has the entries that it acknowledged.',
    breaks: 'Liveness',
    edits: [['state/follower.js', 'this.needsCheckAfterReconnect = this.hasResponded;', '']],
  },
  {
    name: 'lost-append-never-repeated',
    description: 'A lost AppendEntries request is never sent again.',
    rule: 'A leader retries an AppendEntries request that receives no response.',
    source: 'Raft §5.5',
    breaks: 'Liveness',
    edits: [['replication/replicate.js', 'follower.timeOutInflight();', ';']],
  },
  {
    name: 'no-first-entry-of-the-term',
    description: 'A new leader appends nothing until a client sends a command.',
    rule: 'A leader begins its term with a no-op entry, so that entries of earlier terms can be committed.',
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
