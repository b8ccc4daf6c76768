import { join } from 'node:path';
import { registerAs } from '@nestjs/config';
import {
  balancedDelayMs,
  catalogFields,
  catalogsOf,
  commonFields,
  type ConfigOf,
  currencyField,
  durationMs,
  type Environment,
  flag,
  integer,
  localReplicas,
  members,
  optionalText,
  port,
  loadSettings,
  readConfig,
  refuseSettings,
  shutdownDelay,
  storeHome,
  text,
} from '@toystore/service';

export const heartbeatIntervalMsDefault = 3000;

export const schema = {
  ...commonFields({ nodeId: 'frontend-1', port: 8080, dataDir: 'data/var/frontend-1' }),
  internalHost: text('INTERNAL_HOST', { default: '127.0.0.1', lengthMax: 255 }),
  internalPort: port('INTERNAL_PORT', { default: 8081 }),
  /** Where the catalog reaches this process's internal listener, when that is not the listener's own address. */
  callbackUrl: optionalText('CALLBACK_URL'),
  ...catalogFields(),
  members: members('MEMBERS', { default: localReplicas }),
  heartbeatIntervalMs: durationMs('HEARTBEAT_INTERVAL_MS', {
    minMs: 100,
    maxMs: 60_000,
    default: heartbeatIntervalMsDefault,
  }),
  orderDeadlineMs: durationMs('ORDER_DEADLINE_MS', { minMs: 100, maxMs: 60_000, default: 10_000 }),
  ordersMax: integer('ORDERS_MAX', { min: 1, max: 16_384, default: 160 }),
  cacheCapacity: integer('CACHE_CAPACITY', { min: 0, max: 100_000, default: 7 }),
  shutdownDelayMs: shutdownDelay({ defaultMs: balancedDelayMs }),
  currency: currencyField(),
  /** Whether `/lab` is served. Turn it off if untrusted clients can reach the public port. */
  hasLabPage: flag('LAB_PAGE', { default: true }),
} as const;

export type FrontendConfig = ConfigOf<typeof schema> & { readonly clusterSecretPath: string };

const checkout = new URL('../../../../', import.meta.url);
const requireValidSettingsFiles = loadSettings(checkout);

/** Inject the `FrontendConfig` with `@Inject(frontendConfig.KEY)`. */
export const frontendConfig = registerAs('frontend', (): FrontendConfig => {
  requireValidSettingsFiles();
  return readFrontendConfig(process.env, storeHome(checkout));
});

/**
 * Reads the frontend's settings. If `DATA_DIR` is not set, the default data folder is resolved against `home`.
 *
 * @throws ConfigError that lists all invalid settings
 */
export function readFrontendConfig(environment: Environment, home = ''): FrontendConfig {
  const config = readConfig(schema, environment);
  const samePort = config.port !== 0 && config.port === config.internalPort;
  refuseSettings(
    samePort
      ? [
          {
            variable: 'INTERNAL_PORT',
            given: String(config.internalPort),
            wanted: 'a port other than PORT: internal routes must not be reachable by shoppers',
          },
        ]
      : [],
  );
  const dataDir = environment['DATA_DIR'] ? config.dataDir : join(home, config.dataDir);
  const clusterSecretPath = config.clusterSecretFile ?? join(dataDir, '..', 'cluster-secret');
  return Object.freeze({ ...config, catalogMembers: catalogsOf(config), dataDir, clusterSecretPath });
}
