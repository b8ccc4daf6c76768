import { mutantsIn } from '../../mutants/mutant.js';

const votes = 'election/votes.js';
const campaign = 'election/campaign.js';
const nomination = 'election/nomination.js';

const source = 'docs/decisions.md#the-frontend-nominates-the-replicas-elect';

export const elections = mutantsIn('libs/raft/dist', { source, breaks: 'Stable Leader' }, [
  {
    name: 'vote-sent-before-durable',
    sentence: 'A vote leaves while it is still being written.',
    rule: 'A vote is on disk before it is sent.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        votes,
        "raft.send(from, {\n        kind: 'voteResponse'",
        "raft.sendAtOnce(from, {\n        kind: 'voteResponse'",
      ],
    ],
  },
  {
    name: 'vote-asked-before-durable',
    sentence: 'A candidate asks while its own vote is still being written.',
    rule: 'A candidate asks for votes when its own is on disk.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        campaign,
        "raft.send(peer, {\n            kind: 'voteRequest'",
        "raft.sendAtOnce(peer, {\n            kind: 'voteRequest'",
      ],
    ],
  },
  {
    name: 'no-up-to-date-check',
    sentence: 'A candidate gets votes whatever its log holds.',
    rule: 'Whoever may lack a committed entry gets no vote.',
    source: 'Raft §5.4.1',
    breaks: 'Leader Completeness',
    edits: [[votes, 'if (raft.log.isUpToDate(request))', 'if (true)']],
  },
  {
    name: 'up-to-date-by-length',
    sentence: 'The longer log wins, however old its terms.',
    rule: 'Of two logs the one with the later last term is newer, not the longer one.',
    source: 'Raft §5.4.1',
    breaks: 'Leader Completeness',
    edits: [['log/log-view.js', 'if (candidate.lastLogTerm !== this.lastTerm)', 'if (false)']],
  },
  {
    name: 'two-votes-a-term',
    sentence: 'A replica votes for every candidate that asks.',
    rule: 'One vote a term.',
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
    sentence: 'Half of the voters, rounded down, count as a majority.',
    rule: 'A majority is more than half.',
    source: 'Raft §5.2',
    breaks: 'Election Safety',
    edits: [['quorum.js', 'return Math.floor(voters / 2) + 1;', 'return Math.max(1, Math.floor(voters / 2));']],
  },
  {
    name: 'vote-of-an-earlier-term',
    sentence: 'A late vote of an earlier term is counted.',
    rule: 'A vote counts only in the term it was given in.',
    source: 'Raft §5.1',
    breaks: 'Election Safety',
    edits: [[campaign, 'if (response.granted && response.term !== campaign.term) {', 'if (false) {']],
  },
  {
    name: 'own-vote-counted-before-durable',
    sentence: 'A candidate counts a vote of its own that a crash would erase.',
    rule: "A candidate's own vote counts when it is on disk.",
    source: 'Raft, figure 2',
    breaks: 'Election Safety',
    edits: [[campaign, 'const own = isOwnVoteDurable(raft) ? ownVotes(raft) : 0;', 'const own = ownVotes(raft);']],
  },
  {
    name: 'leader-votes-again',
    sentence: 'A follower votes in a term whose leader it knows.',
    rule: 'A term that has a leader needs no other vote.',
    source: 'Raft §5.2',
    breaks: 'Election Safety',
    edits: [[votes, 'if (raft.votedFor === undefined && raft.leader !== undefined)', 'if (false)']],
  },
  {
    name: 'stickiness-removed',
    sentence: 'A follower deserts a live leader for any candidate.',
    rule: 'Who hears a leader ignores candidates.',
    source: 'dissertation §4.2.3',
    breaks: 'Leader Lease',
    edits: [[votes, 'const sticks = !request.leadershipTransfer && hasLiveLeader(raft);', 'const sticks = false;']],
  },
  {
    name: 'pre-vote-despite-leader',
    sentence: 'A follower encourages a candidate while its leader is well.',
    rule: 'Who hears a leader gives no pre-vote.',
    source: 'dissertation §9.6',
    edits: [[votes, 'if (hasLiveLeader(raft))\n        return leaderHeard(raft);', '']],
  },
  {
    name: 'no-pre-vote',
    sentence: 'A replica that is cut off raises its term at each timeout.',
    rule: 'Nobody raises the term before a majority would vote for it.',
    source: 'dissertation §9.6',
    edits: [
      [campaign, "raft.role = 'preCandidate';", 'startElection(raft, { why, leadershipTransfer: false }); return;'],
    ],
  },
  {
    name: 'pre-vote-by-own-word',
    sentence: 'A replica takes its own pre-vote for a majority.',
    rule: 'A pre-vote needs a majority as well.',
    source: 'dissertation §9.6',
    edits: [[campaign, 'return votes >= raft.majority;', 'return true;']],
  },
  {
    name: 'nomination-forgets-vote',
    sentence: 'A nominated replica forgets whom it has voted for.',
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
    sentence: 'A nominee campaigns against a leader that it hears.',
    rule: 'A nomination is not believed by who hears the leader.',
    edits: [[nomination, 'if (raft.election.heardLeaderWithin(raft.now, believedMs))', 'if (false)']],
  },
  {
    name: 'nomination-of-the-past',
    sentence: 'A late nomination starts a campaign.',
    rule: 'An observation of an earlier term says nothing about this one.',
    edits: [[nomination, 'if (observedTerm < raft.term)', 'if (false)']],
  },
  {
    name: 'nomination-flood',
    sentence: 'Every nomination starts a campaign.',
    rule: 'Nominations start at most one campaign an election timeout.',
    edits: [[nomination, 'return waitMs > 0 ?', 'return false ?']],
  },
  {
    name: 'rounds-never-forgotten',
    sentence: 'A candidate remembers every question that it ever asked.',
    rule: 'A candidate remembers its questions only for some rounds.',
    breaks: 'Bounds',
    edits: [['election/campaign.js', 'if (asked.size <= max)', 'if (true)']],
  },
  {
    name: 'lease-ends-with-the-term',
    sentence: 'News of a later term frees a follower to vote at once.',
    rule: 'A leader that was just heard is owed its lease when its term is over, too.',
    source: 'dissertation §6.4.1',
    breaks: 'Leader Lease',
    edits: [
      [
        'election/votes.js',
        'return raft.election.heardLeaderWithin(',
        'return raft.leader !== undefined && raft.election.heardLeaderWithin(',
      ],
    ],
  },
  {
    name: 'hurry-despite-leader',
    sentence: 'A late answer makes the follower of a live leader campaign.',
    rule: 'An answer to a campaign that a leader has ended starts no other one.',
    edits: [
      [
        'election/campaign.js',
        'if (!hasLiveLeader(raft))\n        raft.election.retrySoon(raft.now);',
        'raft.election.retrySoon(raft.now);',
      ],
    ],
  },
  {
    name: 'gone-leader-is-owed',
    sentence: 'Followers wait out the lease of a leader that they know to be dead.',
    rule: 'A leader whose process is gone is owed nothing.',
    breaks: 'Liveness',
    edits: [
      ['election/nomination.js', 'if (raft.election.wasHeardFrom(peer))\n        raft.election.releaseLeader();', ''],
    ],
  },
  {
    name: 'pre-vote-counts-as-contact',
    sentence: 'A replica takes a candidate for a live leader.',
    rule: 'Granting a pre-vote is no contact with a leader.',
    source: 'hashicorp/raft#609',
    breaks: 'Liveness',
    edits: [[votes, 'raft.election.deferTo(raft.now, from);', 'raft.election.heardLeader(raft.now, from);']],
  },
  {
    name: 'silent-leader-is-waited-for',
    sentence: 'A follower stays loyal to a silent leader for ever.',
    rule: 'Who has not heard its leader for an election timeout helps to elect another.',
    source: 'hashicorp/raft#605',
    breaks: 'Liveness',
    edits: [
      [
        votes,
        'if (hasLiveLeader(raft))\n        return leaderHeard(raft);',
        'if (raft.leader !== undefined)\n        return leaderHeard(raft);',
      ],
    ],
  },
  {
    name: 'priority-vetoes-votes',
    sentence: 'A replica refuses candidates of a lower priority.',
    rule: 'Priority decides who campaigns, never who gets a vote.',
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
