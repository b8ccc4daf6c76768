import { join } from 'node:path';
import { registerAs } from '@nestjs/config';
import {
  catalogFields,
  catalogsOf,
  commonFields,
  type ConfigOf,
  durationMs,
  engineFields,
  type Environment,
  flag,
  integer,
  localReplicas,
  members,
  loadSettings,
  readConfig,
  refuseSettings,
  shutdownDelay,
  storeHome,
} from '@toystore/service';

export const schema = {
  ...commonFields({ nodeId: 'order-1', port: 0, dataDir: 'data/var/order-1' }),
  /** All replicas of the group. Every replica must have the same list. */
  members: members('MEMBERS', { default: localReplicas }),
  ...catalogFields(),
  /** The timeout of one call to the catalog. It should be more than twice the catalog's cache lease. */
  debitTimeoutMs: durationMs('DEBIT_TIMEOUT_MS', { minMs: 100, maxMs: 60_000, default: 5_000 }),
  /** The memory limit for the idempotency keys of the last day. New orders are rejected when it is reached. */
  keyMemoryMb: integer('KEY_MEMORY_MB', { min: 1, max: 65_536, default: 512, unit: 'MiB' }),
  /**
   * How long a replica of higher priority must have been continuously reachable before the leader transfers leadership
   * to it. 0 disables the transfer.
   */
  takeoverStableMs: durationMs('TAKEOVER_STABLE_MS', { minMs: 0, maxMs: 3_600_000, default: 10_000 }),
  /**
   * The default is no delay, because replicas are not behind a load balancer and their callers find the next leader
   * themselves.
   */
  shutdownDelayMs: shutdownDelay({ defaultMs: 0 }),
  ...engineFields,
  /** Whether messages are traced. If off, the replica starts without an `Observer`. */
  hasMessageTrace: flag('MESSAGE_TRACE', { default: true }),
  /** Enables the routes that inject faults into this process. Use it only in tests, never in production. */
  faultInjection: flag('FAULT_INJECTION', { default: false }),
};

export type OrderConfig = ConfigOf<typeof schema> & {
  readonly clusterSecretPath: string;
  readonly ordersCsvPath: string;
  readonly isStoreNameSet: boolean;
};

const checkout = new URL('../../../../', import.meta.url);
const requireValidSettingsFiles = loadSettings(checkout);

/** Inject the `OrderConfig` with `@Inject(orderConfig.KEY)`. */
export const orderConfig = registerAs('order', (): OrderConfig => {
  requireValidSettingsFiles();
  return readOrderConfig(process.env, storeHome(checkout));
});

/**
 * Reads the settings of one replica. `PORT` defaults to the port of the replica's URL in `MEMBERS`. `DATA_DIR` defaults
 * to `data/var/<NODE_ID>` under `home`.
 *
 * @throws ConfigError that lists all invalid settings
 */
export function readOrderConfig(env: Environment, home = ''): OrderConfig {
  const config = readConfig(schema, env);
  const self = config.members.find(({ id }) => id === config.nodeId);
  if (self === undefined) {
    const ids = config.members.map(({ id }) => id).join(', ');
    refuseSettings([{ variable: 'NODE_ID', given: config.nodeId, wanted: `one of the members ${ids}` }]);
  }
  const dataDir = isSet(env['DATA_DIR']) ? config.dataDir : join(home, 'data', 'var', config.nodeId);
  return Object.freeze({
    ...config,
    catalogMembers: catalogsOf(config),
    dataDir,
    port: isSet(env['PORT']) ? config.port : Number(new URL(self?.url ?? '').port),
    clusterSecretPath: config.clusterSecretFile ?? join(dataDir, '..', 'cluster-secret'),
    ordersCsvPath: join(dataDir, 'orders.csv'),
    isStoreNameSet: isSet(env['STORE_NAME']),
  });
}

function isSet(value: string | undefined): boolean {
  return value !== undefined && value !== '';
}
