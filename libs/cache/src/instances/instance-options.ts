import { OptionChecks } from '../calls/option-checks.js';
import { leaseMs } from './messages.js';

/** The options of {@link acrossInstances}. All durations are in milliseconds. */
export interface InstanceOptions {
  /**
   * The name of the `LeaderModule` group whose leader grants the leases. It can be omitted if the application has only
   * one group.
   */
  readonly group?: string;
  /**
   * Whether this instance caches. With `false`, it sends invalidations but caches nothing. Use `false` for the first of
   * the two deployments that add the cache to a running application. The default is `true`.
   *
   * With `false`, writes also proceed while the leader confirms in a signed response that it runs without
   * `acrossInstances`. They still fail if no leader is reachable.
   */
  readonly serve?: boolean;
  /**
   * What a write does when no leader responds within `waitMs`. With `'refuse'`, the default, the write fails. With
   * `'proceed'`, writes run and resolve immediately once there has been no leader for `waitMs`. Other instances may
   * then serve the old value until the entry expires, or until the writer reaches a leader and notifies it.
   */
  readonly withoutLeader?: 'refuse' | 'proceed';
  /**
   * How long a write waits for the leader to respond. The limit applies both before the write runs and when its
   * invalidation is sent afterwards. The range is 3,000 to 600,000, and the default is 5,000.
   *
   * At shutdown, an instance's writes in flight also get this long to finish. Only then does the instance transfer
   * leadership and run `@OnDeposed` hooks.
   */
  readonly waitMs?: number;
  /**
   * How long a write may still commit after the last heartbeat of its instance that the leader acknowledged. The leader
   * invalidates the keys of a crashed instance's writes again after this time. The value must be equal on all
   * instances. The range is 2,000 to 600,000, and the default is 10,000.
   *
   * Set it to one second more than the database's statement timeout, so that the database finishes the commit of a
   * crashed client within this time. A later commit becomes visible only when the entry expires. A new leader empties
   * all caches once more after this time.
   */
  readonly changeMs?: number;
}

export type InstanceConfig = Required<Omit<InstanceOptions, 'group'>>;

/**
 * Validates the options and applies the defaults.
 *
 * @throws CacheOptionsError with a list of all problems.
 */
export function parseInstanceOptions(options: InstanceOptions): InstanceConfig {
  const check = new OptionChecks();
  const { serve = true } = options;
  check.must(typeof serve === 'boolean', `serve must be true or false, got ${JSON.stringify(serve)}`);
  const config: InstanceConfig = {
    serve,
    withoutLeader: check.oneOf('withoutLeader', options.withoutLeader, ['refuse', 'proceed'], 'refuse'),
    waitMs: check.integer('waitMs', options.waitMs, { min: 3_000, max: 600_000, fallback: 5_000 }),
    changeMs: check.integer('changeMs', options.changeMs, { min: leaseMs, max: 600_000, fallback: 10_000 }),
  };
  return check.result('acrossInstances', config);
}
