import { type Edit, mutantsIn } from '../mutants/mutant.js';

const cache = 'core/coherence-rules.js';
const owner = 'core/owner-rules.js';

/** The rules are one function each: this puts another one in a rule's place. */
const decides = (file: string, rule: string, decision: string): Edit => [
  file,
  ` ${rule}: `,
  ` ${rule}: ${decision}, unused: `,
];
const always = (file: string, rule: string): Edit => decides(file, rule, '() => true');
const never = (file: string, rule: string): Edit => decides(file, rule, '() => false');
const storesDespite = (...reasons: readonly string[]): Edit =>
  decides(cache, 'mayStore', `storeRule(compare, ${JSON.stringify(reasons)})`);
/** Of the simulated service that owns the data. */
const flaw = (name: string): Edit => ['testing/simulation/sim-owner.js', `${name}: false`, `${name}: true`];

const source = 'docs/cache-coherence.md';

/** The last eight take two rules out: either keeps the promise alone, as the library's own specs show. */
export const cacheMutants = mutantsIn('libs/cache/dist', { source, breaks: 'Fresh Reads' }, [
  {
    name: 'stores whatever a load brings, whether an invalidation overtook it or not',
    sentence: 'A cache fills itself from before the sale.',
    rule: 'A load that an invalidation has overtaken is not stored.',
    edits: [
      decides(cache, 'mayStore', "({ ticket }) => (ticket.shared ? 'stored' : 'private')"),
      always(cache, 'mayAnswer'),
    ],
  },
  {
    name: 'knows a load by the placeholder under the key, not by its own identity',
    sentence: 'An overtaken load is mistaken for the one that began after it.',
    rule: 'Each load is judged by its own ticket.',
    edits: [
      decides(cache, 'mayStore', "(fill) => (fill.ticket.shared && fill.placeholderUnderKey ? 'stored' : 'floor')"),
      always(cache, 'mayAnswer'),
    ],
  },
  {
    name: 'lets those who come after an invalidation join the load from before it',
    sentence: 'A request after the sale shares a read from before it.',
    rule: 'Nobody joins a load that an invalidation has overtaken.',
    edits: [never(cache, 'invalidationEndsFlight'), always(cache, 'mayAnswer')],
  },
  {
    name: 'counts the lease from the arrival of the answer',
    sentence: 'A late answer lengthens the lease by its delay.',
    rule: 'A lease counts from when it was asked for.',
    edits: [decides(cache, 'leaseCountsFrom', '(sentAt, receivedAt) => receivedAt')],
  },
  {
    name: 'acknowledges right after a restart of the owner',
    sentence: 'The owner sells while caches that it has forgotten still serve.',
    rule: 'A restarted owner waits for the leases of its earlier life.',
    edits: [flaw('noGrace')],
  },
  {
    name: 'keeps the entries when it registers anew',
    sentence: 'Entries outlive the invalidations that were lost between two sessions.',
    rule: 'A cache that registers anew starts empty.',
    edits: [never(cache, 'newSessionStartsEmpty')],
  },
  {
    name: 'joins loads without a lease',
    sentence: 'A cache that nobody waits for shares an old read.',
    rule: 'A load is joined only under a lease.',
    edits: [decides(cache, 'mayJoin', "(lease, ticket) => ticket.fate === 'live'")],
  },
  {
    name: 'joins private loads that are under way',
    sentence: 'A request shares a read that no invalidation can reach.',
    rule: 'Without a lease a load is joined only before it starts.',
    edits: [always(cache, 'mayJoinPrivate')],
  },
  {
    name: 'keeps no margin for clocks of different rates',
    sentence: 'A cache with a slow clock serves when the owner has stopped waiting.',
    rule: 'A cache ends its lease early by a margin.',
    edits: [decides(cache, 'leaseMargin', '() => 0')],
  },
  {
    name: 'acknowledges what heartbeats bring without applying it',
    sentence: 'The owner stops waiting for a cache that still has the entry.',
    rule: 'An invalidation is applied before it is acknowledged.',
    edits: [never(cache, 'appliesAnswers')],
  },
  {
    name: 'serves entries without a lease',
    sentence: 'A cache that is cut off serves on.',
    rule: 'A cache answers only while it has a lease.',
    edits: [always(cache, 'mayServe')],
  },
  {
    name: 'takes the version when the answer is sent',
    sentence: 'An old value carries a new version.',
    rule: 'Value and version are read in one turn.',
    edits: [flaw('versionAtSend')],
  },
  {
    name: 'sends the DELETE before the commit',
    sentence: 'A cache loads the old value again after its DELETE.',
    rule: 'A change is committed before it is announced.',
    edits: [flaw('deleteBeforeCommit')],
  },
  {
    name: 'acknowledges orders without waiting for the caches',
    sentence: 'A sale is acknowledged while its DELETEs are under way.',
    rule: 'A change waits for each cache, or for the end of its lease.',
    edits: [never(owner, 'mustWaitFor')],
  },
  {
    name: 'has no epochs',
    sentence: 'A restarted owner uses its versions again.',
    rule: 'Each life of the owner has a higher epoch.',
    breaks: 'Liveness',
    edits: [flaw('noEpochs')],
  },
  {
    name: 'forgets floors without raising the global floor',
    sentence: 'A full table of floors forgets an invalidation.',
    rule: 'A floor that is dropped raises the floor of all keys.',
    edits: [decides(cache, 'mergeFloor', '(global) => global')],
  },
  {
    name: 'forgets that groups have floors',
    sentence: 'A load from before the invalidation of its group is stored.',
    rule: 'The floor of a group holds for each of its keys.',
    edits: [[cache, ' floorOf,', ' floorOf: (floors, key) => floorOf(floors, key),']],
  },
  {
    name: 'lets those who come after the invalidation of a group join a load from before it',
    sentence: 'A request shares a read from before the change of its group.',
    rule: 'The invalidation of a group overtakes every load.',
    edits: [never(cache, 'groupEndsFlights'), always(cache, 'mayAnswer')],
  },
  {
    name: 'leaves the variants of an invalidated key behind',
    sentence: 'Another form of the old answer is still served.',
    rule: 'An invalidation reaches every variant of its key.',
    edits: [never(cache, 'reachesVariants')],
  },
  {
    name: 'serves what was invalidated while it is loaded anew',
    sentence: 'An invalidated entry is treated as merely expired.',
    rule: 'What is invalidated is gone at once.',
    edits: [always(cache, 'invalidatedMayLinger')],
  },
  {
    name: 'serves what has outlived its time without a lease',
    sentence: 'A cache that is cut off falls back on expired entries.',
    rule: 'Expired entries, too, are served only under a lease.',
    edits: [always(cache, 'mayServeStale')],
  },
  {
    name: 'serves entries older than what the client has seen acknowledged',
    sentence: 'A buyer is shown the stock from before the own order.',
    rule: 'An entry must meet the version that the client names.',
    edits: [always(cache, 'meetsMinimum')],
  },
  {
    name: 'lets a client that has seen a change join a load from before it',
    sentence: 'A buyer shares a read from before the own order.',
    rule: 'A joined load must meet the version that the client names.',
    edits: [always(cache, 'joinedMeetsMinimum')],
  },
  {
    name: 'renews leases past an outstanding invalidation',
    sentence: 'A cache that hears no DELETEs holds sales up for ever.',
    rule: 'No lease is renewed while an invalidation is overdue.',
    breaks: 'Bounded Wait',
    edits: [always(owner, 'mayRenew')],
  },
  {
    name: 'orders versions by sequence alone',
    sentence: 'The values of a restarted owner look old.',
    rule: 'Versions are compared by epoch first.',
    breaks: 'Liveness',
    edits: [[cache, 'Over(compareVersions)', 'Over((a, b) => a.sequence - b.sequence)']],
  },
  {
    name: 'stores what is below the floor',
    sentence: 'A slow read puts back what a DELETE has removed.',
    rule: 'Nothing older than the last invalidation of its key is stored.',
    edits: [storesDespite('floor')],
  },
  {
    name: 'stores in one session what belongs to another',
    sentence: 'A load outlives the invalidations that were lost between two sessions.',
    rule: 'A load stores only in its own session.',
    edits: [storesDespite('session')],
  },
  {
    name: 'begins a session below what was announced before its first lease',
    sentence: 'A new session takes values whose invalidation it has missed.',
    rule: 'The first lease raises the floor of all keys.',
    edits: [never(cache, 'firstLeaseRaisesFloor')],
  },
  {
    name: 'puts older values in the place of newer ones',
    sentence: 'The slower of two loads wins.',
    rule: 'A value replaces only an older one.',
    breaks: 'Newest Kept',
    edits: [storesDespite('older-than-held')],
  },
  {
    name: 'drops newer values for late invalidations',
    sentence: 'A late DELETE removes the value that followed it.',
    rule: 'An invalidation removes only what is older.',
    breaks: 'Newest Kept',
    edits: [never(cache, 'outlives')],
  },
  {
    name: 'counts an acknowledgement for later changes too',
    sentence: 'The answer to one DELETE releases the next sale.',
    rule: 'An acknowledgement covers changes up to its version.',
    edits: [always(owner, 'covers')],
  },
  {
    name: 'goes on waiting for who has missed something',
    sentence: 'A cache that is cut off is waited for again and again.',
    rule: 'A session ends when its lease runs out with something outstanding.',
    breaks: 'One Wait a Cut',
    edits: [never(owner, 'forgetsWhoMissed')],
  },
  {
    name: 'grants a lease to whoever registers',
    sentence: 'Sales wait for leases that their cache never hears of.',
    rule: 'A lease goes only to a cache that has heard the owner.',
    breaks: 'One Wait a Cut',
    edits: [always(owner, 'registrationGetsLease')],
  },
  {
    name: 'takes a copy of a registration for the one that found the cache empty',
    sentence: 'A late copy revives a session that has missed something.',
    rule: 'A heartbeat must name the grant of its registration.',
    edits: [always(owner, 'recognises')],
  },
  {
    name: 'renews leases although more is outstanding than is remembered',
    sentence: 'A sale waits for a cache that can no longer catch up.',
    rule: 'No lease is renewed once its invalidations have overflowed.',
    breaks: 'Bounded Wait',
    where: 'ledger',
    edits: [always(owner, 'mayRenewCondemned')],
  },
  {
    name: 'knows several sessions of one process',
    sentence: 'The owner keeps sessions that their cache has left.',
    rule: 'A registration ends the earlier sessions of its process.',
    breaks: 'One Session',
    where: 'ledger',
    edits: [never(owner, 'registrationEnds')],
  },
  {
    name: 'takes the answer of another process for the end of a session',
    sentence: 'The owner stops waiting for a process that still serves.',
    rule: 'Only its own process ends a session early.',
    where: 'ledger',
    edits: [always(owner, 'answerEnds')],
  },
  {
    name: 'waits for a session although a later one of its process has answered',
    sentence: 'The owner waits for a session that is over.',
    rule: 'The answer of a later session ends the earlier one.',
    breaks: 'One Session',
    where: 'ledger',
    edits: [never(owner, 'answerEnds')],
  },
  {
    name: 'stores loads that began without a lease, and without the rule behind it',
    sentence: 'A read from before the first lease is stored.',
    rule: 'A load without a lease is private, and the first lease raises the floor.',
    edits: [storesDespite('private'), never(cache, 'firstLeaseRaisesFloor')],
  },
  {
    name: 'stores loads that were under way when the cache was emptied, and without the rule behind it',
    sentence: 'A void load fills the emptied cache.',
    rule: 'A void load is not stored, nor one of another session.',
    edits: [storesDespite('void', 'session')],
  },
  {
    name: 'lets loads live on when it is emptied, and without the rule behind it',
    sentence: 'Emptying the cache leaves its loads running.',
    rule: 'Emptying voids all loads, and a load stores only in its own session.',
    edits: [never(cache, 'flushVoidsLoads'), storesDespite('session')],
  },
  {
    name: 'stores values of another life of the owner, and without the rule behind it',
    sentence: 'A value of any version is stored.',
    rule: 'A value must be of the epoch of the lease, and not below the floor.',
    edits: [storesDespite('epoch', 'floor')],
  },
  {
    name: 'answers with a load that was overtaken instead of repeating it, and without the rule behind it',
    sentence: 'An overtaken load answers those who came after the change.',
    rule: 'An overtaken load is repeated, and nobody joins it.',
    edits: [always(cache, 'mayAnswer'), never(cache, 'groupEndsFlights')],
  },
  {
    name: 'takes answers that an earlier session was given, and without the rule behind it',
    sentence: 'The lease of an earlier session is used.',
    rule: 'An answer counts in its own session and epoch.',
    breaks: 'Liveness',
    edits: [always(cache, 'isOfThisSession'), always(cache, 'isOfThisEpoch')],
  },
  {
    name: 'takes answers of another life of the owner, and without the rule behind it',
    sentence: 'A session outlives a restart of the owner.',
    rule: 'The cache checks the epoch of an answer, and the owner that of a heartbeat.',
    breaks: 'Liveness',
    edits: [always(cache, 'isOfThisEpoch'), always(owner, 'isOfThisLife')],
  },
  {
    name: 'has an owner that knows heartbeats meant for another life, and without the rule behind it',
    sentence: 'A restarted owner renews a lease of its earlier life.',
    rule: 'The owner checks the epoch of a heartbeat, and the cache that of an answer.',
    breaks: 'Liveness',
    edits: [always(owner, 'isOfThisLife'), always(cache, 'isOfThisEpoch')],
  },
]);
