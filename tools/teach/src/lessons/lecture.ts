import type { CacheMove } from './small-cache.js';
import type { RaftMove } from './small-raft.js';
import type { StoreMove } from './small-store.js';
import type { Detail, SmallWorld } from './small-world.js';

/** A lesson that shows what breaks without one protocol rule. Add new ones to a list below, such as `raft`. */
export interface Chapter<Kind extends string = string> {
  /** The name of the injected bug that disables the rule being taught. The lesson uses its description and source. */
  readonly bug: string;
  /** The kinds of simulated actions that may be combined in the search for a run that exposes the lesson's bug. */
  readonly moves: readonly Kind[];
  /** The guarantee that the lesson shows being violated. A regular simulation of the bug may hit another first. */
  readonly harm: string;
  /** The lesson's text on why the protocol needs the rule that it demonstrates. */
  readonly why: string;
  /** A kind of event that the replays of simulated runs normally hide, but that this lesson needs to show. */
  readonly detail?: Detail;
}

export interface Subject {
  readonly title: string;
  /** The names of the simulations that define the injected bugs which this subject's lessons use. */
  readonly campaigns: readonly string[];
  readonly world: () => Promise<SmallWorld>;
  /** Returns a note for the student on which events the replay of a simulated run hides. */
  readonly leftOut: (detail: Detail | undefined) => string;
  readonly chapters: readonly Chapter[];
}

const raft: readonly Chapter<RaftMove['kind']>[] = [
  {
    bug: 'quorum-of-half',
    moves: ['stand once'],
    harm: 'Election Safety',
    why: 'Raft relies on the fact that any two majorities have a replica in common. Half of three, rounded down, is one, so each replica can elect itself without any other vote.',
  },
  {
    bug: 'two-votes-a-term',
    moves: ['stand', 'two stand'],
    harm: 'Election Safety',
    why: 'Two candidates in the same term both need the vote of the replica that their majorities have in common. If it votes for both, both win, and each accepts writes for the same log indexes.',
  },
  {
    bug: 'vote-sent-before-durable',
    moves: ['stand', 'stand, voters lose power'],
    harm: 'Election Safety',
    why: 'A crash erases a vote that is only in memory, but the candidate has already counted it. The voter restarts and votes again in the same term. With the rule, a vote that never reached the disk was never sent.',
  },
  {
    bug: 'no-up-to-date-check',
    moves: ['stand', 'stand and write'],
    harm: 'Leader Completeness',
    why: 'A leader overwrites the other logs to match its own, so it must have every committed entry before it is elected. Every majority contains a replica with that entry, and that replica must reject a candidate whose log is behind.',
  },
  {
    bug: 'up-to-date-by-length',
    moves: ['stand', 'stand and write', 'stand, write and crash'],
    harm: 'Leader Completeness',
    why: 'A leader can append entries that no follower receives. Its log is then as long as the others, but it lacks the entries that its successor has committed. Only the term of the last entry distinguishes the two logs.',
  },
  {
    bug: 'no-consistency-check',
    moves: ['stand', 'stand and write', 'stand and write alone'],
    harm: 'State Machine Safety',
    why: 'A follower may have an entry from a deposed leader. Each AppendEntries request names the preceding entry (prevLogIndex and prevLogTerm), and the follower rejects the request if its own entry at that index has a different term. Without that check, the wrong entry stays in the log and is applied.',
  },
  {
    bug: 'acknowledged-before-durable',
    moves: ['stand', 'write, followers lose power'],
    harm: 'Leader Completeness',
    why: 'The leader counts acknowledgements to determine that an entry is stored on a majority. If a follower acknowledges an entry that is only in memory and then loses power, that count is wrong. A majority without the entry can then elect a leader.',
  },
  {
    bug: 'own-log-counted-before-durable',
    moves: ['stand', 'write, leader loses power'],
    harm: 'Leader Completeness',
    why: 'A leader may send an entry while it is still writing that entry to its own disk. It must not count itself until the write is complete. Otherwise the entry is committed while it is on only one of three disks, and the other two replicas can elect a leader.',
  },
  {
    bug: 'old-term-commit',
    moves: ['stand', 'stand, write and crash', 'stand, copy old entries and crash'],
    harm: 'Leader Completeness',
    why: 'An entry is not safe just because a majority stores it. Voters compare the terms of the last entries, so a replica that alone has an entry of term 2 can be elected by a majority whose last entry is of term 1. It then overwrites that entry. An entry of an earlier term is safe only when a majority also stores a later entry of the leader’s own term. In both runs x=1 is overwritten; with the rule, it had never been committed.',
  },
  {
    bug: 'read-without-quorum',
    moves: ['stand and write', 'read'],
    harm: 'Linearizable Reads',
    why: 'A leader cannot know by itself that it is still the leader: the other replicas may have elected a successor and committed more entries. Before it serves a read, it checks that a majority still follows it.',
  },
  {
    bug: 'read-before-own-term-commit',
    moves: ['stand, write, commit notice lost', 'stand and read'],
    detail: 'no-op entries',
    harm: 'Linearizable Reads',
    why: 'A new leader has every committed entry, but it does not know yet which of its entries are committed. It finds out by committing an entry of its own term, and reads must wait until then.',
  },
];

