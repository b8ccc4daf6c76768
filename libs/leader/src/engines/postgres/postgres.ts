import {
  type EngineTimes,
  jobsLeaseMs,
  parseSnapshotLimit,
  parseTimes,
  type SnapshotLimit,
} from '../engine-options.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { parseConnectionOptions, type PostgresConnectionOptions } from './connection-options.js';
import { checkInstalledPg } from './installed-pg.js';
import { parsePostgresAddress } from './postgres-address.js';
import { PostgresLog } from './postgres-log.js';
import { ownSchema } from './schema-survey.js';
import { SchemasInUse } from './schemas-in-use.js';

/** The options of {@link postgres}. */
export interface PostgresOptions extends EngineTimes, SnapshotLimit {
  /**
   * The schema of the engine's tables, which are created at the first start. By default, the engine looks for existing
   * tables in `quorumkit` and `public`. It creates new tables in `quorumkit`, or in `public` if the role may not create
   * that schema.
   */
  readonly schema?: string;
  /**
   * Accepts a server whose standbys are all asynchronous, although a failover to one of them loses the most recent
   * writes. A member that has already read those writes detects the loss and exits.
   *
   * The default is `false`, unless the URL contains `acceptLoss=true`. On such a server, a new group then fails at
   * startup, and an existing group logs a warning.
   */
  readonly acceptLoss?: boolean;
}

/**
 * Creates an engine that stores a group's log in PostgreSQL instead of on the members' disks. The group then needs no
 * member list and no data directory. The engine requires PostgreSQL 13 or later, and the package `pg`.
 *
 * @param connection - A URL such as `postgres://user:password@host:5432/database`, or the connection options of `pg`.
 * If the URL lists several hosts, the engine uses the primary. The URL may contain `?acceptLoss=true`. Prisma's
 * `?schema=` parameter is ignored.
 * @param options - The schema, timeouts, snapshot limit and handling of asynchronous standbys.
 * @throws `TypeError` if the URL or the connection options are missing or invalid, or if the installed version of `pg`
 * is too old.
 * @throws `RangeError` if a numeric option is out of range.
 * @example
 * ```ts
 * LeaderModule.forRoot({ groups: [{ name: 'jobs', engine: postgres(process.env.DATABASE_URL) }] });
 * ```
 * @example
 * ```ts
 * postgres({ host, user, database, ssl: { ca }, password: () => signer.getAuthToken() });
 * ```
 */
export function postgres(
  connection: string | PostgresConnectionOptions | undefined,
  options: PostgresOptions = {},
): SharedLogEngine {
  const address =
    typeof connection === 'object' && connection !== null
      ? parseConnectionOptions(connection, process.env)
      : parsePostgresAddress(connection, process.env);
  checkInstalledPg(address.tls);
  const { schema, acceptLoss = address.acceptLoss } = options;
  const schemasInUse = new SchemasInUse();
  const { leaseMs, callMs } = parseTimes(options);
  const maxSnapshotBytes = parseSnapshotLimit(options);
  const engine: SharedLogEngine = {
    kind: 'sharedLog',
    server: `PostgreSQL at ${address.name}`,
    leaseMs,
    tablesOf: (group) => ({ database: address.database, schema: schemasInUse.of(group) ?? schema ?? ownSchema }),
    open: (group) => new PostgresLog({ address, schema, group, acceptLoss, callMs, maxSnapshotBytes }, schemasInUse),
  };
  if (options.leaseMs !== undefined) return engine;
  return { ...engine, forJobs: { ...engine, leaseMs: jobsLeaseMs, holdsPresence: true } };
}
