import { type Edit, mutantsIn } from '../mutants/mutant.js';

const cache = 'core/coherence-rules.js';
const owner = 'core/owner-rules.js';

/** Returns a source edit that replaces the cache's coherence rule `rule` (a function) with the code `decision`. */
const decides = (file: string, rule: string, decision: string): Edit => [
  file,
  ` ${rule}: `,
  ` ${rule}: ${decision}, unused: `,
];
const always = (file: string, rule: string): Edit => decides(file, rule, '() => true');
const never = (file: string, rule: string): Edit => decides(file, rule, '() => false');
const storesDespite = (...reasons: readonly string[]): Edit =>
  decides(cache, 'mayStore', `storeRule(compare, ${JSON.stringify(reasons)})`);
/** An edit that switches on a flaw in the simulated service that owns the data. */
const flaw = (name: string): Edit => ['testing/simulation/sim-owner.js', `${name}: false`, `${name}: true`];

const source = 'docs/cache/instances.md#invalidation-by-another-service';

/**
 * The cache's planted bugs. Each of the last eight disables two coherence rules together, because either rule alone
 * upholds the guarantee in `breaks`, as the library's own specs show.
 */
export const cacheMutants = mutantsIn('libs/cache/dist', { source, breaks: 'Fresh Reads' }, [
  {
    name: 'stores whatever a load brings, whether an invalidation overtook it or not',
    description: 'A cache stores a value that was read before the sale.',
    rule: 'A cache does not store a value that was invalidated while it was loading.',
    edits: [
      decides(cache, 'mayStore', "({ ticket }) => (ticket.shared ? 'stored' : 'private')"),
      always(cache, 'mayAnswer'),
    ],
  },
  {
    name: 'knows a load by the placeholder under the key, not by its own identity',
    description: 'An invalidated load is mistaken for a later load of the same key.',
    rule: 'A cache checks each load by its own ticket, not by its key.',
    edits: [
      decides(cache, 'mayStore', "(fill) => (fill.ticket.shared && fill.placeholderUnderKey ? 'stored' : 'floor')"),
      always(cache, 'mayAnswer'),
    ],
  },
  {
    name: 'lets those who come after an invalidation join the load from before it',
    description: 'A request that arrives after the sale shares a load from before the sale.',
    rule: 'A request does not join a load that has been invalidated.',
    edits: [never(cache, 'invalidationEndsFlight'), always(cache, 'mayAnswer')],
  },
  {
    name: 'counts the lease from the arrival of the answer',
    description: 'A delayed response extends the lease by the length of the delay.',
    rule: 'A lease starts when the cache requested it, not when the response arrived.',
    edits: [decides(cache, 'leaseCountsFrom', '(sentAt, receivedAt) => receivedAt')],
  },
  {
    name: 'acknowledges right after a restart of the owner',
    description: 'The owner acknowledges sales while caches that it has forgotten still serve their entries.',
    rule: 'A restarted owner waits until the leases from before the restart have expired.',
    edits: [flaw('noGrace')],
  },
  {
    name: 'keeps the entries when it registers anew',
    description: 'A cache keeps entries whose invalidations were lost between two sessions.',
    rule: 'A cache that registers again starts empty.',
    edits: [never(cache, 'newSessionStartsEmpty')],
  },
  {
    name: 'joins loads without a lease',
    description: 'A cache without a lease lets a request share a stale load.',
    rule: 'A request joins a running load only while the cache has a lease.',
    edits: [decides(cache, 'mayJoin', "(lease, ticket) => ticket.fate === 'live'")],
  },
  {
    name: 'joins private loads that are under way',
    description: 'A request shares a load that no invalidation can reach.',
    rule: 'Without a lease, a request can join a load only before the load starts.',
    edits: [always(cache, 'mayJoinPrivate')],
  },
  {
    name: 'keeps no margin for clocks of different rates',
    description: 'A cache with a slow clock still serves entries after the owner has stopped waiting for it.',
    rule: 'A cache ends its lease early, by a margin for clock drift.',
    edits: [decides(cache, 'leaseMargin', '() => 0')],
  },
  {
    name: 'acknowledges what heartbeats bring without applying it',
    description: 'The owner stops waiting for a cache that still has the entry.',
    rule: 'A cache applies an invalidation before it acknowledges the invalidation.',
    edits: [never(cache, 'appliesAnswers')],
  },
  {
    name: 'serves entries without a lease',
    description: 'A partitioned cache keeps serving its entries.',
    rule: 'A cache serves its entries only while it has a lease.',
    edits: [always(cache, 'mayServe')],
  },
  {
    name: 'takes the version when the answer is sent',
    description: 'An old value is labelled with a new version.',
    rule: 'A value and its version are read in the same turn of the event loop.',
    edits: [flaw('versionAtSend')],
  },
  {
    name: 'sends the DELETE before the commit',
    description: 'A cache loads the old value again after its DELETE.',
    rule: 'The owner commits a write before it sends the invalidation.',
    edits: [flaw('deleteBeforeCommit')],
  },
  {
    name: 'acknowledges orders without waiting for the caches',
    description: 'A sale is acknowledged while its DELETE requests are still in flight.',
    rule: 'A write waits until each cache has acknowledged the invalidation or its lease has expired.',
    edits: [never(owner, 'mustWaitFor')],
  },
  {
    name: 'has no epochs',
    description: 'A restarted owner reuses version numbers.',
    rule: 'The owner’s epoch increases with each restart.',
    breaks: 'Liveness',
    edits: [flaw('noEpochs')],
  },
  {
    name: 'forgets floors without raising the global floor',
    description: 'A cache forgets an invalidation when its table of floors (minimum versions) is full.',
    rule: 'When a cache evicts the floor (minimum version) of a key, it raises the floor of all keys.',
    edits: [decides(cache, 'mergeFloor', '(global) => global')],
  },
  {
    name: 'forgets that groups have floors',
    description: 'A cache stores a value that was read before its group was invalidated.',
    rule: 'The floor (minimum version) of a group applies to each of its keys.',
    edits: [[cache, ' floorOf,', ' floorOf: (floors, key) => floorOf(floors, key),']],
  },
  {
    name: 'lets those who come after the invalidation of a group join a load from before it',
    description: 'A request shares a load that began before its group was invalidated.',
    rule: 'Invalidating a group invalidates every load in flight.',
    edits: [never(cache, 'groupEndsFlights'), always(cache, 'mayAnswer')],
  },
  {
    name: 'leaves the variants of an invalidated key behind',
    description: 'A cache still serves another variant of the old response.',
    rule: 'An invalidation removes every variant of its key.',
    edits: [never(cache, 'reachesVariants')],
  },
  {
    name: 'serves what was invalidated while it is loaded anew',
    description: 'An invalidated entry is treated as merely expired.',
    rule: 'A cache removes an invalidated entry immediately.',
    edits: [always(cache, 'invalidatedMayLinger')],
  },
  {
    name: 'serves what has outlived its time without a lease',
    description: 'A partitioned cache falls back on expired entries.',
    rule: 'A cache serves even expired entries only while it has a lease.',
    edits: [always(cache, 'mayServeStale')],
  },
  {
    name: 'serves entries older than what the client has seen acknowledged',
    description: 'A buyer sees the stock from before their own order.',
    rule: 'A cache serves an entry only if it is at least as new as the version that the client requires.',
    edits: [always(cache, 'meetsMinimum')],
  },
  {
    name: 'lets a client that has seen a change join a load from before it',
    description: 'A buyer shares a load that began before their own order.',
    rule: 'A shared load must be at least as new as the version that the client requires.',
    edits: [always(cache, 'joinedMeetsMinimum')],
  },
  {
    name: 'renews leases past an outstanding invalidation',
    description: 'A cache that receives no DELETE requests blocks sales forever.',
    rule: 'The owner does not renew a lease while an invalidation is overdue.',
    breaks: 'Bounded Wait',
    edits: [always(owner, 'mayRenew')],
  },
  {
    name: 'orders versions by sequence alone',
    description: 'The values from a restarted owner appear to be old.',
    rule: 'Versions are compared by epoch first.',
    breaks: 'Liveness',
    edits: [[cache, 'Over(compareVersions)', 'Over((a, b) => a.sequence - b.sequence)']],
  },
  {
    name: 'stores what is below the floor',
    description: 'A slow load restores a value that a DELETE has removed.',
    rule: 'A cache does not store a value that is older than the last invalidation of its key.',
    edits: [storesDespite('floor')],
  },
  {
    name: 'stores in one session what belongs to another',
    description: 'A cache stores a value whose invalidation was lost between two sessions.',
    rule: 'A cache stores a value only in the session in which its load began.',
    edits: [storesDespite('session')],
  },
  {
    name: 'begins a session below what was announced before its first lease',
    description: 'A new session accepts values whose invalidation it has missed.',
    rule: 'The first lease of a session raises the floor (minimum version) of all keys.',
    edits: [never(cache, 'firstLeaseRaisesFloor')],
  },
  {
    name: 'puts older values in the place of newer ones',
    description: 'The slower of two loads overwrites the newer value.',
    rule: 'A value replaces only an older one.',
    breaks: 'Newest Kept',
    edits: [storesDespite('older-than-held')],
  },
  {
    name: 'drops newer values for late invalidations',
    description: 'A delayed DELETE removes a value that is newer than the DELETE.',
    rule: 'An invalidation removes only older values.',
    breaks: 'Newest Kept',
    edits: [never(cache, 'outlives')],
  },
  {
    name: 'counts an acknowledgement for later changes too',
    description: 'The acknowledgement of one DELETE also releases the next sale.',
    rule: 'An acknowledgement covers only the writes up to its version.',
    edits: [always(owner, 'covers')],
  },
  {
    name: 'goes on waiting for who has missed something',
    description: 'Writes wait repeatedly for the same partitioned cache.',
    rule: 'A session ends when its lease expires while an invalidation is unacknowledged.',
    breaks: 'One Wait a Cut',
    edits: [never(owner, 'forgetsWhoMissed')],
  },
  {
    name: 'grants a lease to whoever registers',
    description: 'Sales wait for leases that the cache never received.',
    rule: 'The owner grants a lease only to a cache that has received a response from it.',
    breaks: 'One Wait a Cut',
    edits: [always(owner, 'registrationGetsLease')],
  },
  {
    name: 'takes a copy of a registration for the one that found the cache empty',
    description: 'A delayed duplicate of a registration revives a session that has missed invalidations.',
    rule: 'A heartbeat must identify the grant that its registration received.',
    edits: [always(owner, 'recognises')],
  },
  {
    name: 'renews leases although more is outstanding than is remembered',
    description: 'A sale waits for a cache that can no longer catch up.',
    rule: 'The owner does not renew a lease after that cache’s queue of invalidations has overflowed.',
    breaks: 'Bounded Wait',
    where: 'ledger',
    edits: [always(owner, 'mayRenewCondemned')],
  },
  {
    name: 'knows several sessions of one process',
    description: 'The owner keeps sessions that the cache has abandoned.',
    rule: 'A registration ends the earlier sessions of its process.',
    breaks: 'One Session',
    where: 'ledger',
    edits: [never(owner, 'registrationEnds')],
  },
  {
    name: 'takes the answer of another process for the end of a session',
    description: 'The owner stops waiting for a process that still serves its entries.',
    rule: 'Only the process that owns a session can end it early.',
    where: 'ledger',
    edits: [always(owner, 'answerEnds')],
  },
  {
    name: 'waits for a session although a later one of its process has answered',
    description: 'The owner waits for a session that has ended.',
    rule: 'A response from a later session of a process ends its earlier session.',
    breaks: 'One Session',
    where: 'ledger',
    edits: [never(owner, 'answerEnds')],
  },
  {
    name: 'stores loads that began without a lease, and without the rule behind it',
    description: 'A cache stores a value that was read before its first lease.',
    rule: 'A load without a lease is not stored, and the first lease raises the floor (minimum version).',
    edits: [storesDespite('private'), never(cache, 'firstLeaseRaisesFloor')],
  },
  {
    name: 'stores loads that were under way when the cache was emptied, and without the rule behind it',
    description: 'A load from before the cache was cleared stores its value.',
    rule: 'A cache does not store the result of a voided load, or of a load from another session.',
    edits: [storesDespite('void', 'session')],
  },
  {
    name: 'lets loads live on when it is emptied, and without the rule behind it',
    description: 'Clearing the cache leaves its running loads valid.',
    rule: 'Clearing the cache voids all loads, and a load is stored only in its own session.',
    edits: [never(cache, 'flushVoidsLoads'), storesDespite('session')],
  },
  {
    name: 'stores values of another life of the owner, and without the rule behind it',
    description: 'A cache stores a value of any version.',
    rule: 'A value must have the epoch of the lease, and must not be below the floor (minimum version).',
    edits: [storesDespite('epoch', 'floor')],
  },
  {
    name: 'answers with a load that was overtaken instead of repeating it, and without the rule behind it',
    description: 'An invalidated load is served to requests that arrived after the write.',
    rule: 'A cache repeats an invalidated load, and no request joins it.',
    edits: [always(cache, 'mayAnswer'), never(cache, 'groupEndsFlights')],
  },
  {
    name: 'takes answers that an earlier session was given, and without the rule behind it',
    description: 'A cache uses the lease of an earlier session.',
    rule: 'A response counts only in its own session and epoch.',
    breaks: 'Liveness',
    edits: [always(cache, 'isOfThisSession'), always(cache, 'isOfThisEpoch')],
  },
  {
    name: 'takes answers of another life of the owner, and without the rule behind it',
    description: 'A session outlives a restart of the owner.',
    rule: 'The cache checks the epoch of each response, and the owner checks the epoch of each heartbeat.',
    breaks: 'Liveness',
    edits: [always(cache, 'isOfThisEpoch'), always(owner, 'isOfThisLife')],
  },
  {
    name: 'has an owner that knows heartbeats meant for another life, and without the rule behind it',
    description: 'A restarted owner renews a lease from before the restart.',
    rule: 'The owner checks the epoch of each heartbeat, and the cache checks the epoch of each response.',
    breaks: 'Liveness',
    edits: [always(owner, 'isOfThisLife'), always(cache, 'isOfThisEpoch')],
  },
]);
