import { type Edit, mutantsIn } from '../../mutants/mutant.js';

const cache = 'core/coherent-cache.js';
const session = 'core/cache-session.js';

const storesEveryLoad: Edit = [cache, "if (ticket.fate === 'void')", "return 'stored'; if (false)"];
const neverRepeats: Edit = [cache, 'ticket.shared && isBelowFloor(cache, ticket.key, result)', 'false'];
const ignoresFloor: Edit = [cache, 'isBelowFloor(cache, ticket.key, entry)', 'false'];
const ignoresSession: readonly Edit[] = [
  [cache, "lease.kind !== 'held' || ticket.session !== lease.session", 'false'],
  [cache, 'entry.version.epoch !== lease.epoch', "lease.kind === 'held' && entry.version.epoch !== lease.epoch"],
];
const groupKeepsLoads: Edit = ['core/coverage.js', 'loadingKeys(cache, () => true)', '[]'];
const firstLeaseKeepsFloor: Edit = [session, 'raiseGlobalFloor(cache.floors, { epoch, sequence });', ''];
const acceptsAnyEpoch: Edit = [session, 'response.epoch !== lease.grant.epoch', 'false'];
const renewsAnyEpoch: Edit = ['core/subscriber-ledger.js', 'beat.epoch !== ledger.epoch', 'false'];

