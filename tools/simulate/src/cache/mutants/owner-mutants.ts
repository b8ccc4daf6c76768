import { mutantsIn } from '../../mutants/mutant.js';

const ledger = 'subscriber-ledger.js';
const service = 'real-store.js';
const shared = { source: 'docs/cache/services.md#invalidation-by-another-service', breaks: 'Fresh Reads' };

/** Planted bugs in the decisions of the service that owns the data. */
const ledgerMutants = mutantsIn('libs/cache/dist/core', shared, [
  {
    name: 'acknowledges right after a restart of the owner',
    description: 'The owner acknowledges sales while caches that it has forgotten still serve their entries.',
    rule: 'A restarted owner waits until the leases from before the restart have expired.',
    edits: [[ledger, 'change.awaited && now < ledger.graceEndsAt', 'false']],
  },
  {
    name: 'acknowledges orders without waiting for the caches',
    description: 'A sale is acknowledged while its DELETE requests are still in flight.',
    rule: 'A write waits until each cache has acknowledged the invalidation or its lease has expired.',
    edits: [[ledger, 'const waits = change.awaited;', 'const waits = false;']],
  },
  {
    name: 'renews a lease while an invalidation is overdue',
    description: 'A cache that receives no DELETE requests blocks sales forever.',
    rule: 'The owner does not renew a lease while an invalidation is overdue.',
    breaks: 'Bounded Wait',
    edits: [[ledger, 'now - oldest > ledger.limits.renewGuardMs', 'false']],
  },
  {
    name: 'applies an acknowledgement to later writes',
    description: 'The acknowledgement of one DELETE also releases the next sale.',
    rule: 'An acknowledgement covers only the writes up to its version.',
    edits: [
      [ledger, 'if (sequence <= ack.sequence)', 'if (true)'],
      [ledger, '=> sequence > ack.sequence', '=> false'],
    ],
  },
  {
    name: 'keeps an expired session that missed an invalidation',
    description: 'Writes wait repeatedly for the same partitioned cache.',
    rule: 'A session ends when its lease expires while an invalidation is unacknowledged.',
    breaks: 'One Wait per Partition',
    edits: [
      [ledger, 'if (now >= session.leaseEndsAt)', 'if (false)'],
      [ledger, 'hasMissed && now >= session.leaseEndsAt', 'false'],
      [ledger, 'const waits = change.awaited;', 'const waits = change.awaited && now < session.leaseEndsAt;'],
    ],
  },
  {
    name: 'grants a lease immediately on registration',
    description: 'Sales wait for leases that the cache never received.',
    rule: 'The owner grants a lease only to a cache that has received a response from it.',
    breaks: 'One Wait per Partition',
    edits: [[ledger, 'leaseEndsAt: neverLeased', 'leaseEndsAt: now + ledger.limits.leaseMs']],
  },
  {
    name: 'mistakes a duplicate registration for the original',
    description: 'A delayed duplicate of a registration revives a session that has missed invalidations.',
    rule: 'A heartbeat must identify the grant that its registration received.',
    edits: [[ledger, 'beat.grant !== session.grant', 'false']],
  },
  {
    name: 'renews a lease after the invalidation queue has overflowed',
    description: 'A sale waits for a cache that can no longer catch up.',
    rule: 'The owner does not renew a lease after that cache’s queue of invalidations has overflowed.',
    breaks: 'Bounded Wait',
    where: 'ledger',
    edits: [[ledger, 'if (session.hasOverflowed)', 'if (false)']],
  },
  {
    name: 'keeps several sessions for one process',
    description: 'The owner keeps sessions that the cache has abandoned.',
    rule: 'A registration ends the earlier sessions of its process.',
    breaks: 'One Session',
    where: 'ledger',
    edits: [
      [ledger, 'supersedes(facts.session, other.facts.session)', 'false'],
      [ledger, 'supersedes(other.facts.session, facts.session)', 'false'],
    ],
  },
  {
    name: 'ends a session when a different process responds',
    description: 'The owner stops waiting for a process that still serves its entries.',
    rule: 'Only the process that owns a session can end it early.',
    where: 'ledger',
    edits: [[ledger, 'supersedes(responder, session.facts.session)', 'true']],
  },
  {
    name: 'waits for a session that a later session has replaced',
    description: 'The owner waits for a session that has ended.',
    rule: 'A response from a later session of a process ends its earlier session.',
    breaks: 'One Session',
    where: 'ledger',
    edits: [[ledger, 'supersedes(responder, session.facts.session)', 'false']],
  },
]);

/** Planted bugs in that service's own code, for which the simulation has a stand-in. */
const serviceMutants = mutantsIn('tools/simulate/dist/cache', shared, [
  {
    name: 'reads the version when the response is sent',
    description: 'An old value is labelled with a new version.',
    rule: 'A value and its version are read in the same turn of the event loop.',
    edits: [[service, 'resolve(present ?', '(version.sequence = owner.sequence, resolve)(present ?']],
  },
  {
    name: 'sends the DELETE before the commit',
    description: 'A cache loads the old value again after its DELETE.',
    rule: 'The owner commits a write before it sends the invalidation.',
    edits: [
      [
        service,
        '.mutate(keys, commit, { mode })',
        '.invalidate(keys, owner.sequence + 1, { mode }).then(() => ({ version: { epoch: owner.epoch, sequence: commit().sequence }, waitedMs: 0 }))',
      ],
    ],
  },
  {
    name: 'has no epochs',
    description: 'A restarted owner reuses version numbers.',
    rule: 'The owner’s epoch increases with each restart.',
    breaks: 'Liveness',
    edits: [[service, 'const epoch = this.incarnations;', 'const epoch = 1;']],
  },
]);

export const ownerMutants = [...ledgerMutants, ...serviceMutants];
