import { coherenceRules, coherenceRulesOver, storeRule, type CoherenceRules } from '../../core/coherence-rules.js';
import { floorOf } from '../../core/floors.js';
import { compareVersions } from '../../core/version.js';
import { ownerRules, type OwnerRules } from '../../core/owner-rules.js';
import { noFlaws, type OwnerFlaws } from './sim-owner.js';

/** A variant of the algorithm with one rule removed, and the violation that is expected as a result. */
export interface Mutant {
  readonly name: string;
  readonly frontend: CoherenceRules;
  readonly owner: OwnerRules;
  readonly flaws: OwnerFlaws;
  /**
   * The simulation that detects the mutant. `store` simulates the service that owns the data, frontends and shoppers.
   * `ledger` runs only that service's bookkeeping of leases and invalidations, against simplified caches.
   */
  readonly model: 'store' | 'ledger';
  /** Matches the names of the guarantees that the mutant violates. */
  readonly breaks: RegExp;
}

interface Explanation {
  /** What the code does with the bug in it. */
  readonly description: string;
  /** The protocol rule that the bug removes. */
  readonly rule: string;
}

/** A mutant that a simulation must detect. `npm run simulate` and the lessons list it with its explanation. */
export interface PlantedBug extends Mutant, Explanation {}

interface Change {
  readonly breaks: RegExp;
  readonly model?: Mutant['model'];
  readonly frontend?: Partial<CoherenceRules>;
  readonly owner?: Partial<OwnerRules>;
  readonly flaws?: Partial<OwnerFlaws>;
}

export function mutant(name: string, change: Change): Mutant {
  return {
    name,
    frontend: { ...coherenceRules, ...change.frontend },
    owner: { ...ownerRules, ...change.owner },
    flaws: { ...noFlaws, ...change.flaws },
    model: change.model ?? 'store',
    breaks: change.breaks,
  };
}

export function plantedBug(name: string, { description, rule, ...change }: Change & Explanation): PlantedBug {
  return { ...mutant(name, change), description, rule };
}

export const theAlgorithm: Mutant = mutant('the algorithm', { breaks: /^$/ });

/** Matches the violations in which a value from before an acknowledged write was served. */
const stale = /^S\d/;

