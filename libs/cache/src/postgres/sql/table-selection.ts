/**
 * Selects the tables to watch. Names are case-sensitive and written without quotes. `articles` means that table in
 * every schema, and `blog.articles` means it in one schema.
 */
export interface TableSelection {
  /**
   * The tables to watch. Names are case-sensitive and written without quotes: `articles` for that table in every
   * schema, or `blog.articles`. `'all'` covers every table except those of extensions and of `@quorumkit/leader`.
   *
   * For a view, list its base tables.
   */
  readonly tables: 'all' | readonly string[];
  /**
   * Tables that get no trigger, and that no entry depends on. Changes to them never invalidate anything. `auth.*` means
   * all tables of a schema. Ignoring a table also ignores its partitions and child tables.
   */
  readonly ignoreTables?: readonly string[] | undefined;
}

/** An SQL condition that excludes the system schemas and the cache's own. It expects the alias `pg_namespace n`. */
export const isUserRelation = `n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'quorumkit_cache')`;

/**
 * An SQL condition that excludes partitions, which are selected through their parents, and the tables of extensions and
 * of `@quorumkit/leader`.
 */
const isApplicationTable = `not c.relispartition
      and c.relname not in ('quorumkit_log', 'quorumkit_snapshots', 'quorumkit_barriers', 'quorumkit_inbox')
      and not exists (select from pg_catalog.pg_depend
        where classid = 'pg_catalog.pg_class'::regclass and objid = c.oid and deptype = 'e')`;

/**
 * Returns a query for the oids of the selected tables. It includes their parents and partitions, because a write can
 * reach a table through any of those.
 */
export function wantedTables({ tables, ignoreTables = [] }: TableSelection): string {
  const isSelected = tables === 'all' ? isApplicationTable : isNamedIn(tables);
  return `with recursive ignored (id) as (
  select c.oid from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
    where ${isNamedIn(ignoreTables)} or n.nspname || '.*' = any(${arrayOf(ignoreTables)})
  union
  select inhrelid from ignored join pg_catalog.pg_inherits on id = inhparent
), family (id) as (
  select c.oid from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
    where c.relkind in ('r', 'p') and ${isUserRelation} and ${isSelected}
      and c.oid not in (select id from ignored)
  union
  select case id when inhrelid then inhparent else inhrelid end
    from family join pg_catalog.pg_inherits on id = inhrelid or id = inhparent
) select id from family`;
}

function isNamedIn(names: readonly string[]): string {
  return `(array[c.relname::text, n.nspname || '.' || c.relname] && ${arrayOf(names)})`;
}

function arrayOf(names: readonly string[]): string {
  return `array[${names.map(literal).join(', ')}]::text[]`;
}

/**
 * Quotes text as an SQL string literal. It also escapes `$`, which could end an enclosing DO block, and `?`, which Knex
 * would treat as a parameter.
 */
function literal(text: string): string {
  return `E'${text.replace(/['\\?$]/g, (character) => `\\x${character.charCodeAt(0).toString(16)}`)}'`;
}
