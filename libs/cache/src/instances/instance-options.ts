import { OptionChecks } from '../calls/option-checks.js';
import { CacheOptionsError } from '../calls/options-error.js';
import { leaseMs } from './messages.js';

/** Durations are milliseconds. */
export interface InstanceOptions {
  /** The group of `LeaderModule` whose leader grants the leases. Default: the only one. */
  readonly group?: string;
  /** False: this instance tells the others of its changes, and caches nothing. For the first of two deployments. Default true. */
  readonly serve?: boolean;
  /** What becomes of a change when no leader answers. With `proceed` other instances may show the old value until it expires. Default `refuse`. */
  readonly withoutLeader?: 'refuse' | 'proceed';
  /** Quick changes write while they call the leader, if it answered the last heartbeat. False: every change waits for the leader before it writes. Default true. */
  readonly overlap?: boolean;
  /** How long a change waits for the leader before it runs, and again afterwards. 3 000 to 600 000, default 5 000. */
  readonly waitMs?: number;
  /** How long after its instance's last answered heartbeat a change may still commit. Equal on all instances. 2 000 to 600 000, default 10 000. */
  readonly changeMs?: number;
}

export type InstanceConfig = Required<Omit<InstanceOptions, 'group'>>;

/** @throws CacheOptionsError naming every problem. */
export function parseInstanceOptions(options: InstanceOptions): InstanceConfig {
  const check = new OptionChecks();
  const { serve = true, overlap = true } = options;
  for (const [name, value] of Object.entries({ serve, overlap }))
    check.must(typeof value === 'boolean', `${name} must be true or false, got ${JSON.stringify(value)}`);
  const config: InstanceConfig = {
    serve,
    overlap,
    withoutLeader: check.oneOf('withoutLeader', options.withoutLeader, ['refuse', 'proceed'], 'refuse'),
    waitMs: check.integer('waitMs', options.waitMs, { min: 3_000, max: 600_000, fallback: 5_000 }),
    changeMs: check.integer('changeMs', options.changeMs, { min: leaseMs, max: 600_000, fallback: 10_000 }),
  };
  if (check.problems.length > 0) throw new CacheOptionsError('acrossInstances', check.problems);
  return Object.freeze(config);
}
