import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/internals/protocols.md#handing-over-from-a-faulty-machine';
const spec = 'group/placement/lasting-faults.integration';

/** Mutants of the code that keeps a group working while one machine has a lasting fault. */
export const placement = mutantsIn('libs/leader/src', { source, breaks: 'Liveness' }, [
  {
    name: 'unreachable-leader-stays',
    description: 'A leader that no member can call keeps leading.',
    rule: 'A leader hands over to a better connected member.',
    where: `${spec} › if it cannot be called`,
    edits: [['group/placement/placement-policy.ts', 'betterConnected(leader, situation);', '[];']],
  },
  {
    name: 'distant-leader-stays',
    description: 'A leader keeps leading although only its own link to the server is slow.',
    rule: 'A leader hands over to a member that reads much more quickly.',
    where: `${spec} › if its server gradually takes 700 ms`,
    edits: [['group/placement/better-placed.ts', 'readMs < slowReadMs', 'true']],
  },
  {
    name: 'leader-calls-no-follower',
    description: 'A leader with an unreachable address never learns of it.',
    rule: 'The leader calls the followers too.',
    where: `${spec} › if it cannot be called`,
    edits: [
      [
        'group/placement/placement-monitor.ts',
        'void peer.exchangeIfDue',
        'if (!this.isLeader) void peer.exchangeIfDue',
      ],
    ],
  },
  {
    name: 'minority-deposes',
    description: 'The broken links of a minority move the leadership.',
    rule: 'A majority must agree that the leader is poorly connected.',
    where: `${spec} › if a minority cannot call it`,
    edits: [['group/placement/better-placed.ts', '> memberCount / 2', '> 0']],
  },
  {
    name: 'successor-no-better',
    description: 'Leadership moves although all links are equally slow.',
    rule: 'A majority must reach the successor much more quickly.',
    where: `${spec} › if all links are slow`,
    edits: [['group/placement/better-placed.ts', 'witness === successor ||', 'true ||']],
  },
  {
    name: 'commits-compared-with-reads',
    description: 'Slow commits depose every leader in turn.',
    rule: 'Reads are compared with reads.',
    where: `${spec} › if only commits are slow`,
    edits: [['group/placement/better-placed.ts', '?.serverReadMs ?? 0', '?.serverCallMs ?? 0']],
  },
  {
    name: 'lucky-read-deposes',
    description: 'Random delays behind a busy pooler move the leadership.',
    rule: 'Nearly all recent reads of the successor must be quick.',
    where: `${spec} › either short or long`,
    edits: [['group/placement/placement-monitor.ts', 'this.read.reliableMs(', 'this.read.ms(']],
  },
  {
    name: 'brief-fault-deposes',
    description: 'A forgotten connection costs a change of leader.',
    rule: 'The fault must last for 5 s.',
    where: `${spec} › if its connections are forgotten`,
    edits: [['group/placement/placement-policy.ts', '!hasLasted ||', '']],
  },
  {
    name: 'brief-faults-add-up',
    description: 'One failed call in each direction counts as a lasting fault.',
    rule: 'Each direction is timed separately.',
    where: `${spec} › if its connections are forgotten`,
    edits: [['group/placement/placement-policy.ts', 'since + lastingMs', 'since']],
  },
  {
    name: 'handovers-never-back-off',
    description: 'A fault that follows the leadership keeps moving it.',
    rule: 'Handovers back off until one helps.',
    where: `${spec} › backs off`,
    edits: [['group/placement/placement-policy.ts', 'this.pause.failed(now);', '']],
  },
  {
    name: 'priority-restores-faulty-member',
    description: 'A member that cannot call the others takes over again because of its priority.',
    rule: 'A poorly connected member receives no transfer.',
    where: `${spec} › if it cannot call`,
    edits: [['group/placement/placement-monitor.ts', 'busyMs: 0 }).length > 0', 'busyMs: 0 }).length < 0']],
  },
  {
    name: 'leader-always-probes',
    description: 'Behind a busy pooler, the leader’s reads delay the renewal of its lease.',
    rule: 'The leader measures its reads only if a follower’s are quick.',
    where: `${spec} › adds no reads`,
    edits: [['group/placement/placement-monitor.ts', 'advantage * serverReadMs <= leaderMs', 'true']],
  },
  {
    name: 'isolated-leader-stays',
    description: 'A leader that reaches only its server keeps leading.',
    rule: 'An isolated leader gives the other members a chance.',
    where: `${spec} › if it has no contact`,
    edits: [['group/placement/placement-monitor.ts', 'isIsolated: this.isIsolated()', 'isIsolated: false']],
  },
  {
    name: 'isolated-leader-keeps-resigning',
    description: 'The last running member steps down again and again.',
    rule: 'An isolated leader steps down only once.',
    where: `${spec} › only once`,
    edits: [['group/placement/placement-policy.ts', 'this.hasHadContact = false;', '']],
  },
  {
    name: 'busy-leader-deposed',
    description: 'A leader blames its link for delays that its own work causes.',
    rule: 'The delay of a busy event loop is discounted.',
    where: `${spec} › if its own work`,
    edits: [['group/placement/placement-monitor.ts', 'busyMs: this.delays.busyMs', 'busyMs: 0']],
  },
  {
    name: 'stopped-leader-excused',
    description: 'A leader whose process is mostly stopped counts as busy.',
    rule: 'Only a process that uses the CPU gets the discount.',
    where: `${spec} › mostly stopped`,
    edits: [['group/placement/own-delays.ts', 'busyShare = 0.25', 'busyShare = 0']],
  },
  {
    name: 'unfit-successor-chosen',
    description: 'A leader steps down for a member that cannot serve.',
    rule: 'The successor must be fit to lead.',
    where: `${spec} › does not depose`,
    edits: [['group/placement/placement-policy.ts', '({ canLead }) => canLead', '() => true']],
  },
  {
    name: 'repeat-on-dead-connection',
    description: 'A repeated call takes another connection that a firewall has forgotten.',
    rule: 'A repeated call uses a new connection.',
    where: 'directory/attempt › new connection',
    edits: [['directory/attempt.ts', 'isRepeat: ordinal > number', 'isRepeat: false']],
  },
  {
    name: 'dead-connections-kept',
    description: 'After a timeout, later calls use the other dead connections.',
    rule: 'A timeout closes the idle connections to that member.',
    where: 'wire/calls/stale-connections.integration › use none of the old',
    edits: [['wire/calls/member-calls.ts', 'signal.aborted && ', 'false && ']],
  },
]);
