import { wantedTables, type TableSelection } from './table-selection.js';

/** Advisory lock keys: the ASCII codes of `qkcache` and a digit. */
const installLock = 0x716b636163686531n;
const trimLock = 0x716b636163686532n;

/** The version of the change log's SQL functions. An installation with a lower version, or with none, is upgraded. */
const version = 3;

/**
 * This lock timeout is shorter than the default `deadlock_timeout`. If the cache's poll for changes deadlocks with a
 * database restore, the poll therefore fails, and not the restore.
 */
const shortLockTimeout = `set lock_timeout = '500ms'`;

const heapOid = 2;
const internalLanguageOid = 12;
/**
 * The maximum length of the list of tables whose writes a transaction has already logged. A table that has dropped off
 * the list is logged again, which is harmless.
 */
const loggedCharactersMax = 1000;

const asOwner = 'language plpgsql security definer set search_path = pg_catalog, pg_temp';

/**
 * Returns an SQL condition that is true if the relation has a working trigger. Type 60 is a statement-level trigger
 * AFTER INSERT, UPDATE, DELETE or TRUNCATE.
 */
export function hasTrigger(relation: string): string {
  return `exists (select from pg_catalog.pg_trigger t join pg_catalog.pg_proc f on f.oid = t.tgfoid
    where tgrelid = ${relation} and tgenabled = 'A' and tgtype = 60 and tgqual is null and tgattr = ''
      and proname = 'log_change' and pronamespace = to_regnamespace('quorumkit_cache'))`;
}

/**
 * Takes the lock that lets only one process at a time install the cache's SQL objects. The lock lasts until the end of
 * the transaction, so it works through a transaction pooler.
 */
export const lockForInstall = `select pg_advisory_xact_lock(${installLock});`;

/** Returns SQL that finds a table of the change log without `to_regclass`, which needs a privilege on the schema. */
const logTable = (name: string): string =>
  `(select oid from pg_catalog.pg_class where relname = '${name}' and relnamespace = to_regnamespace('quorumkit_cache'))`;

const hasKey = (name: string): string =>
  `exists (select from pg_catalog.pg_index where indrelid = ${logTable(name)} and indisprimary)`;

/** An SQL condition that is true if the change log has no primary key, which a restore adds after loading all data. */
export const lacksKey = `(${logTable('changes')} is not null and not ${hasKey('changes')})`;

const hasKeys = `(${hasKey('changes')} and ${hasKey('last_trim')})`;

const hasFilters = `(select count(*) = 4 from pg_catalog.pg_trigger
    where tgrelid in (${logTable('changes')}, ${logTable('last_trim')})
      and tgname in ('skip_copied_row', 'skip_replicated_delete') and tgenabled = 'A')`;

/**
 * Returns the SQL for the triggers that stop a restore or logical replication from writing to a table of the change
 * log. Another database's rows mean nothing here, and could violate the primary key. The triggers recognize a
 * replication worker by its null `current_query()`.
 */
function createFilters(table: string, isCopied: string): string {
  const filters = [
    ['skip_copied_row', 'insert', isCopied],
    ['skip_replicated_delete', 'delete', 'pg_catalog.current_query() is null'],
  ];
  const create = ([name, event, condition]: string[]): string => `
    drop trigger if exists ${name} on quorumkit_cache.${table};
    create trigger ${name} before ${event} on quorumkit_cache.${table}
      for each row when (${condition}) execute function quorumkit_cache.log_change();
    alter table quorumkit_cache.${table} enable always trigger ${name};`;
  return filters.map(create).join('');
}

/** Returns SQL that counts the rows of a table that this transaction, and possibly earlier ones, have changed. */
const changedRows = (relation: string): string =>
  ['pg_stat_get_xact_tuples_inserted', 'pg_stat_get_xact_tuples_updated', 'pg_stat_get_xact_tuples_deleted']
    .map((counter) => `pg_catalog.${counter}(${relation})`)
    .join('\n        operator(pg_catalog.+) ');