const orders: readonly Chapter<StoreMove['kind']>[] = [
  {
    bug: 'concurrent requests with one key both sold',
    moves: ['second click'],
    harm: 'Sold Once',
    why: 'The log contains an idempotency key only after its order is recorded. A second click can arrive before that, so the leader must also check the orders that are still in flight.',
  },
  {
    bug: 'retry with a new key',
    moves: ['leader dies'],
    harm: 'Sold Once',
    why: 'A frontend that receives no response cannot distinguish a lost request from a lost response, so it retries. Only the idempotency key lets the leader recognise that it already has this order.',
  },
  {
    bug: 'repeated sale sold again',
    moves: ['broken connection'],
    harm: 'Sold Once',
    why: 'The leader has the same problem with the catalog: it retries a sale for which it received no response. The catalog must recognise the sale by its number and return the same response, without selling again.',
  },
  {
    bug: 'session forgets what it sold',
    moves: ['leader dies'],
    harm: 'Sold Once',
    why: 'The catalog sells a toy first, and the leader records the order afterwards. If the leader crashes in between, only the catalog knows about the sale. The catalog must report the sale to the next leader, which would otherwise treat the retried order as a new one.',
  },
  {
    bug: 'sale recorded as often as it is proposed',
    moves: ['lost entries'],
    detail: 'replication',
    harm: 'Placed If Sold',
    why: 'A proposal that has timed out is still in the leader’s log, so both it and its retry may be committed. Every replica must skip a sale whose number it has already applied.',
  },
  {
    bug: 'unknown outcome reported as not placed',
    moves: ['lost answer'],
    harm: 'Nothing Placed',
    why: 'If an attempt received no response, the order may have been placed, regardless of how later attempts fail. The frontend must report that the outcome is unknown, so that the shopper retries with the same idempotency key.',
  },
  {
    bug: 'unconfirmed sale reported as not placed',
    moves: ['catalog dies'],
    harm: 'Nothing Placed',
    why: 'A catalog that refuses connections is not selling anything now, but it may have sold the toy just before it crashed. The leader must keep the order open until the catalog is back and reports the outcome.',
  },
];

const cache: readonly Chapter<CacheMove['kind']>[] = [
  {
    bug: 'stores a value that was invalidated while loading',
    moves: ['look', 'sale', 'slow look', 'heal'],
    harm: 'Fresh Reads',
    why: 'The owner’s response is in flight when the toy is sold. The DELETE arrives first and finds no entry to remove. The cache then stores the response, which predates the sale. With the rule, the cache remembers the version of the DELETE, discards the older response and loads the value again.',
  },
  {
    bug: 'lets a request join an invalidated load',
    moves: ['look', 'sale', 'slow look', 'heal'],
    harm: 'Fresh Reads',
    why: 'Concurrent cache misses share one load. A request that arrives after a sale must not share a load that began before the sale, even if the result of that load is never cached.',
  },
  {
    bug: 'acknowledges orders without waiting for the caches',
    moves: ['look', 'sale', 'cut'],
    harm: 'Fresh Reads',
    why: 'A DELETE that has been sent may not have arrived. The cache may serve the old stock until it acknowledges the DELETE or its lease expires, so the buyer has to wait. Both runs serve the old stock; with the rule, the sale has not been acknowledged yet.',
  },
  {
    bug: 'serves entries without a lease',
    moves: ['look', 'sale', 'cut', 'wait'],
    harm: 'Fresh Reads',
    why: 'The owner cannot wait forever for a partitioned cache. It waits until the lease expires, and relies on the cache to stop serving its entries at that time. With the rule, the cache queries the owner, and the request fails instead of returning stale stock.',
  },
  {
    bug: 'acknowledges right after a restart of the owner',
    moves: ['look', 'sale', 'restart'],
    harm: 'Fresh Reads',
    why: 'A restarted owner does not know which caches hold leases, so it sends them no DELETE. It must not acknowledge a write until every lease from before the restart has expired. Both runs serve the old stock; with the rule, the sale has not been acknowledged yet.',
  },
  {
    bug: 'keeps its entries when it registers again',
    moves: ['look', 'sale', 'restart', 'wait'],
    harm: 'Fresh Reads',
    why: 'The owner sends no DELETE to a cache that is not registered. A cache that registers again cannot know which invalidations it has missed, so it must remove all of its entries.',
  },
];

/** The protocol rules that a minimal simulation (`SmallWorld`) can demonstrate, in teaching order. */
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
    campaigns: ['cache'],
    world: async () => (await import('./small-cache.js')).smallCache,
    leftOut: () => 'The heartbeats that renew the lease are not shown.',
    chapters: cache,
  },
];
