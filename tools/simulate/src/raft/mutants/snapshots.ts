import { mutantsIn } from '../../mutants/mutant.js';

const install = 'snapshot/install-snapshot.js';
const incoming = 'state/incoming-snapshot.js';

const source = 'Raft §7';

export const snapshots = mutantsIn('libs/raft/dist', { source, breaks: 'State Machine Safety' }, [
  {
    name: 'snapshot-over-newer-log',
    description: 'A delayed snapshot reverts the state.',
    rule: 'A replica does not install a snapshot whose entries it has already committed.',
    edits: [[install, 'if (request.snapshotIndex <= raft.commitIndex) {', 'if (false) {']],
  },
  {
    name: 'snapshot-without-term-check',
    description: 'A replica keeps the entries after a snapshot although its log conflicts with the snapshot.',
    rule: 'A replica keeps the entries after a snapshot only if its log matches the snapshot.',
    breaks: 'Log Matching',
    edits: [
      [
        'log/log-view.js',
        'const agrees = this.termAt(snapshot.index) === snapshot.term;',
        'const agrees = this.termAt(snapshot.index) !== undefined;',
      ],
    ],
  },
  {
    name: 'snapshot-drops-suffix',
    description: 'Installing a snapshot deletes the entries that follow it.',
    rule: 'A replica keeps the entries after a matching snapshot, because it may have acknowledged them.',
    breaks: 'Durable Matches',
    edits: [
      ['log/log-view.js', 'const agrees = this.termAt(snapshot.index) === snapshot.term;', 'const agrees = false;'],
    ],
  },
  {
    name: 'snapshot-confirmed-before-durable',
    description: 'A follower acknowledges a snapshot that it is still writing to disk.',
    rule: 'A follower writes a snapshot to disk before it acknowledges the snapshot.',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        install,
        'nextOffset: request.totalBytes, after: raft.durability.nextSequence',
        'nextOffset: request.totalBytes, after: 0',
      ],
    ],
  },
  {
    name: 'snapshot-mixed-chunks',
    description: 'A follower joins snapshot chunks in the order of arrival, without checking them.',
    rule: 'A follower assembles a snapshot only from all the chunks of that snapshot, in order.',
    edits: [
      [
        incoming,
        'if (offset !== this.received || offset + chunk.byteLength > this.bytes.byteLength)',
        'if (offset + chunk.byteLength > this.bytes.byteLength || this.isComplete)',
      ],
      [incoming, 'if (crc32(this.bytes) !== this.about.checksum)', 'if (false)'],
    ],
  },
  {
    name: 'snapshot-checksum-ignored',
    description: 'A follower installs a corrupt snapshot.',
    rule: 'A follower does not install a snapshot that arrived corrupt.',
    source: 'nats-server#7556',
    edits: [[incoming, 'if (crc32(this.bytes) !== this.about.checksum)', 'if (false)']],
  },
  {
    name: 'compacted-too-far',
    description: 'Compaction deletes entries that no snapshot covers.',
    rule: 'The log is compacted up to the snapshot, not up to the commit index.',
    edits: [
      [
        'snapshot/compact-log.js',
        'raft.membership.compactedThrough(taken.index);',
        'raft.membership.compactedThrough(taken.index); raft.log.compactThrough(raft.commitIndex);',
      ],
    ],
  },
  {
    name: 'restore-forgotten',
    description: 'A snapshot replaces the log, but the state machine keeps its old state.',
    rule: 'An installed snapshot replaces the contents of the state machine.',
    edits: [[install, 'raft.out.restore = snapshot;', '']],
  },
  {
    name: 'session-table-not-in-snapshot',
    description: 'A restored replica applies a repeated command again.',
    rule: 'The session table is part of the state.',
    source: 'dissertation §6.3',
    edits: [['testing/workload/session-machine.js', 'sessions: [...this.sessions] }));', 'sessions: [] }));']],
  },
  {
    name: 'damage-cut-off',
    description: 'A replica truncates its log at the corrupt entry and continues.',
    rule: 'A replica sets a corrupt log aside as a whole, because truncating it would lose acknowledged entries.',
    source: 'docs/internals/decisions.md#a-member-is-identified-by-its-name-and-its-log-store',
    breaks: 'Durable Matches',
    edits: [
      [
        'testing/simulated-disk.js',
        'if (this.durable.isDamaged)\n            this.replaceStore();',
        'if (this.durable.isDamaged)\n            this.durable.cutAtDamage();',
      ],
      [
        'testing/simulated-disk.js',
        'damageAt(place) {',
        'cutAtDamage() { this.entries.length = Math.min(this.entries.length, Math.max(0, this.damagedIndex - this.base - 1)); this.damagedIndex = undefined; }\n    damageAt(place) {',
      ],
    ],
  },
  {
    name: 'driver-sends-before-durable',
    description: 'The driver sends every message immediately.',
    rule: 'The driver sends a message only after the batch that it depends on is durable.',
    source: 'Raft, figure 2',
    breaks: 'Persisted Before Sent',
    edits: [
      [
        'testing/simulated-replica.js',
        'if (envelope.after <= this.durableSequence)\n                this.environment.send(envelope);',
        'if (true)\n                this.environment.send(envelope);',
      ],
    ],
  },
]);
