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
  text,
} from '@toystore/service';

export const heartbeatIntervalMsDefault = 3000;

const common = commonFields({ nodeId: 'frontend-1', port: 8080, dataDir: 'data/var/frontend-1' });

/** The doc comments are the descriptions in docs/reference/settings.md. */
export const schema = {
  ...common,
  /** The address on which the frontend listens for shoppers. With `0.0.0.0` or `::`, it listens on every interface. */
  host: common.host,
  /**
   * The port for shoppers. `--port` overrides it.
   *
   * With `npm start`, this is the first frontend's port, from which [all other
   * ports](docs/store/deploy.md#ports-and-files) are derived.
   */
  port: common.port,
  /** Only locates the default `cluster-secret` file, which is next to this folder. A frontend stores no data. */
  dataDir: common.dataDir,
  /**
   * The address on which the frontend listens for the catalog's invalidations.
   *
   * With `npm start`, this is the address on which all processes listen for each other.
   */
  internalHost: text('INTERNAL_HOST', { default: '127.0.0.1', lengthMax: 255 }),
  /** The port for the catalog's invalidations. */
  internalPort: port('INTERNAL_PORT', { default: 8081 }),
  /**
   * The URL at which the catalog reaches the internal listener.
   *
   * Set it only if the catalog cannot reach the listener at its own address, for example behind a port mapping.
   */
  callbackUrl: optionalText('CALLBACK_URL'),
  ...catalogFields(),
  /** The list of order replicas. Use the same value as in their own `MEMBERS` setting. */
  members: members('MEMBERS', { default: localReplicas }),
  /** How often the frontend checks that the order leader is still the leader. */
  heartbeatIntervalMs: durationMs('HEARTBEAT_INTERVAL_MS', {
    minMs: 100,
    maxMs: 60_000,
    default: heartbeatIntervalMsDefault,
  }),
  /** The longest time to respond to an order, including leader changes. */
  orderDeadlineMs: durationMs('ORDER_DEADLINE_MS', { minMs: 100, maxMs: 60_000, default: 10_000 }),
  /** The limit of orders in flight. Further orders immediately get 429. */
  ordersMax: integer('ORDERS_MAX', { min: 1, max: 16_384, default: 160 }),
  /**
   * The number of products in the cache.
   *
   * The cache evicts the least recently used product first. The value 0 disables the cache, so that every read goes to
   * the catalog.
   */
  cacheCapacity: integer('CACHE_CAPACITY', { min: 0, max: 100_000, default: 7 }),
  /**
   * How long the frontend keeps serving after `SIGTERM`. With `npm start`, the default is 0.
   *
   * The delay gives a [load balancer](docs/store/deploy.md#shutdown-timing) time to stop sending requests. `SIGINT`
   * skips it.
   */
  shutdownDelayMs: shutdownDelay({ defaultMs: balancedDelayMs }),
  /**
   * The [currency](docs/store/catalog.md#currency-and-restocking) that the frontend shows if the catalog has stored
   * none, or has not responded yet.
   */
  currency: currencyField(),
  /** Whether the frontend serves `/lab`. Turn it off if untrusted clients can reach the public port. */
  hasLabPage: flag('LAB_PAGE', { default: true }),
} as const;

export type FrontendConfig = ConfigOf<typeof schema> & { readonly clusterSecretPath: string };

const checkout = new URL('../../../../', import.meta.url);

/** Inject the `FrontendConfig` with `@Inject(frontendConfig.KEY)`. */
export const frontendConfig = registerAs('frontend', loadSettings(checkout, readFrontendConfig));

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
