import { storeRule } from '../../core/coherence-rules.js';
import { compareVersions } from '../../core/version.js';
import { mutant, type Mutant, type PlantedBug, plantedBug } from './mutants.js';

/**
 * A rule of the cache protocol that a second rule backs up. Removing it alone causes no violation in any simulated run,
 * but removing both rules violates a guarantee.
 */
export interface RedundantRule {
  readonly alone: Mutant;
  /** A description of the backup rule that upholds the guarantee when this rule is removed. */
  readonly behind: string;
  readonly together: Mutant;
}

type Change = Omit<Parameters<typeof mutant>[1], 'breaks'>;
type Bug = Parameters<typeof plantedBug>[1];
type ExplainedRule = RedundantRule & { readonly together: PlantedBug };

function redundant(rule: string, change: Change, behind: string, both: Bug): ExplainedRule {
  return {
    alone: mutant(rule, { ...change, breaks: /./ }),
    behind,
    together: plantedBug(`${rule}, with the second safeguard also removed`, both),
  };
}

const stale = /^S\d/;

export const redundantRules: readonly ExplainedRule[] = [
  redundant(
    'stores loads that began without a lease',
    { frontend: { mayStore: storeRule(compareVersions, ['private']) } },
    'the floor of the first lease',
    {
      description: 'A cache stores a value that was read before its first lease.',
      rule: 'A load without a lease is not stored, and the first lease raises the floor (minimum version).',
      frontend: { mayStore: storeRule(compareVersions, ['private']), firstLeaseRaisesFloor: () => false },
      breaks: stale,
    },
  ),
  redundant(
    'stores loads that began before the cache was cleared',
    { frontend: { mayStore: storeRule(compareVersions, ['void']) } },
    'a load stores only in its own session',
    {
      description: 'A load from before the cache was cleared stores its value.',
      rule: 'A cache does not store the result of a voided load, or of a load from another session.',
      frontend: { mayStore: storeRule(compareVersions, ['void', 'session']) },
      breaks: stale,
    },
  ),
  redundant(
    'keeps running loads valid when it is cleared',
    { frontend: { flushVoidsLoads: () => false } },
    'a load stores only in its own session',
    {
      description: 'Clearing the cache leaves its running loads valid.',
      rule: 'Clearing the cache voids all loads, and a load is stored only in its own session.',
      frontend: { flushVoidsLoads: () => false, mayStore: storeRule(compareVersions, ['session']) },
      breaks: stale,
    },
  ),
  redundant(
    'stores values from another epoch',
    { frontend: { mayStore: storeRule(compareVersions, ['epoch']) } },
    'the version floors for earlier epochs, and the grace period for later ones',
    {
      description: 'A cache stores a value of any version.',
      rule: 'A value must have the epoch of the lease, and must not be below the floor (minimum version).',
      frontend: { mayStore: storeRule(compareVersions, ['epoch', 'floor']) },
      breaks: stale,
    },
  ),
  redundant(
    'serves an invalidated load instead of repeating it',
    { frontend: { mayAnswer: () => true } },
    'no later request joins the load',
    {
      description: 'An invalidated load is served to requests that arrived after the write.',
      rule: 'A cache repeats an invalidated load, and no request joins it.',
      frontend: { mayAnswer: () => true, groupEndsFlights: () => false },
      breaks: stale,
    },
  ),
  redundant(
    'accepts responses to an earlier session',
    { frontend: { isOfThisSession: () => true } },
    'they are of the epoch of the registration, or their lease is over',
    {
      description: 'A cache uses the lease of an earlier session.',
      rule: 'A response counts only in its own session and epoch.',
      frontend: { isOfThisSession: () => true, isOfThisEpoch: () => true },
      breaks: /^(S\d|liveness)/,
    },
  ),
  redundant(
    'accepts responses from another epoch',
    { frontend: { isOfThisEpoch: () => true } },
    'the owner ignores heartbeats for another epoch',
    {
      description: 'A session outlives a restart of the owner.',
      rule: 'The cache checks the epoch of each response, and the owner checks the epoch of each heartbeat.',
      frontend: { isOfThisEpoch: () => true },
      owner: { isCurrentEpoch: () => true },
      breaks: /^(S\d|liveness)/,
    },
  ),
  redundant(
    'accepts heartbeats for another epoch',
    { owner: { isCurrentEpoch: () => true } },
    'the cache begins a new session when a response has a different epoch',
    {
      description: 'A restarted owner renews a lease from before the restart.',
      rule: 'The owner checks the epoch of each heartbeat, and the cache checks the epoch of each response.',
      owner: { isCurrentEpoch: () => true },
      frontend: { isOfThisEpoch: () => true },
      breaks: /^(S\d|liveness)/,
    },
  ),
];
