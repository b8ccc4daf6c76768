import { OptionChecks } from '../calls/option-checks.js';
import type { CachePublisherOptions, PublisherConfig } from './publisher-options.js';

/**
 * Validates the options and applies the defaults.
 *
 * @throws CacheOptionsError with a list of all problems.
 */
export function parsePublisherOptions(options: CachePublisherOptions): PublisherConfig {
  const check = new OptionChecks();
  const integer = check.integersIn(options);
  check.authentication(options.auth);
  const leaseMs = integer('leaseMs', { min: 100, max: 600_000, fallback: 2_000 });
  const quarterMs = Math.floor(leaseMs / 4);
  const config: PublisherConfig = {
    auth: options.auth,
    leaseMs,
    heartbeatMs: integer('heartbeatMs', { min: 10, max: 150_000, fallback: Math.min(500, quarterMs) }),
    renewGuardMs: integer('renewGuardMs', { min: 0, max: 600_000, fallback: Math.min(250, quarterMs) }),
    mode: check.oneOf('mode', options.mode, ['strict', 'background'], 'strict'),
    subscribersMax: integer('subscribersMax', { min: 1, max: 10_000, fallback: 64 }),
    pendingKeysMax: integer('pendingKeysMax', { min: 1, max: 1_000_000, fallback: 4_096 }),
    mutationsWaitingMax: integer('mutationsWaitingMax', { min: 1, max: 10_000_000, fallback: 10_000 }),
    connectionsPerSubscriber: integer('connectionsPerSubscriber', { min: 1, max: 256, fallback: 8 }),
    deliveryTimeoutMs: integer('deliveryTimeoutMs', { min: 10, max: 60_000, fallback: 400 }),
    callbackHosts: options.callbackHosts ?? (options.auth === 'none' ? 'loopback' : 'any'),
    openCaller: options.openCaller,
    metrics: options.metrics,
  };
  check.must(
    config.heartbeatMs * 4 <= leaseMs,
    `heartbeatMs (${config.heartbeatMs}) must be at most a quarter of leaseMs (${leaseMs}), or the lease can expire after one lost heartbeat`,
  );
  check.must(config.renewGuardMs < leaseMs, `renewGuardMs (${config.renewGuardMs}) must be below leaseMs (${leaseMs})`);
  return check.result('CachePublisherModule', config);
}
