import type { DatabaseSource } from '../serving/followed-database.js';
import { parseFollowOptions, parseSelection, type FollowPostgresOptions } from './follow-options.js';
import { FollowedPostgres } from './followed-postgres.js';
import { installChangeLog, uninstallChangeLog } from './sql/change-log.js';
import type { TableSelection } from './sql/table-selection.js';

/**
 * Makes the cache follow a PostgreSQL database (version 13 or later). Pass the result as the `database` option of
 * `CoherentCacheModule`.
 *
 * A cached response then reflects every transaction that committed before its request arrived, provided that it depends
 * only on the request and on the tables that it reads. Other inputs need an explicit `ttlMs` on the route. Schema
 * changes are detected within one second.
 *
 * **Polls.** The cache's connections are named `quorumkit_cache`. Once a second, a poll also checks the system
 * catalogs. Requests wait for that check, which takes longer the more tables there are. While the database is
 * unreachable, or once a poll has had no response for 5 s, every request runs its handler. To identify the server that a
 * load reads from, the cache runs one query on each new connection of the application.
 *
 * **Dependencies.** An entry depends on the declared tables, on those that the cache detects, and on all that earlier
 * requests for its route have read. A request that writes is not cached, even if the handler does not await the write.
 * If one bundle contains the cache and `pg`, every entry without declared tables depends on all watched tables.
 *
 * **Writes.** A statement that changes no row invalidates nothing. In a transaction that has already written or locked
 * other rows, it may still count as a write in three cases: the table has partitions or child tables, the connection
 * changed the table in the last seconds, or the isolation level is above `READ COMMITTED`. If the change log is damaged
 * or missing, the writer gets only a warning. A server error, such as a full disk or a corrupt index, is passed on to
 * the writer.
 *
 * **Emptying.** Any change to a table's definition, a view, a function, a policy, a trigger, a privilege or a role
 * empties the cache, as does `TRUNCATE`. Temporary tables and indexes on their own do not. An instance also empties its
 * cache after a lost connection, a crash, restart or failover of the server, a restore, a reset of the server's
 * `bgwriter` statistics, or a pause during which the log was trimmed twice. With PostgreSQL 13 or 14 behind a pooler, a
 * crash recovery that fits between two polls can go unnoticed.
 *
 * **The change log.** Each transaction adds one row to the change log, and uses one more transaction ID, for each table
 * that it writes.
 *
 * **Trimming.** Running instances delete rows of the change log after 10 to 30 s. PostgreSQL cannot vacuum them while
 * an older transaction stays open, so the table's file grows until that transaction ends.
 *
 * **Dumps.** You can restore a dump under a running application. A partial dump must include `quorumkit_cache`, which
 * the triggers refer to. If you restore with `--disable-triggers` into the same database, dump with
 * `--exclude-table-data='quorumkit_cache.*'`. Such a restore leaves the triggers no longer enabled `ALWAYS`, so run
 * `installSql` afterwards unless you use `install: true`.
 *
 * **Logical replication.** A publication `FOR ALL TABLES` includes the two tables of the change log, so they must exist
 * on its subscribers first. Run `installSql` there, from the package version that the publisher uses. A subscriber can
 * cache only the tables that it does not subscribe to, and a pglogical subscriber caches none.
 *
 * **Read replicas.** The cache must follow the server that the loads read from. To follow a standby, run `installSql`
 * and schedule `trim_log()` on the primary. Responses are then as fresh as that standby, and a long transaction on the
 * primary lowers the hit rate.
 *
 * **Pausing.** The cache pauses a route whose hit rate is below one half. It tries again after 10 s, and doubles that
 * time up to 5 minutes. It judges a route only after 5 s, and after 200 of its entries have been removed or could not
 * be stored, so a cold start does not pause it. The log names the table or header that is responsible.
 *
 * **Inputs other than tables.** Unless a route or a `wrap` collection sets its own `ttlMs`, the first hit on an entry
 * that is 5 s old is compared with a new load. That is repeated whenever another 5 s and 10 hits have passed. The
 * comparison covers the method's result and the headers in `storeHeaders`. A 4xx error and a response that cannot
 * be shared count as differences. A load whose SQL reads the clock is not cached. Guards may read the clock, because
 * they run on every request.
 *
 * **Probation.** After a difference, the route gets no hits, and each result is compared with the previous one for its
 * key. A second difference turns caching of the route off until the process restarts. Hits resume once the results have
 * stayed equal for 10 s. That time doubles with each further probation, up to 5 minutes.
 *
 * @example
 * ```ts
 * CoherentCacheModule.forRoot({
 *   database: followPostgres(process.env.DATABASE_URL, { tables: 'all', install: true }),
 * });
 * ```
 *
 * @param connection - A URL, or the connection options of `pg`. The host, port and database must be those that the
 * application reads from. The cache opens up to two connections of its own.
 * @param options - The tables to watch, and further options.
 * @throws `CacheOptionsError` if the connection or the options are invalid.
 */
export function followPostgres(
  connection: string | object | undefined,
  options: FollowPostgresOptions,
): DatabaseSource {
  const settings = parseFollowOptions(connection, options);
  return { ignoreHeaders: settings.ignoreHeaders, follow: (store) => new FollowedPostgres(store, settings) };
}

/**
 * Returns the SQL that creates the schema `quorumkit_cache` and installs the trigger on the selected tables, for use in
 * a migration. The SQL consists of several statements without parameters. Run it again after you add a table or a
 * partition, and after an upgrade of this package. With `tables: 'all'`, it skips the tables of other roles with a
 * warning.
 *
 * If the schema exists, run the SQL as the role that owns it. Neither the application's role nor other writers need any
 * grant on the schema. On Supabase, set `ignoreTables: ['auth.*', 'storage.*']`, here and in `followPostgres`.
 *
 * The scripts of this function and of `uninstallSql` lock the tables that they change until the commit, so run them in
 * their own transaction, and set a short `lock_timeout` first. To print the SQL for another tool, run
 * `node -p "require('@quorumkit/cache/postgres').installSql({ tables: 'all' })"`.
 *
 * @example
 * ```ts
 * await queryRunner.query(installSql({ tables: 'all' }));
 * ```
 *
 * @param selection - The `tables` and `ignoreTables`, as in {@link FollowPostgresOptions}.
 * @throws `CacheOptionsError` if the selection is invalid.
 */
export function installSql(selection: TableSelection): string {
  return installChangeLog(parseSelection(selection));
}

/** Returns the SQL that removes the schema `quorumkit_cache` and all its triggers. */
export function uninstallSql(): string {
  return uninstallChangeLog;
}
