import type { CacheMove } from './small-cache.js';
import type { RaftMove } from './small-raft.js';
import type { StoreMove } from './small-store.js';
import type { Detail, SmallWorld } from './small-world.js';

export interface Chapter<Kind extends string = string> {
  /** The planted bug that takes the rule out. Sentence and source are the bug's. */
  readonly bug: string;
  /** The kinds of moves that the search may make. */
  readonly moves: readonly Kind[];
  /** The promise that breaks in the end. A campaign may catch the bug earlier, under another name. */
  readonly harm: string;
  readonly why: string;
  /** What this lesson is about, although the other lessons of its subject omit it. */
  readonly detail?: Detail;
}

export interface Subject {
  readonly title: string;
  /** The campaigns whose planted bugs remove its rules. */
  readonly campaigns: readonly string[];
  readonly world: () => Promise<SmallWorld>;
  /** Tells the reader which events the recordings omit. */
  readonly leftOut: (detail: Detail | undefined) => string;
  readonly chapters: readonly Chapter[];
}

const raft: readonly Chapter<RaftMove['kind']>[] = [
  {
    bug: 'quorum-of-half',
    moves: ['stand once'],
    harm: 'Election Safety',
    why: 'Any two majorities share a replica, and everything in Raft rests on that one witness. Half of three, rounded down, is one: each replica can elect itself without asking anybody.',
  },
  {
    bug: 'two-votes-a-term',
    moves: ['stand', 'two stand'],
    harm: 'Election Safety',
    why: 'Two candidates of one term both need the replica that their majorities share. If it says yes twice, both win, and each takes writes for the same places of the log.',
  },
  {
    bug: 'vote-sent-before-durable',
    moves: ['stand', 'stand, voters lose power'],
    harm: 'Election Safety',
    why: 'A vote that is only in memory is forgotten in a crash, but the candidate has counted it. The voter comes back and votes again in the same term. With the rule, a vote that never reached the disk never left either.',
  },
  {
    bug: 'no-up-to-date-check',
    moves: ['stand', 'stand and write'],
    harm: 'Leader Completeness',
    why: 'A leader makes all logs like its own, so it must have every committed entry before it is elected. Every majority has a replica with that entry, and that replica must refuse a candidate that is behind.',
  },
  {
    bug: 'up-to-date-by-length',
    moves: ['stand', 'stand and write', 'stand, write and crash'],
    harm: 'Leader Completeness',
    why: 'A leader can append entries that no follower receives. Its log is then as long as the others, and still lacks what its successor has committed. Only the term of the last entry tells the two apart.',
  },
  {
    bug: 'no-consistency-check',
    moves: ['stand', 'stand and write', 'stand and write alone'],
    harm: 'State Machine Safety',
    why: 'A follower may hold an entry of a deposed leader. With each new entry the leader names the one before it, and the follower refuses if its own is of another term. Without that check the wrong entry stays in the log, and is applied.',
  },
  {
    bug: 'acknowledged-before-durable',
    moves: ['stand', 'write, followers lose power'],
    harm: 'Leader Completeness',
    why: 'The leader counts confirmations to know that an entry is safe on a majority. A follower that confirms from memory and then loses power has made that count wrong: a majority without the entry can elect a leader.',
  },
  {
    bug: 'own-log-counted-before-durable',
    moves: ['stand', 'write, leader loses power'],
    harm: 'Leader Completeness',
    why: 'A leader may send an entry while its own disk is still writing it. It must not count itself until then, or the entry is committed on one disk of three, and the other two can elect a leader.',
  },
  {
    bug: 'old-term-commit',
    moves: ['stand', 'stand, write and crash', 'stand, copy old entries and crash'],
    harm: 'Leader Completeness',
    why: 'Being on a majority is not enough. Voters compare the terms of last entries, so a replica that holds a lone entry of term 2 beats a majority that holds one of term 1, and overwrites it. An old entry is safe only when an entry of the leader’s own term follows it on a majority. In both runs x=1 is overwritten; with the rule, it had never been committed.',
  },
  {
    bug: 'read-without-quorum',
    moves: ['stand and write', 'read'],
    harm: 'Linearizable Reads',
    why: 'A leader cannot know that it still leads: the others may have elected a successor and committed more. Before it answers a read, it asks a majority whether they still follow it.',
  },
  {
    bug: 'read-before-own-term-commit',
    moves: ['stand, write, commit notice lost', 'stand and read'],
    detail: 'no-op entries',
    harm: 'Linearizable Reads',
    why: 'A new leader has every committed entry, but does not know yet which of its entries those are. It learns that by committing one of its own term, and a read has to wait until then.',
  },
];

