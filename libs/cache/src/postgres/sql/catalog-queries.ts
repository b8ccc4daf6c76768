import { calledByTrigger, hasChangeLog, hasTrigger, isChangeLogCurrent, lacksKey } from './change-log.js';
import { isUserRelation, wantedTables, type TableSelection } from './table-selection.js';

export interface RelationFacts {
  readonly id: string;
  readonly schema: string;
  readonly name: string;
  /** `pg_class.relkind`: table, partitioned table, view, materialized view or foreign table. */
  readonly kind: 'r' | 'p' | 'v' | 'm' | 'f';
  readonly isWanted: boolean;
  readonly hasTrigger: boolean;
  /** Whether the cache's role owns the relation, and can therefore install the trigger. */
  readonly isOwned: boolean;
  /** Whether logical replication writes to the relation. Such writes fire no statement triggers. */
  readonly isSubscribed: boolean;
  /**
   * Whether pglogical may write to the relation. Only the provider node knows which tables it replicates, so this is
   * true for every table of a database with a pglogical subscription.
   */
  readonly isPglogicalTarget: boolean;
  readonly parents: readonly string[];
  /**
   * The relations that this relation's view definition or row-security policies refer to. `calls` lists the functions
   * that those definitions call, and the keywords with which they read the clock.
   */
  readonly uses: readonly string[];
  readonly calls: readonly string[];
}

export interface CatalogFacts {
  readonly hasChangeLog: boolean;
  /** False if the cache's table that logs writes is missing, has an older version, or was damaged by a restore. */
  readonly isChangeLogCurrent: boolean;
  /** Whether that table lacks its primary key, which a restore adds only after the rows of all tables. */
  readonly lacksKey: boolean;
  /** Whether the cache's database role owns the table that logs writes, and can therefore upgrade it. */
  readonly ownsChangeLog: boolean;
  readonly relations: readonly RelationFacts[];
  /** Functions and operators that may read or write tables, or whose results can change without a write. */
  readonly opaqueCalls: readonly string[];
  /** The functions in `opaqueCalls` (unknown effects) that can be called like a column, as in `row.name`. */
  readonly opaqueAttributes: readonly string[];
  /** The names of text and enum columns, except those that another relation uses for a type that may hold a date. */
  readonly textColumns: readonly string[];
}

/** Objects with lower oids belong to PostgreSQL itself. */
const firstUserOid = 16384;

/** The keywords that read the clock, in the order of PostgreSQL's enum `SQLValueFunctionOp`. */
const clockKeywords = [
  'CURRENT_DATE',
  // These keywords appear twice, because `SQLValueFunctionOp` has a second form of each, with a precision.
  ...['CURRENT_TIME', 'CURRENT_TIMESTAMP', 'LOCALTIME', 'LOCALTIMESTAMP'].flatMap((keyword) => [keyword, keyword]),
];

/** The functions and keywords that read the clock. */
export const clockCalls: ReadonlySet<string> = new Set([
  ...['now', 'transaction_timestamp', 'statement_timestamp', 'clock_timestamp', 'timeofday', 'age'],
  ...clockKeywords,
]);

const versionsIn = (rows: string, version = 'xmin'): string =>
  `(select count(*) || ':' || coalesce(sum(${version}::text::bigint), 0) from ${rows})`;

const userRelations = `pg_class where oid >= ${firstUserOid} and relpersistence <> 't'`;

/**
 * Whether this database has a pglogical subscription. An ordinary role cannot read pglogical's tables, but it can see
 * their sizes, and the replication origins of the whole server.
 */
const hasPglogicalSubscription = `(exists (select from pg_replication_origin where roname ~ '^pgl_')
  and exists (select from pg_class where case when relname = 'subscription' and relnamespace = to_regnamespace('pglogical')
    then pg_relation_size(oid) > 0 end))`;

/**
 * A query whose result changes with every DDL statement that can affect a response. It sums row versions, so the result
 * also changes if a trigger was disabled and enabled again between two checks. Temporary tables and refreshes of
 * materialized views do not affect it.
 */
export const catalogFingerprint = `select to_json(concat_ws(' ', ${[
  versionsIn(`${userRelations} and relkind in ('r', 'p', 'v', 'f')`),
  versionsIn(`${userRelations} and relkind = 'm'`, 'oid'),
  versionsIn(
    `pg_attribute where attnum > 0 and attrelid in (select oid from ${userRelations} and relkind in ('r', 'p', 'v'))`,
  ),
  versionsIn(`pg_rewrite where ev_class in (select oid from ${userRelations})`),
  versionsIn(`pg_trigger where not tgisinternal`),
  versionsIn(`pg_namespace where nspname !~ '^pg_'`),
  versionsIn('pg_subscription_rel', 'srrelid'),
  ...['pg_proc', 'pg_operator'].map((catalog) => versionsIn(`${catalog} where oid >= ${firstUserOid}`)),
  versionsIn(`pg_proc where proname = any(${calledByTrigger})`),
  ...['pg_policy', 'pg_inherits', 'pg_enum', 'pg_auth_members'].map((catalog) => versionsIn(catalog)),
  // Hash the attributes of each role, because an ordinary role cannot read their row versions (`xmin`).
  `(select sha256(convert_to(array_agg(row(oid, rolname, rolsuper, rolinherit, rolbypassrls) order by oid)::text,
    current_setting('server_encoding'))) from pg_roles)`,
  '(select datdba from pg_database where datname = current_database())',
  hasPglogicalSubscription,
].join(', ')}))`;

