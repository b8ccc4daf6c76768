import { mutantsIn } from '../mutants/mutant.js';

/** The bugs in the rules for nested loads, and for reads that precede a load. */
export const nestedLoadMutants = mutantsIn(
  'libs/cache/dist',
  { source: 'docs/internals/protocols.md#several-instances', breaks: 'Acknowledged' },
  [
    {
      name: 'keeps-dependents',
      likelySeed: 2,
      where: 'nested',
      description: 'An invalidation keeps the entries that were built from its key.',
      rule: 'An entry depends on the keys that its load read.',
      edits: [['core/held-entries.js', 'visit(dependents, source);', '']],
    },
    {
      name: 'collection-keeps-dependents',
      likelySeed: 42,
      where: 'nested',
      description: 'The invalidation of a collection keeps the entries that were built from its keys.',
      rule: 'An entry depends on the collections of the keys that its load read.',
      edits: [['core/held-entries.js', 'visit(dependents, wholeCollection(collectionOf(source)));', '']],
    },
    {
      name: 'depends-on-hits-only',
      likelySeed: 2,
      where: 'nested',
      description: 'A load does not depend on a key that it missed.',
      rule: 'A miss counts as a read of the key.',
      edits: [
        ['serving/nested-reads.js', 'add(load, baseTargetOf(key), readAt);', ''],
        [
          'serving/nested-reads.js',
          'innermost.read(runtime, entry);',
          'innermost.read(runtime, entry); add(load, baseTargetOf(key), readAt);',
        ],
      ],
    },
    {
      name: 'depends-on-one-level',
      likelySeed: 2,
      where: 'nested',
      description: 'A load does not inherit the dependencies of the entries that it reads.',
      rule: 'Dependencies are transitive.',
      edits: [['serving/nested-reads.js', 'entry.sources ?? []', '[]']],
    },
    {
      name: 'stores-outdated-dependent',
      likelySeed: 2,
      where: 'nested',
      description: 'A load is stored although a key that it read has changed since.',
      rule: 'An invalidation voids the loads that have read its key.',
      edits: [['core/coherent-cache.js', 'outdatedFrom(cache.history, result.sources) < Infinity', 'false']],
    },
    {
      name: 'joins-outdated-dependent',
      likelySeed: 38,
      where: 'nested',
      description: 'A caller shares a load that read an inner key before a write.',
      rule: 'A caller loads again if a shared load has read a key that has changed.',
      edits: [['serving/read-through.js', 'outdatedFrom(history, entry.sources) < since', 'false']],
    },
    {
      name: 'counts-from-look-up',
      where: 'pages',
      description: 'A load stores data that a guard read before a write.',
      rule: 'A load counts as started when its request arrived.',
      edits: [['serving/read-through.js', 'given.since ?? arrive(runtime)', 'arrive(runtime)']],
    },
    {
      name: 'stores-outdated-group',
      where: 'pages',
      description: 'A load is stored although one of its groups was invalidated while it ran.',
      rule: 'A completed load is checked for invalidations of its groups.',
      edits: [['core/coherent-cache.js', 'if (since === undefined)', 'if (true)']],
    },
    {
      name: 'joins-outdated-group',
      where: 'pages',
      description: 'A caller shares a load that began before one of its groups was invalidated.',
      rule: 'A caller loads again if it joined a load after a group of that load was invalidated.',
      edits: [['serving/read-through.js', 'load.isInChangedGroup && anyGroupAt > load.firstReadAt', 'false']],
    },
  ],
);
