import { join } from 'node:path';
import { registerAs } from '@nestjs/config';
import {
  catalogFields,
  catalogsOf,
  commonFields,
  type ConfigOf,
  durationMs,
  engineFields,
  envFilesIn,
  type Environment,
  flag,
  integer,
  localReplicas,
  members,
  readConfig,
  refuseSettings,
  shutdownDelay,
  storeHome,
} from '@toystore/service';

export const schema = {
  ...commonFields({ nodeId: 'order-1', port: 0, dataDir: 'data/var/order-1' }),
  /** All replicas, the same list on each. */
  members: members('MEMBERS', { default: localReplicas }),
  ...catalogFields(),
  /** How long one call to the catalog may take; above twice its cache lease. */
  debitTimeoutMs: durationMs('DEBIT_TIMEOUT_MS', { minMs: 100, maxMs: 60_000, default: 5_000 }),
  /** Memory for the idempotency keys of the last day; orders beyond it are refused. */
  keyMemoryMb: integer('KEY_MEMORY_MB', { min: 1, max: 65_536, default: 512, unit: 'MiB' }),
  /** How long a replica of higher priority must have been in contact without a gap before the leader makes way; 0: never. */
  takeoverStableMs: durationMs('TAKEOVER_STABLE_MS', { minMs: 0, maxMs: 3_600_000, default: 10_000 }),
  /** No delay by default: no balancer stands before a replica, and its callers find the next leader. */
  shutdownDelayMs: shutdownDelay({ defaultMs: 0 }),
  ...engineFields,
  /** Off: the replica is started without an observer. */
  hasMessageTrace: flag('MESSAGE_TRACE', { default: true }),
  /** Whether the process can be told to suffer faults; for tests of a store, never for one that is used. */
  faultInjection: flag('FAULT_INJECTION', { default: false }),
};

export type OrderConfig = ConfigOf<typeof schema> & {
  readonly clusterSecretPath: string;
  readonly ordersCsvPath: string;
};

const checkout = new URL('../../../../', import.meta.url);

/** The files that `ConfigModule` reads. A variable of the environment takes precedence over them. */
export const envFilePath: string[] = envFilesIn(checkout);

/** Inject the `OrderConfig` with `@Inject(orderConfig.KEY)`. */
export const orderConfig = registerAs('order', (): OrderConfig => readOrderConfig(process.env, storeHome(checkout)));

/**
 * Reads the settings of one replica. Without `PORT` and `DATA_DIR` they follow from its id: the port of its member's
 * URL, the folder of its name below `home`.
 *
 * @throws ConfigError with all problems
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
  });
}

function isSet(value: string | undefined): boolean {
  return value !== undefined && value !== '';
}