/**
 * A condition on `pg_proc p` that selects functions whose effects are unknown. Functions of PostgreSQL and extensions
 * are trusted according to their declared volatility, except those that report on the server or run a query. An
 * application's own functions are never trusted, because their volatility is often declared incorrectly.
 */
const isOpaqueFunction = `not case
  when p.oid < ${firstUserOid} then p.provolatile = 'i'
    or p.proname in ('set_config', 'clock_timestamp', 'timeofday', 'pg_sleep', 'pg_typeof')
    or (p.provolatile = 's' and p.proname !~ '^(pg_|txid_|has_)|_to_xml|_description$')
  else exists (select from pg_depend where classid = 'pg_proc'::regclass and objid = p.oid and deptype in ('e', 'i'))
    and (p.provolatile = 'i' or (p.provolatile = 's' and p.probin is not null and not p.proretset))
end`;

/**
 * Returns the query for `CatalogFacts`. It takes no locks on the application's tables. `pg_depend` omits built-in
 * objects, so the query reads those from the parse tree.
 */
export function catalogFacts(selection: TableSelection): string {
  return `with definition (relation, class, id, tree) as (
  select ev_class, 'pg_rewrite'::regclass, oid, ev_action::text from pg_rewrite
    where ev_type = '1' and ev_class >= ${firstUserOid}
  union all
  select polrelid, 'pg_policy'::regclass, oid, polqual::text from pg_policy
    where polcmd in ('r', '*') and polrelid in (select oid from pg_class where relrowsecurity)
), reference (relation, class, id) as (
  select relation, refclassid, refobjid from definition join pg_depend on classid = class and objid = id
  union
  select relation, case found[1] when 'relid' then 'pg_class'::regclass else 'pg_proc'::regclass end::oid, found[2]::oid
    from definition, regexp_matches(tree, ':(relid|funcid) ([1-9][0-9]*)', 'g') found
), named (relation, used_id, name) as (
  select relation, case when class = 'pg_class'::regclass then id::text end, coalesce(proname, oprname)::text
    from reference left join pg_operator o on class = 'pg_operator'::regclass and o.oid = id
      -- Immutable built-in functions are left out, because age() reads the clock only in its other form.
      left join pg_proc p on class = 'pg_proc'::regclass and p.oid = id and (id >= ${firstUserOid} or provolatile <> 'i')
  union
  select relation, null, ('{${clockKeywords.join()}}'::text[])[found[1]::int + 1]
    from definition, regexp_matches(tree, 'SQLVALUEFUNCTION :op ([0-9]+)', 'g') found
), used as (
  select relation, array_remove(array_agg(used_id), null) as uses, array_remove(array_agg(name), null) as calls
    from named group by relation
), opaque as (select oid, proname, proargtypes from pg_proc p where ${isOpaqueFunction})
select json_build_object(
  'hasChangeLog', ${hasChangeLog},
  'isChangeLogCurrent', ${isChangeLogCurrent},
  'lacksKey', ${lacksKey},
  'ownsChangeLog', exists (select from pg_namespace
    where nspname = 'quorumkit_cache' and pg_get_userbyid(nspowner) = current_user),
  'relations', array(select json_build_object(
      'id', c.oid::text, 'schema', n.nspname, 'name', c.relname, 'kind', c.relkind,
      'isWanted', c.oid in (${wantedTables(selection)}),
      'hasTrigger', ${hasTrigger('c.oid')},
      'isOwned', pg_has_role(c.relowner, 'USAGE'),
      'isSubscribed', c.oid in (select srrelid from pg_subscription_rel),
      'isPglogicalTarget', ${hasPglogicalSubscription},
      'parents', array(select inhparent::text from pg_inherits where inhrelid = c.oid),
      'uses', coalesce(uses, '{}'), 'calls', coalesce(calls, '{}'))
    from pg_class c join pg_namespace n on n.oid = c.relnamespace left join used on relation = c.oid
    where c.relkind in ('r', 'p', 'v', 'm', 'f') and ${isUserRelation} order by c.oid),
  'textColumns', array(select attname from pg_attribute join pg_type t on t.oid = atttypid
    group by attname having bool_or(typcategory in ('S', 'E')) and bool_and(typcategory in ('S', 'E', 'N', 'B'))),
  'opaqueCalls', array(select proname from opaque union select oprname from pg_operator
    where oprcode in (select oid from opaque) and oprname not in (select oprname from pg_operator where oid < ${firstUserOid})),
  'opaqueAttributes', array(select proname from opaque where proargtypes[0] in (select oid from pg_type where typtype = 'c')))`;
}

/**
 * Returns a query for whether a dump is being restored into this database. `psql` also serves other purposes, so it
 * counts only if the schema is changing or half restored, or was when the caller read it (`wasUnsettled`). An ordinary
 * role can see all that this query reads.
 */
export function isRestoring({ wasUnsettled }: { readonly wasUnsettled: boolean }): string {
  return `select to_json(exists (select from pg_stat_activity session where datname = current_database()
  and (application_name = 'pg_restore' or (application_name = 'psql' and (${wasUnsettled} or ${lacksKey}
    or exists (select from pg_locks where pid = session.pid and locktype in ('relation', 'object')
      and mode in ('ShareLock', 'ShareRowExclusiveLock', 'AccessExclusiveLock')))))))`;
}
