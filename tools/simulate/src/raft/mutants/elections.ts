import { mutantsIn } from '../../mutants/mutant.js';

const votes = 'election/votes.js';
const campaign = 'election/campaign.js';
const nomination = 'election/nomination.js';

const source = 'docs/internals/decisions.md#the-frontend-nominates-the-replicas-elect';

export const elections = mutantsIn('libs/raft/dist', { source, breaks: 'Stable Leader' }, [
  {
    name: 'vote-sent-before-durable',
    description: 'A replica sends its vote while it is still writing the vote to disk.',
    rule: 'A replica writes its vote to disk before it sends the vote.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        votes,
        "raft.send(from, {\n        kind: 'voteResponse'",
        "raft.sendImmediately(from, {\n        kind: 'voteResponse'",
      ],
    ],
  },
  {
    name: 'vote-asked-before-durable',
    description: 'A candidate requests votes while it is still writing its own vote to disk.',
    rule: 'A candidate requests votes only after its own vote is on disk.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        campaign,
        "raft.send(peer, {\n            kind: 'voteRequest'",
        "raft.sendImmediately(peer, {\n            kind: 'voteRequest'",
      ],
    ],
  },
  {
    name: 'no-up-to-date-check',
    description: 'A candidate receives votes regardless of what its log contains.',
    rule: 'A replica votes only for a candidate whose log is at least as up to date as its own.',
    source: 'Raft §5.4.1',
    breaks: 'Leader Completeness',
    edits: [[votes, 'if (raft.log.isUpToDate(request))', 'if (true)']],
  },
  {
    name: 'up-to-date-by-length',
    description: 'The longer log counts as more up to date, regardless of its terms.',
    rule: 'The log with the later last term is more up to date, even if it is shorter.',
    source: 'Raft §5.4.1',
    breaks: 'Leader Completeness',
    edits: [['log/log-view.js', 'if (candidate.lastLogTerm !== this.lastTerm)', 'if (false)']],
  },
  {
    name: 'two-votes-a-term',
    description: 'A replica votes for every candidate that requests its vote.',
    rule: 'A replica votes for at most one candidate in each term.',
    source: 'Raft, figure 2',
    breaks: 'One Vote a Term',
    edits: [
      [votes, 'if (raft.votedFor !== undefined && raft.votedFor !== from)', 'if (false)'],
      [
        'state.js',
        'hardState.term > this.term || this.votedFor === undefined || hardState.votedFor === this.votedFor',
        'true',
      ],
    ],
  },
  {
    name: 'quorum-of-half',
    description: 'Half of the voters, rounded down, count as a majority.',
    rule: 'A majority is more than half of the voters.',
    source: 'Raft §5.2',
    breaks: 'Election Safety',
    edits: [['quorum.js', 'return Math.floor(voters / 2) + 1;', 'return Math.max(1, Math.floor(voters / 2));']],
  },
  {
    name: 'vote-of-an-earlier-term',
    description: 'A candidate counts a delayed vote from an earlier term.',
    rule: 'A vote counts only in the term in which it was granted.',
    source: 'Raft §5.1',
    breaks: 'Election Safety',
    edits: [[campaign, 'if (response.granted && response.term !== campaign.term) {', 'if (false) {']],
  },
  {
    name: 'own-vote-counted-before-durable',
    description: 'A candidate counts a vote of its own that a crash would erase.',
    rule: 'A candidate counts its own vote only after the vote is on disk.',
    source: 'Raft, figure 2',
    breaks: 'Election Safety',
    edits: [[campaign, 'const own = isOwnVoteDurable(raft) ? ownVotes(raft) : 0;', 'const own = ownVotes(raft);']],
  },
  {
    name: 'leader-votes-again',
    description: 'A follower grants a vote in a term whose leader it already knows.',
    rule: 'A replica that knows the leader of a term grants no new vote in that term.',
    source: 'Raft §5.2',
    breaks: 'Election Safety',
    edits: [[votes, 'if (raft.votedFor === undefined && raft.leader !== undefined)', 'if (false)']],
  },
  {
    name: 'stickiness-removed',
    description: 'A follower votes for a candidate although its leader is working.',
    rule: 'A follower that is in contact with a leader ignores vote requests.',
    source: 'dissertation §4.2.3',
    breaks: 'Leader Lease',
    edits: [[votes, 'const sticks = !request.leadershipTransfer && hasLiveLeader(raft);', 'const sticks = false;']],
  },
  {
    name: 'pre-vote-despite-leader',
    description: 'A follower grants a pre-vote although its leader is working.',
    rule: 'A follower that is in contact with a leader grants no pre-vote.',
    source: 'dissertation §9.6',
    edits: [[votes, 'if (hasLiveLeader(raft))\n        return leaderContactReason(raft);', '']],
  },
  {
    name: 'no-pre-vote',
    description: 'A partitioned replica increments its term at each election timeout.',
    rule: 'A replica increments its term only after a majority has granted it a pre-vote.',
    source: 'dissertation §9.6',
    edits: [
      [campaign, "raft.role = 'preCandidate';", 'startElection(raft, { why, leadershipTransfer: false }); return;'],
    ],
  },
  {
    name: 'pre-vote-without-quorum',
    description: 'A replica treats its own pre-vote as a majority.',
    rule: 'A pre-vote needs a majority, as an election does.',
    source: 'dissertation §9.6',
    edits: [[campaign, 'return votes >= raft.majority;', 'return true;']],
  },
  {
    name: 'nomination-forgets-vote',
    description: 'A nominated replica forgets which candidate it has voted for.',
    rule: 'A nomination never overrides a vote.',
    breaks: 'One Vote a Term',
    edits: [
      [
        nomination,
        'raft.election.nominatedAt = raft.now;',
        'raft.election.nominatedAt = raft.now; raft.hardState = { term: raft.term, votedFor: undefined };',
      ],
    ],
  },
  {
    name: 'nomination-despite-leader',
    description: 'A nominated replica starts an election although it is in contact with a leader.',
    rule: 'A replica that is in contact with a leader ignores nominations.',
    edits: [[nomination, 'if (raft.election.hadLeaderContactWithin(raft.now, leaderAliveMs))', 'if (false)']],
  },
  {
    name: 'stale-nomination-accepted',
    description: 'A delayed nomination starts an election.',
    rule: 'A replica ignores a nomination that is based on an earlier term.',
    edits: [[nomination, 'if (observedTerm < raft.term)', 'if (false)']],
  },
  {
    name: 'nomination-flood',
    description: 'Every nomination starts an election.',
    rule: 'Nominations start at most one election per election timeout.',
    edits: [[nomination, 'return waitMs > 0 ?', 'return false ?']],
  },
  {
    name: 'rounds-never-forgotten',
    description: 'A candidate remembers every vote request that it has ever sent.',
    rule: 'A candidate remembers its vote requests for a limited number of rounds.',
    breaks: 'Bounds',
    edits: [['election/campaign.js', 'if (requests.size <= max)', 'if (true)']],
  },
  {
    name: 'lease-ends-with-the-term',
    description: 'A follower that learns of a later term may vote immediately.',
    rule: 'A follower honours the lease of a leader that recently contacted it, even after that term has ended.',
    source: 'dissertation §6.4.1',
    breaks: 'Leader Lease',
    edits: [
      [
        'election/votes.js',
        'return raft.election.hadLeaderContactWithin(',
        'return raft.leader !== undefined && raft.election.hadLeaderContactWithin(',
      ],
    ],
  },
  {
    name: 'late-vote-response-starts-election',
    description: 'A delayed vote response makes the follower of a working leader start an election.',
    rule: 'A vote response starts no new election if the replica has found a leader in the meantime.',
    edits: [
      [
        'election/campaign.js',
        'if (!hasLiveLeader(raft))\n        raft.election.retrySoon(raft.now);',
        'raft.election.retrySoon(raft.now);',
      ],
    ],
  },
  {
    name: 'crashed-leader-lease-awaited',
    description: 'Followers wait for the lease of a leader that they know has crashed.',
    rule: 'Followers do not wait for the lease of a leader whose process has exited.',
    breaks: 'Liveness',
    edits: [
      [
        'election/nomination.js',
        'if (raft.election.wasLastLeaderContact(peer))\n        raft.election.releaseLeader();',
        '',
      ],
    ],
  },
  {
    name: 'pre-vote-counts-as-contact',
    description: 'A replica treats a pre-vote request as contact with a leader.',
    rule: 'Granting a pre-vote does not count as contact with a leader.',
    source: 'hashicorp/raft#609',
    breaks: 'Liveness',
    edits: [[votes, 'raft.election.deferTo(raft.now, from);', 'raft.election.recordLeaderContact(raft.now, from);']],
  },
  {
    name: 'silent-leader-is-waited-for',
    description: 'A follower waits forever for an unresponsive leader.',
    rule: 'A follower that has had no contact with its leader for an election timeout votes for another candidate.',
    source: 'hashicorp/raft#605',
    breaks: 'Liveness',
    edits: [
      [
        votes,
        'if (hasLiveLeader(raft))\n        return leaderContactReason(raft);',
        'if (raft.leader !== undefined)\n        return leaderContactReason(raft);',
      ],
    ],
  },
  {
    name: 'priority-vetoes-votes',
    description: 'A replica rejects candidates with a lower priority.',
    rule: 'Priority decides which replica starts an election, never which one receives a vote.',
    source: 'NuRaft#569',
    breaks: 'Liveness',
    edits: [
      [
        votes,
        'if (raft.votedFor !== undefined && raft.votedFor !== from)',
        "if (raft.priorityOf(from) < raft.priorityOf(raft.id)) return 'its priority is too low';\n    if (raft.votedFor !== undefined && raft.votedFor !== from)",
      ],
    ],
  },
]);
