import { OptionChecks } from '../calls/option-checks.js';
import type { TableSelection } from './sql/table-selection.js';

/** The options of `followPostgres`. */
export interface FollowPostgresOptions extends TableSelection {
  /**
   * Whether to install the change log and the triggers, at startup and whenever one is missing. The database role must
   * own the tables. If it does not, run `installSql()` in a migration instead. The default is `false`.
   *
   * The role must also be allowed to create a schema, unless an administrator has run
   * `CREATE SCHEMA quorumkit_cache AUTHORIZATION app`, where `app` is the role. It needs no superuser rights.
   *
   * Instances may start together. They add triggers to new tables, restore a trigger that was dropped or disabled, and
   * upgrade an older installation, one table per transaction. They install nothing while `pg_restore` or `psql` is
   * changing the schema.
   *
   * If a table is locked for more than 250 ms, the instance logs a warning, caches nothing that reads the table, and
   * tries again every 10 s. Writers to that table can be delayed by those 250 ms.
   */
  readonly install?: boolean | undefined;
  /**
   * Lets a request reuse a poll that started up to this many milliseconds ago, so that most hits need no query. A
   * response may then miss the commits from that period. The range is 0 to 60,000, and the default is 0.
   */
  readonly maxStalenessMs?: number | undefined;
  /**
   * Request headers that no response depends on, in addition to the module's `ignoreHeaders`. A name may end in `*`, and
   * `'*'` ignores all headers.
   */
  readonly ignoreHeaders?: readonly string[] | undefined;
}

export interface FollowSettings extends TableSelection {
  readonly connection: string | object;
  readonly ignoreTables: readonly string[];
  readonly ignoreHeaders: readonly string[];
  readonly install: boolean;
  readonly maxStalenessMs: number;
}

/**
 * Validates the arguments of `followPostgres` and applies the defaults.
 *
 * @throws CacheOptionsError with a list of all problems.
 */
export function parseFollowOptions(connection: unknown, options: FollowPostgresOptions | undefined): FollowSettings {
  const check = new OptionChecks();
  const isOptions = typeof connection === 'object' && connection !== null && !('query' in connection);
  check.must(
    isOptions || (typeof connection === 'string' && connection !== ''),
    'connection must be a URL or the connection options of pg, not a client or a pool. If it comes from an environment variable, check that the variable is set',
  );
  const { install = false } = options ?? {};
  check.must(typeof install === 'boolean', 'install must be true or false');
  const settings = {
    connection: connection as string | object,
    ...selectionOf(check, options),
    ignoreHeaders: check.names('ignoreHeaders', options?.ignoreHeaders) ?? [],
    install,
    maxStalenessMs: check.integer('maxStalenessMs', options?.maxStalenessMs, { min: 0, max: 60_000, fallback: 0 }),
  };
  return check.result('followPostgres', settings);
}

/**
 * Validates the argument of `installSql`.
 *
 * @throws CacheOptionsError with a list of all problems.
 */
export function parseSelection(options: TableSelection | undefined): TableSelection {
  const check = new OptionChecks();
  return check.result('installSql', selectionOf(check, options));
}

function selectionOf(
  check: OptionChecks,
  options: TableSelection | undefined,
): Pick<FollowSettings, 'tables' | 'ignoreTables'> {
  const tables = options?.tables === 'all' ? 'all' : (check.names('tables', options?.tables) ?? []);
  check.must(tables.length > 0, `tables must be 'all' or a list of at least one table`);
  return { tables, ignoreTables: check.names('ignoreTables', options?.ignoreTables) ?? [] };
}
