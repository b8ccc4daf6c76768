import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/internals/decisions.md#a-member-with-an-empty-data-folder-queries-its-peers-before-it-votes';

/** Mutants of the code that decides whether an empty data directory means a new group or a lost disk. */
export const starts = mutantsIn('libs/leader/src', { source, breaks: 'Durability' }, [
  {
    name: 'member-with-empty-folder-votes',
    description: 'A member that has lost its folder votes immediately.',
    rule: 'A member with an empty folder queries the other members before it votes.',
    where: 'group/runtime/lost-stores',
    edits: [
      [
        'group/runtime/opening.ts',
        "if (ports.queryHistory === undefined || config.firstStart === 'assumeNew')",
        'if (true)',
      ],
    ],
  },
  {
    name: 'new-group-by-majority',
    description: 'A majority with empty folders creates the group again.',
    rule: 'A group is new only if all other members report that they have no log.',
    where: 'group/runtime/lost-stores',
    edits: [['group/runtime/first-start.ts', 'if (silent.length === 0)', 'if (silent.length <= others.length / 2)']],
  },
  {
    name: 'existing-log-report-ignored',
    description: 'A member’s report that it has a log is ignored.',
    rule: 'One member with a log proves that the group exists.',
    where: 'group/runtime/lost-stores',
    edits: [
      ['group/runtime/first-start.ts', "peers[position]?.history === 'some'", 'peers[position]?.history === undefined'],
    ],
  },
  {
    name: 'first-members-not-remembered',
    description: 'A founding member that starts late is treated as having lost its log.',
    rule: 'A member that had no log when the group was created is not treated as having lost one.',
    breaks: 'Liveness',
    where: 'group/runtime/lost-stores',
    edits: [
      [
        'group/runtime/first-start.ts',
        'beganWith?.includes(bootId)',
        'beganWith?.includes(`${bootId} of another day`)',
      ],
    ],
  },
  {
    name: 'rounds-of-answers-mixed',
    description: 'A mix of old and new responses makes a group look new.',
    rule: 'Responses from different rounds are not combined, because a member may have been elected in between.',
    where: 'group/runtime/lost-stores',
    edits: [
      [
        'group/runtime/first-start.ts',
        'others.map((member) => query(member).catch(',
        "others.map((member) => (seen.get(member) ?? query(member).then((peer) => (peer.history === 'none' && seen.set(member, Promise.resolve(peer)), peer))).catch(",
      ],
      [
        'group/runtime/first-start.ts',
        "  let reported = '';",
        "  let reported = '';\n  const seen = new Map<GroupMember, Promise<PeerHistory>>();",
      ],
    ],
  },
  {
    name: 'lost-store-keeps-its-name',
    description: 'An empty log store votes in place of the voter whose log is lost.',
    rule: 'The replacement of a lost log store gets its own durable id, and does not count as the voter.',
    where: 'group/runtime/lost-stores',
    edits: [
      [
        'group/runtime/first-start.ts',
        'const storeId = await store.identify();\n    return { ...stored, storeId };',
        'return stored;',
      ],
    ],
  },
  {
    name: 'vote-of-a-running-term-free',
    description: 'A member may vote again in a term that it has forgotten.',
    rule: 'A member that has lost its log acts as if it had already voted in the term that the others report.',
    breaks: 'One Leader',
    where: 'group/runtime/lost-stores',
    edits: [['group/runtime/first-start.ts', 'if (found.term === 0) return stored;', 'return stored;']],
  },
  {
    name: 'waiting-member-reports-existing-group',
    description: 'Members of a new group tell each other that it exists.',
    rule: 'A member that is still querying the others reports that it knows of no log.',
    breaks: 'Liveness',
    where: 'group/runtime/lost-stores',
    edits: [
      [
        'group/runtime/group-replica.ts',
        "if (this.driver === undefined) return 'none';",
        "if (this.driver === undefined) return 'unknown';",
      ],
    ],
  },
  {
    name: 'lost-store-denies-the-group',
    description: 'A member that has lost its log reports that the group has none.',
    rule: 'A member that knows that it lost its log reports that its group has a log.',
    where: 'group/runtime/lost-stores',
    edits: [['group/runtime/group-replica.ts', 'this.lostStore || this.driver.status()', 'this.driver.status()']],
  },
  {
    name: 'waiting-member-campaigns',
    description: 'A member starts an election while it is still querying the others.',
    rule: 'A member that does not know whether its group is new rejects nominations.',
    where: 'group/runtime/lost-stores',
    edits: [
      [
        'group/runtime/group-replica.ts',
        "if (this.isOpen && this.driver === undefined) return 'it does not know yet whether its group is new';",
        '',
      ],
    ],
  },
]);
