import { mutantsIn } from '../../mutants/mutant.js';

const transfer = 'leadership/transfer.js';
const timeoutNow = 'election/timeout-now.js';
const takeover = 'leadership/priority-takeover.js';
const diskSpeed = 'leadership/disk-speed.js';
const reads = 'leadership/read-index.js';

const source = 'docs/internals/decisions.md#a-leader-that-cannot-do-its-work-transfers-leadership';

export const leadership = mutantsIn('libs/raft/dist', { source, breaks: 'Leadership Transfer' }, [
  {
    name: 'lease-from-receipt',
    description: 'A delayed response extends the lease by the length of the delay.',
    rule: 'A lease starts when the leader sent the request that was acknowledged.',
    source: 'dissertation §6.4.1',
    breaks: 'Leader Lease',
    edits: [
      [
        'state/follower.js',
        'this.confirmedSentAt = Math.max(this.confirmedSentAt, sent.sentAt);',
        'this.confirmedSentAt = now;',
      ],
    ],
  },
  {
    name: 'check-quorum-removed',
    description: 'A partitioned leader remains the leader.',
    rule: 'A leader that loses contact with a quorum steps down.',
    source: 'dissertation §6.2',
    breaks: 'Liveness',
    edits: [
      [
        'tick-leader.js',
        'if (raft.now - leadership.quorumContactAt(raft.now) >= raft.options.electionTimeoutMaxMs) {',
        'if (false) {',
      ],
    ],
  },
  {
    name: 'read-without-quorum',
    description: 'A leader serves reads without checking that it is still the leader.',
    rule: 'A leader serves a read only after a quorum has confirmed its leadership.',
    source: 'dissertation §6.4',
    breaks: 'Linearizable Reads',
    edits: [
      [
        reads,
        'leadership.reads.takeConfirmed(leadership.quorumConfirmedRequest())',
        'leadership.reads.takeConfirmed(Number.POSITIVE_INFINITY)',
      ],
    ],
  },
  {
    name: 'read-before-own-term-commit',
    description: 'A new leader serves reads before it knows which entries are committed.',
    rule: 'A leader serves reads only after it has committed an entry of its own term.',
    source: 'Raft §8',
    breaks: 'Linearizable Reads',
    edits: [[reads, 'if (!leadership.committedInTerm)\n        return;', '']],
  },
  {
    name: 'read-confirmed-by-old-answers',
    description: 'Responses to requests from before a read count as its quorum check.',
    rule: 'Only responses to requests that were sent after a read arrived count for its quorum check.',
    source: 'etcd#20418',
    breaks: 'Linearizable Reads',
    edits: [['state/read-queue.js', 'requestId < round.firstRequestId', 'requestId <= 0']],
  },
  {
    name: 'reads-forgotten',
    description: 'A deposed leader discards its pending reads without a response.',
    rule: 'A leader that steps down responds to its pending reads.',
    source: 'dissertation §6.4',
    breaks: 'Liveness',
    edits: [
      [
        'roles.js',
        'for (const id of leadership.reads.takeAll())\n        raft.out.resolveRead({ id, index: undefined, term: raft.term });',
        '',
      ],
    ],
  },
  {
    name: 'transfer-through-pre-vote',
    description: 'The target of a leadership transfer requests pre-votes, which the leader’s followers reject.',
    rule: 'The target of a leadership transfer starts its election without a pre-vote.',
    source: 'canonical/raft#203',
    edits: [
      [timeoutNow, "import { startElection } from './campaign.js';", "import { startPreVote } from './campaign.js';"],
      [
        timeoutNow,
        'startElection(raft, { why: `leader ${from} transfers leadership`, leadershipTransfer: true });',
        "startPreVote(raft, 'hand-over');",
      ],
    ],
  },
  {
    name: 'transfer-refused-by-stickiness',
    description: 'Followers reject the successor that their leader chose.',
    rule: 'During a leadership transfer, followers vote although they are in contact with the leader.',
    source: 'dissertation §4.2.3',
    edits: [['election/campaign.js', 'leadershipTransfer: campaign.leadershipTransfer,', 'leadershipTransfer: false,']],
  },
  {
    name: 'transfer-while-proposing',
    description: 'A leader keeps appending entries during a transfer, and its successor falls behind.',
    rule: 'A leader appends no entries during a leadership transfer.',
    source: 'dissertation §3.10',
    edits: [['leadership/propose.js', "if (leadership.transfer !== undefined)\n        return 'transferring';", '']],
  },
  {
    name: 'transfer-before-caught-up',
    description: 'The target of a leadership transfer starts an election with an incomplete log.',
    rule: 'A leader tells its successor to start an election only after the successor has the whole log.',
    source: 'dissertation §3.10',
    edits: [[transfer, 'target.matchIndex < raft.log.lastIndex', 'false']],
  },
  {
    name: 'transfer-never-aborted',
    description: 'A leader waits forever for its successor.',
    rule: 'A leader aborts a leadership transfer that has not completed within an election timeout.',
    source: 'dissertation §3.10',
    breaks: 'Liveness',
    edits: [[transfer, 'if (raft.now >= transfer.abortAt) {', 'if (false) {']],
  },
  {
    name: 'lease-outlives-hand-over',
    description: 'A leader relies on its lease while its successor is being elected.',
    rule: 'A leadership transfer ends the leader’s lease.',
    source: 'etcd-io/raft#99',
    breaks: 'Leader Lease',
    edits: [['state/leadership.js', 'if (this.transfer !== undefined)\n            return 0;', '']],
  },
  {
    name: 'hung-disk-leads-on',
    description: 'A leader remains the leader while its disk hangs.',
    rule: 'A leader whose disk hangs transfers leadership.',
    source: 'hashicorp/raft#503',
    edits: [[diskSpeed, 'return isStalled && raft.commitIndex > durableIndex;', 'return false;']],
  },
  {
    name: 'slow-disk-leads-on',
    description: 'When a disk latency limit is set, a write that hangs is not detected.',
    rule: 'A leader whose disk hangs also transfers leadership when a disk latency limit is set.',
    edits: [[diskSpeed, 'return isStalled || isOftenSlow;', 'return isOftenSlow;']],
  },
  {
    name: 'often-slow-disk-leads-on',
    description: 'A leader remains the leader although its writes are repeatedly slow.',
    rule: 'A leader whose writes are repeatedly slow transfers leadership.',
    edits: [[diskSpeed, 'return isStalled || isOftenSlow;', 'return isStalled;']],
  },
  {
    name: 'slow-successor-is-chosen',
    description: 'A leader with a slow disk transfers leadership to another replica with a slow disk.',
    rule: 'A leader does not transfer leadership to a replica whose disk is also slow.',
    edits: [['leadership/successors.js', '&& isQuickToLead(raft, follower)', '']],
  },
  {
    name: 'slow-write-forgotten',
    description: 'One fast write hides all earlier slow writes.',
    rule: 'A slow write restarts the period for which a replica must be stable, even if a fast write follows.',
    edits: [['leadership/transfer-policy.js', 'noteSlowWrites(raft, leadership);', '']],
  },
  {
    name: 'hand-over-without-the-driver',
    description: 'The Raft core transfers leadership while the application is still working as the leader.',
    rule: 'A driver that manages leadership transfers stops its work before a transfer begins.',
    edits: [['leadership/transfer-policy.js', 'raft.options.driverHandsOver === true', 'false']],
  },
  {
    name: 'lower-priority-takes-over',
    description: 'A leader transfers leadership to a follower of any priority.',
    rule: 'A transfer by priority goes only to a replica with a higher priority.',
    breaks: 'Stable Leader',
    edits: [[takeover, 'raft.priorityOf(follower.peer) > raft.priorityOf(raft.id)', 'true']],
  },
  {
    name: 'unsteady-rival-takes-over',
    description: 'A replica with a higher priority takes over as soon as it is back.',
    rule: 'A replica with a higher priority must be stable for some time before it takes over.',
    breaks: 'Stable Leader',
    edits: [[takeover, 'return isSteady && isCaughtUp;', 'return isCaughtUp;']],
  },
  {
    name: 'take-over-before-caught-up',
    description: 'A leader offers leadership to a replica with a higher priority that lags behind.',
    rule: 'A replica takes over by priority only if it has every committed entry.',
    breaks: 'Stable Leader',
    edits: [[takeover, 'const isCaughtUp = follower.matchIndex >= raft.commitIndex;', 'const isCaughtUp = true;']],
  },
  {
    name: 'take-over-by-a-flapping-link',
    description: 'A replica with an intermittent connection counts as stable.',
    rule: 'After a replica has been unresponsive, the period for which it must be stable starts again.',
    breaks: 'Stable Leader',
    edits: [['tick-leader.js', 'if (!isInContact(raft, follower))\n                follower.lostContact();', ';']],
  },
  {
    name: 'leadership-offers-without-backoff',
    description: 'A leader keeps offering leadership at the same rate to a replica that cannot win.',
    rule: 'After a failed transfer, a leader waits twice as long before it offers leadership to that replica again.',
    breaks: 'Stable Leader',
    edits: [
      [
        'state/takeover-patience.js',
        'this.stableMs * 2 ** Math.min(doublingsMax, this.failuresOf(peer, now))',
        'this.stableMs',
      ],
    ],
  },
]);
