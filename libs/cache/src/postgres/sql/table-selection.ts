/** Names are spelled as in the catalog, without quotes: `articles` for that table in any schema, or `blog.articles`. */
export interface TableSelection {
  /** The tables to watch. `'all'` leaves out the tables of extensions and of `@quorumkit/leader`. */
  readonly tables: 'all' | readonly string[];
  /** Tables that get no trigger, and that no entry depends on. Changes to them never invalidate anything. */
  readonly ignoreTables?: readonly string[] | undefined;
}

/** A condition on `pg_class c` and `pg_namespace n`. */
export const isUserRelation = `n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'quorumkit_cache')`;

/** Partitions are selected through their parents, so that ignoring a parent ignores them too. */
const isApplicationTable = `not c.relispartition
      and c.relname not in ('quorumkit_log', 'quorumkit_snapshots', 'quorumkit_barriers')
      and not exists (select from pg_catalog.pg_depend
        where classid = 'pg_catalog.pg_class'::regclass and objid = c.oid and deptype = 'e')`;

/** A query for the oids of the selected tables. A write can reach a table through any of its parents or partitions. */
export function wantedTables({ tables, ignoreTables = [] }: TableSelection): string {
  const isSelected = tables === 'all' ? isApplicationTable : isNamedIn(tables);
  return `with recursive family (id) as (
  select c.oid from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
    where c.relkind in ('r', 'p') and ${isUserRelation} and ${isSelected}
      and not ${isNamedIn(ignoreTables)}
  union
  select case id when inhrelid then inhparent else inhrelid end
    from family join pg_catalog.pg_inherits on id = inhrelid or id = inhparent
) select id from family`;
}

function isNamedIn(names: readonly string[]): string {
  return `(array[c.relname::text, n.nspname || '.' || c.relname] && array[${names.map(literal).join(', ')}]::text[])`;
}

function literal(text: string): string {
  return `E'${text.replace(/['\\?]/g, (character) => `\\x${character.charCodeAt(0).toString(16)}`)}'`;
}