const orders: readonly Chapter<StoreMove['kind']>[] = [
  {
    bug: 'key in hand not joined',
    moves: ['second click'],
    harm: 'Sold Once',
    why: 'The log knows a key only when its order is recorded. A second click can arrive before that, so the leader must also look among the orders that it is still working on.',
  },
  {
    bug: 'retry with a new key',
    moves: ['leader dies'],
    harm: 'Sold Once',
    why: 'A frontend that gets no answer cannot tell a lost request from a lost answer, so it asks again. Only the key lets the leader see that this is the order it has already.',
  },
  {
    bug: 'repeated sale sold again',
    moves: ['broken connection'],
    harm: 'Sold Once',
    why: 'The leader has the same doubt about the catalog, and repeats a sale that was not answered. The catalog must know the sale by its number, and repeat its answer instead of the sale.',
  },
  {
    bug: 'session forgets what it sold',
    moves: ['leader dies'],
    harm: 'Sold Once',
    why: 'A toy is sold first, and its order recorded afterwards. If the leader dies in between, only the catalog knows of the sale. It must tell the next leader, or the repeated order is taken for a new one.',
  },
  {
    bug: 'sale recorded as often as it is proposed',
    moves: ['lost entries'],
    detail: 'replication',
    harm: 'Placed If Sold',
    why: 'A proposal that has timed out is still in the leader’s log, and may yet be committed beside its repetition. Every replica must skip a sale whose number it has applied.',
  },
  {
    bug: 'doubt forgotten',
    moves: ['lost answer'],
    harm: 'Nothing Placed',
    why: 'When an attempt got no answer, the order may have been placed, whatever later attempts meet. The shopper must hear that the outcome is unknown, and ask again under the same key.',
  },
  {
    bug: 'sale in doubt called not placed',
    moves: ['catalog dies'],
    harm: 'Nothing Placed',
    why: 'A catalog that refuses connections sells nothing now, but it may have sold the toy just before it died. The leader must hold on to the order until the catalog is back and says what became of it.',
  },
];

const cache: readonly Chapter<CacheMove['kind']>[] = [
  {
    bug: 'stores whatever a load brings, whether an invalidation overtook it or not',
    moves: ['look', 'sale', 'slow look', 'heal'],
    harm: 'Fresh Reads',
    why: 'The owner’s answer is under way when the toy is sold. The DELETE overtakes it and finds nothing to drop; then the cache fills itself from before the sale. With the rule, the cache remembers the version of the DELETE, throws the older answer away, and asks again.',
  },
  {
    bug: 'lets those who come after an invalidation join the load from before it',
    moves: ['look', 'sale', 'slow look', 'heal'],
    harm: 'Fresh Reads',
    why: 'Shoppers who miss the cache together share one load. A shopper who comes after a sale must not share a load from before it, even if its answer is never stored.',
  },
  {
    bug: 'acknowledges orders without waiting for the caches',
    moves: ['look', 'sale', 'cut'],
    harm: 'Fresh Reads',
    why: 'A DELETE that is sent has not arrived. Until the cache confirms it, or its lease has run out, the cache may show the old stock, so the buyer has to wait. In both runs the old stock is shown; with the rule, nobody has been told of a sale yet.',
  },
  {
    bug: 'serves entries without a lease',
    moves: ['look', 'sale', 'cut', 'wait'],
    harm: 'Fresh Reads',
    why: 'The owner cannot wait for ever for a cache that is cut off. It waits until the lease has run out, and relies on the cache to stop answering then. With the rule, the cache asks the owner, and rather shows nothing than old stock.',
  },
  {
    bug: 'acknowledges right after a restart of the owner',
    moves: ['look', 'sale', 'restart'],
    harm: 'Fresh Reads',
    why: 'A restarted owner does not know which caches hold leases, so it sends them no DELETE. It must acknowledge nothing until every lease of its earlier life has run out. In both runs the old stock is shown; with the rule, nobody has been told of a sale yet.',
  },
  {
    bug: 'keeps the entries when it registers anew',
    moves: ['look', 'sale', 'restart', 'wait'],
    harm: 'Fresh Reads',
    why: 'While the owner does not know a cache, it sends it no DELETE. A cache that registers anew cannot tell what it has missed, so it must drop everything.',
  },
];

/** The rules that a small world can show, in the order in which they are best learned. */
export const lecture: readonly Subject[] = [
  {
    title: 'Raft',
    campaigns: ['raft'],
    world: async () => (await import('./small-raft.js')).smallRaft,
    leftOut: (detail) =>
      detail === 'no-op entries'
        ? 'Elections start without a pre-vote. Every new leader appends a no-op entry.'
        : 'Elections start without a pre-vote. The no-op entry that each new leader appends is not shown, so the log indexes have gaps.',
    chapters: raft,
  },
  {
    title: 'Exactly-once orders',
    campaigns: ['orders'],
    world: async () => (await import('./small-store.js')).smallStore,
    leftOut: (detail) =>
      detail === 'replication'
        ? 'Heartbeats, cache invalidations and earlier log entries are not shown.'
        : 'Raft’s messages and logs, and cache invalidations, are not shown.',
    chapters: orders,
  },
  {
    title: 'The coherent cache',
    campaigns: ['cache-modules', 'cache'],
    world: async () => (await import('./small-cache.js')).smallCache,
    leftOut: () => 'The heartbeats that renew the lease are not shown.',
    chapters: cache,
  },
];