/** The body of the trigger function. Every call is inside a block that handles errors, so that it cannot fail a write. */
const logChange = `begin
  -- As a row trigger on the tables of the log, this function skips the row. It logs only the test write of probe().
  if tg_level operator(pg_catalog.=) 'ROW' then
    if (new::pg_catalog.text operator(pg_catalog.=) '(0,0)') is not true then return null; end if;
  end if;
  begin
    -- The setting lists the tables that this transaction has logged. A rollback to a savepoint reverts it with the rows.
    if pg_catalog.strpos(pg_catalog.current_setting('quorumkit_cache.logged', true),
        pg_catalog.concat('(', tg_relid, ')')) operator(pg_catalog.>) 0 then
      return null;
    end if;
    -- A transaction without an id has changed no row.
    if pg_catalog.pg_current_xact_id_if_assigned() is null then return null; end if;
    -- Neither has one whose counters are zero. They do not count TRUNCATE, child tables or other access methods than heap.
    if (${changedRows('tg_relid')}) operator(pg_catalog.=) 0
        and tg_op operator(pg_catalog.<>) 'TRUNCATE' and pg_catalog.current_setting('track_counts')::pg_catalog.bool
        -- An older snapshot would not show a child table that was attached since.
        and pg_catalog.current_setting('transaction_isolation') operator(pg_catalog.=) 'read committed' then
      if exists (select from pg_catalog.pg_class where oid operator(pg_catalog.=) tg_relid and not relhassubclass
          and relkind operator(pg_catalog.=) 'r' and relam operator(pg_catalog.=) ${heapOid}) then
        return null;
      end if;
    end if;
  exception
    -- These checks only save work, so the write is logged if one of them fails.
    when others then null;
  end;
  -- A damaged log must not fail a write: instances notice the damage through probe() and stop caching.
  -- They would not notice a transient error, so such an error is raised, and a lock is waited for.
  declare
    writer_timeout pg_catalog.text;
    unused pg_catalog.text;
  begin
    writer_timeout := pg_catalog.current_setting('lock_timeout');
    unused := pg_catalog.set_config('lock_timeout', '0', true);
    insert into quorumkit_cache.changes values (pg_catalog.pg_current_xact_id(), tg_relid) on conflict do nothing;
    unused := pg_catalog.set_config('lock_timeout', writer_timeout, true);
    unused := pg_catalog.set_config('quorumkit_cache.logged', pg_catalog.left(pg_catalog.concat('(', tg_relid, ')',
      pg_catalog.current_setting('quorumkit_cache.logged', true)), ${loggedCharactersMax}), true);
  exception
    when transaction_rollback or insufficient_resources or system_error or internal_error then raise;
    when others then raise warning 'quorumkit_cache could not log this write: %', sqlerrm;
  end;
  return null;
end`;

/** An SQL array of the names of the built-in functions that the trigger calls. */
export const calledByTrigger = `'{${[...new Set(logChange.match(/(?<=pg_catalog\.)\w+(?=\()/g))].join()}}'::name[]`;

/**
 * The idempotent SQL that creates, upgrades or repairs the change log and its functions. Other roles use the log only
 * through the functions, so they need no privileges. The text contains no question marks, which Knex would treat as
 * parameters.
 *
 * All versions have the same tables, columns and functions. A new column would stop logical replication to an older
 * version. With a new table or function, `pg_restore --clean` of an older dump could not drop the schema. An
 * upgrade only replaces functions, because a lock on the log would block all writers until the migration commits.
 */