/** Planted bugs in the decisions of a cache. A rule that another one backs up is removed together with that one. */
export const coreMutants = mutantsIn(
  'libs/cache/dist',
  { source: 'docs/cache/services.md#invalidation-by-another-service', breaks: 'Fresh Reads' },
  [
    {
      name: 'stores a value that was invalidated while loading',
      description: 'A cache stores a value that was read before the sale.',
      rule: 'A cache does not store a value that was invalidated while it was loading.',
      edits: [storesEveryLoad, neverRepeats],
    },
    {
      name: 'identifies a load by its key instead of its ticket',
      description: 'An invalidated load is mistaken for a later load of the same key.',
      rule: 'A cache checks each load by its own ticket, not by its key.',
      edits: [
        [
          cache,
          'settleTicket(cache, ticket);\n    const regressed',
          'ticket.hasPlaceholder = cache.flights.has(ticket.key); settleTicket(cache, ticket); const regressed',
        ],
        [
          cache,
          'if (!ticket.shared)',
          "return ticket.shared && ticket.hasPlaceholder ? 'stored' : 'floor'; if (false)",
        ],
        neverRepeats,
      ],
    },
    {
      name: 'lets a request join an invalidated load',
      description: 'A request that arrives after the sale shares a load from before the sale.',
      rule: 'A request does not join a load that has been invalidated.',
      edits: [[cache, "flight.fate = 'detached';", 'return false;'], neverRepeats],
    },
    {
      name: 'starts the lease when the response arrives',
      description: 'A delayed response extends the lease by the length of the delay.',
      rule: 'A lease starts when the cache requested it, not when the response arrived.',
      edits: [
        [session, 'response.sentAt +', '(response.receivedAt ?? response.sentAt) +'],
        ['lease/lease-renewer.js', '{ session, sentAt,', '{ session, sentAt, receivedAt: scheduler.now(),'],
      ],
    },
    {
      name: 'keeps its entries when it registers again',
      description: 'A cache keeps entries whose invalidations were lost between two sessions.',
      rule: 'A cache that registers again starts empty.',
      edits: [[session, "flush(cache);\n    cache.lease = { kind: 'asked'", "cache.lease = { kind: 'asked'"]],
    },
    {
      name: 'joins loads without a lease',
      description: 'A cache without a lease lets a request share a stale load.',
      rule: 'A request joins a running load only while the cache has a lease.',
      edits: [[cache, 'if (!hasLease)', "if (!hasLease && flight?.fate !== 'live')"]],
    },
    {
      name: 'joins a running load that began without a lease',
      description: 'A request shares a load that no invalidation can reach.',
      rule: 'Without a lease, a request can join a load only before the load starts.',
      edits: [
        [
          cache,
          'if (lane?.queued !== undefined)',
          "if (lane !== undefined) return { kind: 'pass', ticket: lane.running, role: 'joins', because }; if (false)",
        ],
      ],
    },
    {
      name: 'has no margin for clock drift',
      description: 'A cache with a slow clock still serves entries after the owner has stopped waiting for it.',
      rule: 'A cache ends its lease early, by a margin for clock drift.',
      edits: [[session, ' - cache.limits.leaseMarginMs', '']],
    },
    {
      name: 'acknowledges heartbeat invalidations without applying them',
      description: 'The owner stops waiting for a cache that still has the entry.',
      rule: 'A cache applies an invalidation before it acknowledges the invalidation.',
      edits: [[session, 'applied.push(invalidate(cache, key, { epoch: response.epoch, sequence }).applied);', '']],
    },
    {
      name: 'serves entries without a lease',
      description: 'A partitioned cache keeps serving its entries.',
      rule: 'A cache serves its entries only while it has a lease.',
      edits: [['core/look-up.js', 'leaseInForce(cache.lease, now)', 'true']],
    },
    {
      name: 'evicts the minimum version of a key without raising the global minimum',
      description: 'A cache forgets an invalidation when its table of floors (minimum versions) is full.',
      rule: 'When a cache evicts the floor (minimum version) of a key, it raises the floor of all keys.',
      edits: [['core/floors.js', '  raiseGlobalFloor(floors, version);', '']],
    },
    {
      name: 'ignores the minimum version of a group',
      description: 'A cache stores a value that was read before its group was invalidated.',
      rule: 'The floor (minimum version) of a group applies to each of its keys.',
      edits: [['core/floors.js', 'raise(group);', ';']],
    },
    {
      name: 'lets a request join a load whose group was invalidated',
      description: 'A request shares a load that began before its group was invalidated.',
      rule: 'Invalidating a group invalidates every load in flight.',
      edits: [groupKeepsLoads, neverRepeats],
    },
    {
      name: 'keeps the variants of an invalidated key',
      description: 'A cache still serves another variant of the old response.',
      rule: 'An invalidation removes every variant of its key.',
      edits: [['core/coverage.js', 'if (isVariant(key)) {', 'return { held: [key], loading: [key] }; if (false) {']],
    },
    {
      name: 'serves an invalidated entry while reloading it',
      description: 'An invalidated entry is treated as merely expired.',
      rule: 'A cache removes an invalidated entry immediately.',
      edits: [
        [cache, 'remove(cache, covered);', 'slotsOf(cache, held).set(covered, { ...held, freshUntil: -Infinity });'],
      ],
    },
    {
      name: 'serves expired entries without a lease',
      description: 'A partitioned cache falls back on expired entries.',
      rule: 'A cache serves even expired entries only while it has a lease.',
      edits: [
        [cache, 'held.revalidatedUntil && hasLease', 'held.revalidatedUntil'],
        [cache, 'held.onErrorUntil || !leaseInForce(cache.lease, now)', 'held.onErrorUntil'],
      ],
    },
    {
      name: 'serves entries older than the version that the client requires',
      description: 'A buyer sees the stock from before their own order.',
      rule: 'A cache serves an entry only if it is at least as new as the version that the client requires.',
      edits: [
        ['core/look-up.js', 'meetsMinimum(held.version, minimum)', 'true'],
        [cache, '&& meetsMinimum(held.version, minimum)', ''],
        [cache, '!meetsMinimum(held.version, minimum)', 'false'],
      ],
    },
    {
      name: 'lets a client join a load that began before its write',
      description: 'A buyer shares a load that began before their own order.',
      rule: 'A shared load must be at least as new as the version that the client requires.',
      edits: [[cache, 'meetsMinimum(loaded, minimum)', 'true']],
    },
    {
      name: 'orders versions by sequence alone',
      description: 'The values from a restarted owner appear to be old.',
      rule: 'Versions are compared by epoch first.',
      breaks: 'Liveness',
      edits: [['core/version.js', 'a.epoch === b.epoch ?', 'true ?']],
    },
    {
      name: 'stores a value older than the last invalidation',
      description: 'A slow load restores a value that a DELETE has removed.',
      rule: 'A cache does not store a value that is older than the last invalidation of its key.',
      edits: [ignoresFloor],
    },
    {
      name: 'stores a value that was loaded in another session',
      description: 'A cache stores a value whose invalidation was lost between two sessions.',
      rule: 'A cache stores a value only in the session in which its load began.',
      edits: ignoresSession,
    },
    {
      name: 'does not raise the minimum version when a session begins',
      description: 'A new session accepts values whose invalidation it has missed.',
      rule: 'The first lease of a session raises the floor (minimum version) of all keys.',
      edits: [firstLeaseKeepsFloor],
    },
    {
      name: 'overwrites a newer value with an older one',
      description: 'The slower of two loads overwrites the newer value.',
      rule: 'A value replaces only an older one.',
      breaks: 'Newest Kept',
      edits: [[cache, 'compareVersions(held.version, entry.version) > 0', 'false']],
    },
    {
      name: 'lets a delayed invalidation remove a newer value',
      description: 'A delayed DELETE removes a value that is newer than the DELETE.',
      rule: 'An invalidation removes only older values.',
      breaks: 'Newest Kept',
      edits: [[cache, 'compareVersions(held.version, version) >= 0', 'false']],
    },
    {
      name: 'stores loads that began without a lease, with the second safeguard also removed',
      description: 'A cache stores a value that was read before its first lease.',
      rule: 'A load without a lease is not stored, and the first lease raises the floor (minimum version).',
      edits: [[cache, 'if (!ticket.shared)', 'if (false)'], firstLeaseKeepsFloor],
    },
    {
      name: 'stores loads that began before the cache was cleared, with the second safeguard also removed',
      description: 'A load from before the cache was cleared stores its value.',
      rule: 'A cache does not store the result of a voided load, or of a load from another session.',
      edits: [[cache, "if (ticket.fate === 'void')", 'if (false)'], ...ignoresSession],
    },
    {
      name: 'keeps running loads valid when it is cleared, with the second safeguard also removed',
      description: 'Clearing the cache leaves its running loads valid.',
      rule: 'Clearing the cache voids all loads, and a load is stored only in its own session.',
      edits: [
        [session, 'removeAll(cache);\n    noteChangeOfEverything(cache.changes);', 'removeAll(cache);'],
        [session, "ticket.fate = 'void';", ';'],
        ...ignoresSession,
      ],
    },
    {
      name: 'stores values from another epoch, with the second safeguard also removed',
      description: 'A cache stores a value of any version.',
      rule: 'A value must have the epoch of the lease, and must not be below the floor (minimum version).',
      edits: [[cache, 'entry.version.epoch !== lease.epoch', 'false'], ignoresFloor],
    },
    {
      name: 'serves an invalidated load instead of repeating it, with the second safeguard also removed',
      description: 'An invalidated load is served to requests that arrived after the write.',
      rule: 'A cache repeats an invalidated load, and no request joins it.',
      edits: [neverRepeats, groupKeepsLoads],
    },
    {
      name: 'accepts responses to an earlier session, with the second safeguard also removed',
      description: 'A cache uses the lease of an earlier session.',
      rule: 'A response counts only in its own session and epoch.',
      breaks: 'Liveness',
      edits: [[session, 'response.session !== lease.session', 'false'], acceptsAnyEpoch],
    },
    {
      name: 'accepts responses from another epoch, with the second safeguard also removed',
      description: 'A session outlives a restart of the owner.',
      rule: 'The cache checks the epoch of each response, and the owner checks the epoch of each heartbeat.',
      breaks: 'Liveness',
      edits: [acceptsAnyEpoch, renewsAnyEpoch],
    },
    {
      name: 'accepts heartbeats for another epoch, with the second safeguard also removed',
      description: 'A restarted owner renews a lease from before the restart.',
      rule: 'The owner checks the epoch of each heartbeat, and the cache checks the epoch of each response.',
      breaks: 'Liveness',
      edits: [renewsAnyEpoch, acceptsAnyEpoch],
    },
  ],
);