export const mutants: readonly PlantedBug[] = [
  plantedBug('stores a value that was invalidated while loading', {
    description: 'A cache stores a value that was read before the sale.',
    rule: 'A cache does not store a value that was invalidated while it was loading.',
    frontend: { mayStore: ({ ticket }) => (ticket.shared ? 'stored' : 'private'), mayAnswer: () => true },
    breaks: stale,
  }),
  plantedBug('identifies a load by its key instead of its ticket', {
    description: 'An invalidated load is mistaken for a later load of the same key.',
    rule: 'A cache checks each load by its own ticket, not by its key.',
    frontend: {
      mayStore: ({ ticket, placeholderUnderKey }) => (ticket.shared && placeholderUnderKey ? 'stored' : 'floor'),
      mayAnswer: () => true,
    },
    breaks: stale,
  }),
  plantedBug('lets a request join an invalidated load', {
    description: 'A request that arrives after the sale shares a load from before the sale.',
    rule: 'A request does not join a load that has been invalidated.',
    frontend: { invalidationEndsFlight: () => false, mayAnswer: () => true },
    breaks: stale,
  }),
  plantedBug('starts the lease when the response arrives', {
    description: 'A delayed response extends the lease by the length of the delay.',
    rule: 'A lease starts when the cache requested it, not when the response arrived.',
    frontend: { leaseCountsFrom: (_sentAt, receivedAt) => receivedAt },
    breaks: stale,
  }),
  plantedBug('acknowledges right after a restart of the owner', {
    description: 'The owner acknowledges sales while caches that it has forgotten still serve their entries.',
    rule: 'A restarted owner waits until the leases from before the restart have expired.',
    flaws: { noGrace: true },
    breaks: stale,
  }),
  plantedBug('keeps its entries when it registers again', {
    description: 'A cache keeps entries whose invalidations were lost between two sessions.',
    rule: 'A cache that registers again starts empty.',
    frontend: { newSessionStartsEmpty: () => false },
    breaks: stale,
  }),
  plantedBug('joins loads without a lease', {
    description: 'A cache without a lease lets a request share a stale load.',
    rule: 'A request joins a running load only while the cache has a lease.',
    frontend: { mayJoin: (_lease, ticket) => ticket.fate === 'live' },
    breaks: stale,
  }),
  plantedBug('joins a running load that began without a lease', {
    description: 'A request shares a load that no invalidation can reach.',
    rule: 'Without a lease, a request can join a load only before the load starts.',
    frontend: { mayJoinPrivate: () => true },
    breaks: stale,
  }),
  plantedBug('has no margin for clock drift', {
    description: 'A cache with a slow clock still serves entries after the owner has stopped waiting for it.',
    rule: 'A cache ends its lease early, by a margin for clock drift.',
    frontend: { leaseMargin: () => 0 },
    breaks: stale,
  }),
  plantedBug('acknowledges heartbeat invalidations without applying them', {
    description: 'The owner stops waiting for a cache that still has the entry.',
    rule: 'A cache applies an invalidation before it acknowledges the invalidation.',
    frontend: { appliesAnswers: () => false },
    breaks: stale,
  }),
  plantedBug('serves entries without a lease', {
    description: 'A partitioned cache keeps serving its entries.',
    rule: 'A cache serves its entries only while it has a lease.',
    frontend: { mayServe: () => true },
    breaks: stale,
  }),
  plantedBug('reads the version when the response is sent', {
    description: 'An old value is labelled with a new version.',
    rule: 'A value and its version are read in the same turn of the event loop.',
    flaws: { versionAtSend: true },
    breaks: stale,
  }),
  plantedBug('sends the DELETE before the commit', {
    description: 'A cache loads the old value again after its DELETE.',
    rule: 'The owner commits a write before it sends the invalidation.',
    flaws: { deleteBeforeCommit: true },
    breaks: stale,
  }),
  plantedBug('acknowledges orders without waiting for the caches', {
    description: 'A sale is acknowledged while its DELETE requests are still in flight.',
    rule: 'A write waits until each cache has acknowledged the invalidation or its lease has expired.',
    owner: { mustWaitFor: () => false },
    breaks: stale,
  }),
  plantedBug('has no epochs', {
    description: 'A restarted owner reuses version numbers.',
    rule: 'The owner’s epoch increases with each restart.',
    flaws: { noEpochs: true },
    breaks: /^(S\d|liveness)/,
  }),
  plantedBug('evicts the minimum version of a key without raising the global minimum', {
    description: 'A cache forgets an invalidation when its table of floors (minimum versions) is full.',
    rule: 'When a cache evicts the floor (minimum version) of a key, it raises the floor of all keys.',
    frontend: { mergeFloor: (global) => global },
    breaks: stale,
  }),
  plantedBug('ignores the minimum version of a group', {
    description: 'A cache stores a value that was read before its group was invalidated.',
    rule: 'The floor (minimum version) of a group applies to each of its keys.',
    frontend: { floorOf: (floors, key) => floorOf(floors, key) },
    breaks: stale,
  }),
  plantedBug('lets a request join a load whose group was invalidated', {
    description: 'A request shares a load that began before its group was invalidated.',
    rule: 'Invalidating a group invalidates every load in flight.',
    frontend: { groupEndsFlights: () => false, mayAnswer: () => true },
    breaks: stale,
  }),
  plantedBug('keeps the variants of an invalidated key', {
    description: 'A cache still serves another variant of the old response.',
    rule: 'An invalidation removes every variant of its key.',
    frontend: { reachesVariants: () => false },
    breaks: stale,
  }),
  plantedBug('serves an invalidated entry while reloading it', {
    description: 'An invalidated entry is treated as merely expired.',
    rule: 'A cache removes an invalidated entry immediately.',
    frontend: { invalidatedMayLinger: () => true },
    breaks: stale,
  }),
  plantedBug('serves expired entries without a lease', {
    description: 'A partitioned cache falls back on expired entries.',
    rule: 'A cache serves even expired entries only while it has a lease.',
    frontend: { mayServeStale: () => true },
    breaks: stale,
  }),
  plantedBug('serves entries older than the version that the client requires', {
    description: 'A buyer sees the stock from before their own order.',
    rule: 'A cache serves an entry only if it is at least as new as the version that the client requires.',
    frontend: { meetsMinimum: () => true },
    breaks: stale,
  }),
  plantedBug('lets a client join a load that began before its write', {
    description: 'A buyer shares a load that began before their own order.',
    rule: 'A shared load must be at least as new as the version that the client requires.',
    frontend: { joinedMeetsMinimum: () => true },
    breaks: stale,
  }),
  plantedBug('renews a lease while an invalidation is overdue', {
    description: 'A cache that receives no DELETE requests blocks sales forever.',
    rule: 'The owner does not renew a lease while an invalidation is overdue.',
    owner: { mayRenew: () => true },
    breaks: /^order wait/,
  }),
  plantedBug('orders versions by sequence alone', {
    description: 'The values from a restarted owner appear to be old.',
    rule: 'Versions are compared by epoch first.',
    frontend: coherenceRulesOver((a, b) => a.sequence - b.sequence),
    breaks: /^(S\d|liveness)/,
  }),
  plantedBug('stores a value older than the last invalidation', {
    description: 'A slow load restores a value that a DELETE has removed.',
    rule: 'A cache does not store a value that is older than the last invalidation of its key.',
    frontend: { mayStore: storeRule(compareVersions, ['floor']) },
    breaks: stale,
  }),
  plantedBug('stores a value that was loaded in another session', {
    description: 'A cache stores a value whose invalidation was lost between two sessions.',
    rule: 'A cache stores a value only in the session in which its load began.',
    frontend: { mayStore: storeRule(compareVersions, ['session']) },
    breaks: stale,
  }),
  plantedBug('does not raise the minimum version when a session begins', {
    description: 'A new session accepts values whose invalidation it has missed.',
    rule: 'The first lease of a session raises the floor (minimum version) of all keys.',
    frontend: { firstLeaseRaisesFloor: () => false },
    breaks: stale,
  }),
  plantedBug('overwrites a newer value with an older one', {
    description: 'The slower of two loads overwrites the newer value.',
    rule: 'A value replaces only an older one.',
    frontend: { mayStore: storeRule(compareVersions, ['older-than-held']) },
    breaks: /^newest kept/,
  }),
  plantedBug('lets a delayed invalidation remove a newer value', {
    description: 'A delayed DELETE removes a value that is newer than the DELETE.',
    rule: 'An invalidation removes only older values.',
    frontend: { outlives: () => false },
    breaks: /^newest kept/,
  }),
  plantedBug('applies an acknowledgement to later writes', {
    description: 'The acknowledgement of one DELETE also releases the next sale.',
    rule: 'An acknowledgement covers only the writes up to its version.',
    owner: { covers: () => true },
    breaks: stale,
  }),
  plantedBug('keeps an expired session that missed an invalidation', {
    description: 'Writes wait repeatedly for the same partitioned cache.',
    rule: 'A session ends when its lease expires while an invalidation is unacknowledged.',
    owner: { forgetsWhoMissed: () => false },
    breaks: /^waits of a cut/,
  }),
  plantedBug('grants a lease immediately on registration', {
    description: 'Sales wait for leases that the cache never received.',
    rule: 'The owner grants a lease only to a cache that has received a response from it.',
    owner: { registrationGetsLease: () => true },
    breaks: /^waits of a cut/,
  }),
  plantedBug('mistakes a duplicate registration for the original', {
    description: 'A delayed duplicate of a registration revives a session that has missed invalidations.',
    rule: 'A heartbeat must identify the grant that its registration received.',
    owner: { recognises: () => true },
    breaks: stale,
  }),
  plantedBug('renews a lease after the invalidation queue has overflowed', {
    description: 'A sale waits for a cache that can no longer catch up.',
    rule: 'The owner does not renew a lease after that cache’s queue of invalidations has overflowed.',
    model: 'ledger',
    owner: { mayRenewAfterOverflow: () => true },
    breaks: /^order wait/,
  }),
  plantedBug('keeps several sessions for one process', {
    description: 'The owner keeps sessions that the cache has abandoned.',
    rule: 'A registration ends the earlier sessions of its process.',
    model: 'ledger',
    owner: { registrationEnds: () => false },
    breaks: /^sessions/,
  }),
  plantedBug('ends a session when a different process responds', {
    description: 'The owner stops waiting for a process that still serves its entries.',
    rule: 'Only the process that owns a session can end it early.',
    model: 'ledger',
    owner: { answerEnds: () => true },
    breaks: stale,
  }),
  plantedBug('waits for a session that a later session has replaced', {
    description: 'The owner waits for a session that has ended.',
    rule: 'A response from a later session of a process ends its earlier session.',
    model: 'ledger',
    owner: { answerEnds: () => false },
    breaks: /^sessions/,
  }),
];