export const createChangeLog = `${lockForInstall}

do $$ begin
  if not exists (select from pg_catalog.pg_namespace where nspname = 'quorumkit_cache') then
    create schema quorumkit_cache;
  elsif exists (select from pg_catalog.pg_namespace
      where nspname = 'quorumkit_cache' and pg_catalog.pg_get_userbyid(nspowner) <> current_user) then
    -- That role could replace the tables, and so run its own code with the rights of these functions' owner.
    raise exception 'The schema quorumkit_cache belongs to another role. Run this as that role. Nothing was changed.';
  end if;
end $$;
grant usage on schema quorumkit_cache to public;

-- One row for each transaction and table that it wrote.
create table if not exists quorumkit_cache.changes (xid xid8, relation oid, primary key (xid, relation));

-- The last trim. The next one deletes the rows that are visible in this snapshot.
create table if not exists quorumkit_cache.last_trim (
  is_only_row boolean default true,
  generation bigint not null,
  snapshot pg_snapshot not null,
  trimmed_at timestamptz not null,
  server_started_at timestamptz not null,
  primary key (is_only_row, trimmed_at)
);

-- A row trigger that writes runs this function for each row, so it avoids the cost of a SET clause. It therefore runs
-- with the search path of the writer, and every function, operator and type in it must be qualified.
create or replace function quorumkit_cache.log_change() returns trigger language plpgsql security definer as $$
-- version ${version}
${logChange} $$;

-- Raises an error if log_change() would miss a write.
create or replace function quorumkit_cache.probe() returns void ${asOwner} ${shortLockTimeout} as $$
declare
  changes_id oid := 'quorumkit_cache.changes'::text::regclass;
  unusable text;
  counted bigint;
begin
  -- A standby cannot make the test write below, so it has only this check.
  select string_agg(called, ', ') into unusable from unnest(${calledByTrigger}) called
    where not exists (select from pg_proc where proname = called and pronamespace = 'pg_catalog'::regnamespace
      and prolang = ${internalLanguageOid} and has_function_privilege(oid, 'execute'));
  if unusable is not null then
    raise exception 'the trigger needs built-in functions that are missing, replaced or not executable: %', unusable;
  end if;
  if pg_is_in_recovery() then return; end if;
  insert into quorumkit_cache.changes values (pg_current_xact_id(), 0) on conflict do nothing;
  -- Cached plans would still call a built-in function whose name now belongs to another one.
  discard plans;
  begin
    counted := ${changedRows('changes_id')};
    insert into quorumkit_cache.changes values ('0', 0);
    update quorumkit_cache.changes set relation = changes_id where xid = pg_current_xact_id() and relation = changes_id;
    delete from quorumkit_cache.changes where xid = pg_current_xact_id() and relation = changes_id;
    if not found then raise exception 'the trigger did not log a test write. Run installSql() again'; end if;
    if (${changedRows('changes_id')} >= counted + 3) is not true
        and current_setting('track_counts')::bool and (select relam = ${heapOid} from pg_class where oid = changes_id) then
      raise exception 'the row counters of this server, on which the trigger relies, did not count a test write';
    end if;
    -- Roll the test back, so that it is not replicated.
    raise sqlstate 'QK000';
  exception when sqlstate 'QK000' then null;
  end;
end $$;

-- Returns the tables written by transactions that were not visible in the previous snapshot.
-- A stable function runs in the snapshot of its caller, so the rows and the returned snapshot agree.
create or replace function quorumkit_cache.poll(previous pg_snapshot) returns json stable ${asOwner}
  ${shortLockTimeout} set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
  -- The snapshot of a standby does not list the transactions in progress.
  first_unseen xid8 := case when pg_is_in_recovery() then pg_snapshot_xmin(previous) else pg_snapshot_xmax(previous) end;
begin
  return json_build_object(
    'snapshot', pg_current_snapshot()::text,
    'log', concat_ws(' ', extract(epoch from pg_postmaster_start_time()), pg_is_in_recovery(),
      pg_relation_filenode('quorumkit_cache.changes'::text::regclass)),
    'generation', coalesce((select max(generation) from quorumkit_cache.last_trim where is_only_row), 0),
    'relations', array(
      select relation::text from quorumkit_cache.changes
        where xid >= first_unseen and xid < pg_snapshot_xmax(pg_current_snapshot())
      union
      select relation::text from quorumkit_cache.changes where xid = any(array(select pg_snapshot_xip(previous)))));
end $$;

-- Deletes the rows that an instance has seen if it has polled since the last trim.
-- An instance that finds the generation raised by more than one may have missed rows.
create or replace function quorumkit_cache.trim_log() returns void ${asOwner} ${shortLockTimeout} as $$
declare
  previous quorumkit_cache.last_trim;
  next_generation bigint;
begin
  if pg_is_in_recovery() then return; end if;
  if not pg_try_advisory_xact_lock(${trimLock}) then return; end if;
  select * into previous from quorumkit_cache.last_trim order by generation desc;
  if previous.server_started_at = pg_postmaster_start_time() and (select count(*) = 1 from quorumkit_cache.last_trim) then
    if now() between previous.trimmed_at - interval '9s' and previous.trimmed_at + interval '9s' then return; end if;
    -- A committed row with a future transaction id was copied from another server.
    delete from quorumkit_cache.changes where pg_visible_in_snapshot(xid, previous.snapshot)
      or (xid >= pg_snapshot_xmax(pg_current_snapshot()) and xid <> pg_current_xact_id());
    next_generation := previous.generation + 1;
  else
    -- After a restore, the stored transaction ids may be those of another server.
    delete from quorumkit_cache.changes where true;
    next_generation := coalesce(previous.generation, 0) + 2;
  end if;
  delete from quorumkit_cache.last_trim where true;
  insert into quorumkit_cache.last_trim
    values (true, next_generation, pg_current_snapshot(), now(), pg_postmaster_start_time());
end $$;

-- ENABLE ALWAYS makes the trigger fire under session_replication_role = replica as well.
create or replace function quorumkit_cache.watch(relation regclass) returns void language plpgsql as $$
begin
  if ${hasTrigger('relation')} then return; end if;
  if exists (select from pg_catalog.pg_trigger where tgrelid = relation and tgname = 'quorumkit_cache') then
    execute format('drop trigger quorumkit_cache on %s', relation);
  end if;
  execute format('create trigger quorumkit_cache after insert or update or delete or truncate on %s '
    'for each statement execute function quorumkit_cache.log_change()', relation);
  execute format('alter table only %s enable always trigger quorumkit_cache', relation);
end $$;

-- These statements lock the log, so each runs only if it is needed.
do $$ begin
  if not ${hasKeys} then
    -- A restore has failed. Instances notice the truncation, and empty their caches.
    truncate quorumkit_cache.changes, quorumkit_cache.last_trim;
    if not ${hasKey('changes')} then alter table quorumkit_cache.changes add primary key (xid, relation); end if;
  end if;
  -- The wider key admits a row that is restored with disabled triggers. A subscriber keeps the key of its publisher.
  if not exists (select from pg_catalog.pg_index where indrelid = ${logTable('last_trim')} and indisprimary
      and (indnatts = 2 or indrelid in (select srrelid from pg_catalog.pg_subscription_rel))) then
    alter table quorumkit_cache.last_trim drop constraint if exists last_trim_pkey, add primary key (is_only_row, trimmed_at);
  end if;
  if not ${hasFilters} then${createFilters('changes', 'new.xid <> pg_catalog.pg_current_xact_id()')}${createFilters('last_trim', 'new.trimmed_at <> pg_catalog.now()')}
  end if;
end $$;

grant execute on all functions in schema quorumkit_cache to public;`;

