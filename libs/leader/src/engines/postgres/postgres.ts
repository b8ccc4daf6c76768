import {
  type EngineTimes,
  jobsLeaseMs,
  leaseLimitOf,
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
import { SharedConnections } from './shared-connections.js';

/** The options of {@link postgres}. */
export interface PostgresOptions extends EngineTimes, SnapshotLimit {
  /**
   * The schema of the engine's tables, which are created at the first start. By default, the engine looks for existing
   * tables in `quorumkit` and `public`. It creates new tables in `quorumkit`, or in `public` if the role may not create
   * that schema. If the role may not create tables there either, the engine uses a schema in which it may.
   *
   * The tables are `quorumkit_log`, `quorumkit_snapshots` and `quorumkit_barriers`. If the role may not create or use
   * them, the error contains the statements that an administrator has to run. A group with a `@LeaderJob` handler adds
   * `quorumkit_inbox`, with the privileges of `quorumkit_log`. The option `transaction` needs that table, and
   * `schedule` is several times slower without it.
   *
   * On new tables, the engine revokes the access that default privileges grant, for example to Supabase's `anon` role.
   * A named role that may only read, such as a backup role, keeps its access and may use a schema that the engine
   * creates. That exception does not apply in `public`, or in a configured schema that has other tables.
   *
   * The engine does not change the privileges on existing tables, but logs a warning if `PUBLIC` or such a role may
   * write to them.
   *
   * It also warns at startup if a backup role cannot read the tables. A backup role can log in, and has read-only
   * access either to all of the application's tables or, through default privileges, to new tables in `public`. Such a
   * role's `pg_dump` would fail, so the warning contains the `GRANT` to run. The start that creates the tables also
   * checks the database's owner.
   */
  readonly schema?: string;
  /**
   * Accepts a server whose standbys are all asynchronous, although a failover to one of them loses the most recent
   * writes. A member that has already read those writes detects the loss and exits.
   *
   * The default is `false`, unless the URL contains `acceptLoss=true`. On such a server, a new group then fails at
   * startup. An existing group, and any group that only runs jobs, logs a warning instead.
   *
   * Each instance checks the server every 10 s. Only members of the role `pg_read_all_stats` can see whether a standby
   * is synchronous. For other roles, a server counts as safe if `synchronous_standby_names` is set, or if no
   * replication connection could be a standby. `pg_receivewal`, base backups and logical replication do not count as
   * standbys.
   */
  readonly acceptLoss?: boolean;
}

/**
 * Creates an engine that stores a group's log in PostgreSQL instead of on the members' disks. The group then needs no
 * member list and no data directory. The engine requires PostgreSQL 13 or later, and the package `pg`.
 *
 * The URL has the format that `psql` accepts, with the password encoded by `encodeURIComponent`. It can have the
 * parameters `sslmode`, `sslrootcert`, `options` and `acceptLoss`. Values that it omits come from `PGHOST`, `PGPORT`,
 * `PGUSER`, `PGPASSWORD`, `PGDATABASE`, `PGSSLMODE`, `PGSSLROOTCERT`, `PGSSLCERT` and `PGSSLKEY`. The engine ignores
 * `target_session_attrs` and service files.
 *
 * The URL determines how TLS is used:
 *
 * - Without `sslmode` and `sslrootcert`, the connection is encrypted if the server offers it, and nothing is verified.
 * - With `sslmode=require`, the certificate and the host name are verified, as in `pg`. A rejected certificate fails the
 *   start, also of a group that only runs jobs. If `sslrootcert` names a file, any host name is accepted. Otherwise,
 *   `uselibpqcompat=true` or the variable `PGSSLMODE=no-verify` turns the verification off.
 * - With `sslmode=verify-full`, or with `sslrootcert` alone, the certificate and the host name are verified. The engine
 *   trusts the authorities in `sslrootcert`, or otherwise those of Node.js.
 * - `sslmode=false` means `disable`, and `sslmode=true` means `verify-full`. The parameter `ssl` accepts the same values,
 *   but `ssl=require` verifies the certificate and the host name.
 * - Apart from that opt-out, `PGSSLMODE` applies only if the URL has no `sslmode`. It cannot turn TLS on or off against
 *   the URL's `ssl`, nor off for a URL that names a certificate.
 *
 * The URL may lead to PgBouncer, in session or transaction mode. The engine leaves nothing behind in sessions that the
 * application also uses. Through a pooler, instances poll instead of receiving notifications.
 *
 * The engine checks the server on each new connection and after a failover behind a pooler. It rejects the server in
 * these cases:
 *
 * - The only host is a standby or a read-only server.
 * - The connection goes through Pgpool-II.
 * - `fsync` or `full_page_writes` is off, or `data_sync_retry` is on.
 * - At a group's first start without `acceptLoss`, the server has standbys but no `synchronous_standby_names`, or a
 *   tool such as `pg_receivewal` could be the only one to confirm a commit.
 *
 * A group that only runs jobs (see `leaseMs`) starts and logs a warning. In the first two cases, its jobs wait for the
 * repair. On Neon and Aurora, the engine does not check `fsync`, `full_page_writes` or standbys.
 *
 * Give rotating logins one owner with `ALTER ROLE login SET role = 'app'`, because PgBouncer rejects `options`.
 *
 * To start empty after the tables were dropped, stop all instances and run the `DROP` statements that a new instance
 * logs. If the SQL domains `quorumkit_marker` and `public.quorumkit_log` were dropped too, a new instance cannot detect
 * the loss.
 *
 * All groups and fence stores that use the returned engine share its connections. It keeps two open, or one through a
 * pooler. It opens one more to transfer a large snapshot or to trim a log, but does not depend on that one.
 *
 * @param connection - A URL such as `postgres://user:password@host:5432/database`, or the connection options of `pg`.
 * If the URL lists several hosts, the engine uses the primary. The URL may contain `?acceptLoss=true`. Prisma's
 * `?schema=` parameter does not select the engine's tables, so an instance is refused if its group has another value.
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
  let connections: SharedConnections | undefined;
  const open = (group: string, { onlyJobs }: { readonly onlyJobs: boolean }): PostgresLog => {
    if (connections === undefined || connections.isClosed) connections = new SharedConnections({ address, callMs });
    const log = { address, schema, group, acceptLoss, onlyJobs, maxSnapshotBytes };
    return new PostgresLog(log, connections, schemasInUse);
  };
  const engine: SharedLogEngine = {
    kind: 'sharedLog',
    server: `PostgreSQL at ${address.name}`,
    applicationSchema: address.applicationSchema,
    isSchemaSet: schema !== undefined,
    leaseMs,
    leaseMsMax: leaseLimitOf(options),
    tablesOf: (group) => ({ database: address.database, schema: schemasInUse.of(group) ?? schema ?? ownSchema }),
    open: (group) => open(group, { onlyJobs: false }),
  };
  const longLease = options.leaseMs === undefined && { leaseMs: jobsLeaseMs, holdsPresence: true };
  return { ...engine, forJobs: { ...engine, ...longLease, open: (group) => open(group, { onlyJobs: true }) } };
}
