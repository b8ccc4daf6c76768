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
} from '@toystore/service';

const common = commonFields({ nodeId: 'order-1', port: 0, dataDir: 'data/var/order-1' });

/** The doc comments on the settings below are published as their descriptions in docs/reference/settings.md. */
export const schema = {
  ...common,
  /**
   * The port on which the replica listens. By default, it is the port of the replica's URL in `MEMBERS`.
   *
   * @withNpmStart `PORT` + 11
   */
  port: common.port,
  /** The folder for the replica's log and `orders.csv`. By default, it is `data/var/<NODE_ID>`. */
  dataDir: common.dataDir,
  /**
   * All order replicas of the store. By default, they are `order-1` to `order-3`, on consecutive ports and with rising
   * priorities.
   *
   * Every replica must have the same list, and its own `NODE_ID` must be in it. When the store starts, the replica with
   * the highest priority leads first. The others wait up to 5 s for each replica with a higher priority. A new store on
   * local disks needs all of its replicas for its first start.
   */
  members: members('MEMBERS', { default: localReplicas }),
  ...catalogFields(),
  /** The timeout of one call to the catalog. Keep it above twice the catalog's `LEASE_MS`. */
  debitTimeoutMs: durationMs('DEBIT_TIMEOUT_MS', { minMs: 100, maxMs: 60_000, default: 5_000 }),
  /**
   * The memory for the idempotency keys of the last 24 hours.
   *
   * A key takes about 50 bytes, so the default is enough for ten million orders a day. When this memory is full, the
   * store rejects new orders with 429 until the oldest keys expire.
   */
  keyMemoryMb: integer('KEY_MEMORY_MB', { min: 1, max: 65_536, default: 512, unit: 'MiB' }),
  /**
   * The delay before a replica with a higher priority takes over.
   *
   * The leader transfers leadership after that replica has been reachable and up to date for this long. The value 0
   * disables the transfer.
   */
  takeoverStableMs: durationMs('TAKEOVER_STABLE_MS', { minMs: 0, maxMs: 3_600_000, default: 10_000 }),
  /**
   * How long the process keeps serving after `SIGTERM`. `SIGINT` skips the delay.
   *
   * These processes usually need no delay, because they are not behind a load balancer, and their callers find the next
   * leader themselves.
   */
  shutdownDelayMs: shutdownDelay({ defaultMs: 0 }),
  ...engineFields,
  /** Whether the lab page shows this replica's messages and latest log entries. */
  hasMessageTrace: flag('MESSAGE_TRACE', { default: true }),
  /**
   * Whether the [lab](docs/store/lab.md#faults-inside-a-process) may inject faults, as with `npm start -- --faults`.
   * Never enable it in production.
   */
  faultInjection: flag('FAULT_INJECTION', { default: false }),
};

export type OrderConfig = ConfigOf<typeof schema> & {
  readonly clusterSecretPath: string;
  readonly ordersCsvPath: string;
  readonly isStoreNameSet: boolean;
};

const checkout = new URL('../../../../', import.meta.url);

/** Inject the `OrderConfig` with `@Inject(orderConfig.KEY)`. */
export const orderConfig = registerAs('order', loadSettings(checkout, readOrderConfig));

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
  const dataDir = env['DATA_DIR'] ? config.dataDir : join(home, 'data', 'var', config.nodeId);
  return Object.freeze({
    ...config,
    catalogMembers: catalogsOf(config),
    dataDir,
    port: env['PORT'] ? config.port : Number(new URL(self?.url ?? '').port),
    clusterSecretPath: config.clusterSecretFile ?? join(dataDir, '..', 'cluster-secret'),
    ordersCsvPath: join(dataDir, 'orders.csv'),
    isStoreNameSet: Boolean(env['STORE_NAME']),
  });
}