/** An SQL condition that is true if all objects of `createChangeLog` exist. */
export const hasChangeLog = `(select count(*) = 7 from (
  select relname, relnamespace from pg_class where relkind = 'r' union select proname, pronamespace from pg_proc
) object (name, namespace) where namespace = to_regnamespace('quorumkit_cache')
  and name in ('changes', 'last_trim', 'log_change', 'probe', 'poll', 'trim_log', 'watch'))`;

/** An SQL condition that is true if `createChangeLog` has nothing to upgrade or repair. */
export const isChangeLogCurrent = `(${hasKeys} and ${hasFilters} and exists (select from pg_proc
  where proname = 'log_change' and pronamespace = to_regnamespace('quorumkit_cache')
    and substring(prosrc from '-- version ([0-9]+)')::int >= ${version}))`;

export function installChangeLog(selection: TableSelection): string {
  const mayInstall = selection.tables === 'all' ? `pg_catalog.pg_has_role(relowner, 'USAGE')` : 'true';
  return `-- Run this script in its own transaction, not inside a longer migration. Until the commit, it blocks writes to each
-- table that gets a trigger, and to all watched tables if it repairs the change log or upgrades one from before 0.3.0.
${createChangeLog}

do $$
declare
  wanted record;
  skipped text[];
begin
  for wanted in select c.oid, ${mayInstall} as may_install from pg_catalog.pg_class c
    where relkind in ('r', 'p') and c.oid in (${wantedTables(selection)}) and not ${hasTrigger('c.oid')} order by c.oid
  loop
    if wanted.may_install then perform quorumkit_cache.watch(wanted.oid);
    else skipped := skipped || wanted.oid::regclass::text;
    end if;
  end loop;
  if skipped is not null then
    raise warning 'quorumkit_cache skipped these tables, which belong to other roles: %', array_to_string(skipped, ', ')
      using hint = 'Responses that read them are not cached. If none depends on them, name them in ignoreTables.';
  end if;
end $$;
`;
}

/** Dropping the schema also drops the triggers on the application's tables, because their function is in it. */
export const uninstallChangeLog = 'drop schema if exists quorumkit_cache cascade;\n';
