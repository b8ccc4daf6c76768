import { clockCalls, type CatalogFacts, type RelationFacts } from './sql/catalog-queries.js';
import type { RelationName, Statement } from './sql/statement.js';

/** Why a value must not be cached. `reason` is a metric label, and `because` completes "… is not cached, because". */
export interface CachingBlocker {
  readonly reason:
    | 'function'
    | 'clock'
    | 'mismatch'
    | 'unanalysed'
    | 'unwatched'
    | 'no_trigger'
    | 'write'
    | 'uncommitted'
    | 'outside_request'
    | 'other_server'
    | 'unknown_server';
  readonly because: string;
}

/**
 * The result of resolving relation names: the tables behind them that the cache watches for writes, and any reasons why
 * a value that depends on those names must not be cached.
 */
export interface Resolution {
  readonly tables: Set<string>;
  readonly blockers: CachingBlocker[];
}

/** A table with all its parents and partitions. They count as one table, because a write to one can change the others. */
interface Family {
  readonly name: string;
  readonly members: readonly RelationFacts[];
}

const declareTables = 'Name the tables that it reads in the option `tables` of the route or of wrap';
const ignoreTable =
  'Hits would skip a write of the handler, but not one of a guard. If that is acceptable and the result does not depend on the table, name it in `ignoreTables`';

/**
 * The database's relations and functions at one moment. It resolves names to watched tables, and returns every possible
 * table if a name is ambiguous.
 */
export class Catalog {
  private readonly byId = new Map<string, RelationFacts>();
  private readonly byName = new Map<string, RelationFacts[]>();
  private readonly families = new Map<string, Family>();
  private readonly opaqueCalls: ReadonlySet<string>;
  private readonly opaqueAttributes: ReadonlySet<string>;
  private readonly textColumns: ReadonlySet<string>;
  /** Tables whose writes the cache must detect, but which lack a working change-logging trigger. */
  readonly withoutTrigger: readonly RelationFacts[];
  /** The schema-qualified names of the tables whose writes should invalidate the cache. */
  readonly wanted: readonly string[];

  constructor(readonly facts: CatalogFacts) {
    for (const relation of facts.relations) {
      this.byId.set(relation.id, relation);
      for (const name of [relation.name, qualifiedName(relation)]) this.byName.getOrInsert(name, []).push(relation);
    }
    this.findFamilies();
    this.opaqueCalls = new Set(facts.opaqueCalls);
    this.opaqueAttributes = new Set(facts.opaqueAttributes);
    this.textColumns = new Set(facts.textColumns);
    const wanted = facts.relations.filter(({ isWanted, kind }) => isWanted && kind !== 'f');
    this.withoutTrigger = wanted.filter(({ hasTrigger }) => !hasTrigger);
    this.wanted = [...new Set(wanted.map(({ id }) => this.tableOf(id) ?? ''))];
  }

  /** The table name under which writes to a relation are tracked (partitions share one), or undefined if untracked. */
  tableOf(id: string): string | undefined {
    return this.byId.get(id)?.isWanted === true ? this.families.get(id)?.name : undefined;
  }

  isTable(name: string): boolean {
    return this.byName.get(name)?.some(({ kind }) => kind === 'r' || kind === 'p') === true;
  }

  mayWrite(statement: Readonly<Statement>): boolean {
    return statement.kind === 'write' || statement.kind === 'unknown' || this.opaqueCallOf(statement) !== undefined;
  }

  /** Resolves a list of table names, such as the `tables` option or the tables that a route has read before. */
  resolveNames(names: readonly string[], ignored: readonly string[]): Resolution {
    const found: Resolution = { tables: new Set(), blockers: [] };
    for (const name of names) {
      const relations = this.byName.get(name);
      if (relations === undefined)
        found.blockers.push({
          reason: 'unwatched',
          because: `it declares ${JSON.stringify(name)}, which does not exist`,
        });
      else this.visit(relations, ignored, found);
    }
    return found;
  }

  /** Returns undefined if the statement is irrelevant: it accesses no data, or only ignored tables. */
  resolve(statement: Readonly<Statement>, ignored: readonly string[]): Resolution | undefined {
    if (statement.kind === 'neutral') return undefined;
    const found: Resolution = { tables: new Set(), blockers: [] };
    if (statement.kind === 'unknown')
      found.blockers.push({
        reason: 'unanalysed',
        because: `it ran a statement that cannot be analysed. ${declareTables}`,
      });
    const call = this.opaqueCallOf(statement);
    if (call !== undefined) found.blockers.push(callBlocker(call));
    // Without a schema, the name may mean a relation in any schema: the search path is not known.
    for (const name of statement.relations) {
      const relations = this.byName.get(qualifiedName(name));
      if (relations !== undefined) this.visit(relations, ignored, found);
      else if (!statement.localNames.has(qualifiedName(name)) && !isIgnored(name, ignored))
        found.blockers.push(unknownBlocker(qualifiedName(name)));
    }
    if (!this.namesOnlyIgnored(statement, ignored)) found.blockers.push(...clockBlockers(this.clockCallsOf(statement)));
    if (found.tables.size + found.blockers.length === 0) return undefined;
    if (statement.kind === 'write') {
      const because = `it writes to or locks rows of ${statement.relations.map(qualifiedName)[0]}. ${ignoreTable}`;
      found.blockers.unshift({ reason: 'write', because });
    }
    return found;
  }

  private clockCallsOf({ clockReads }: Readonly<Statement>): string[] {
    return clockReads.filter(({ comparedWith = '' }) => !this.textColumns.has(comparedWith)).map(({ name }) => name);
  }

  private namesOnlyIgnored({ relations, localNames }: Readonly<Statement>, ignored: readonly string[]): boolean {
    const isEachIgnored = relations.flatMap((name) => {
      const known = this.byName.get(qualifiedName(name));
      if (known !== undefined) return known.map((relation) => this.ignores(relation, ignored));
      return localNames.has(qualifiedName(name)) ? [] : [isIgnored(name, ignored)];
    });
    return isEachIgnored.length > 0 && !isEachIgnored.includes(false);
  }

  private ignores(relation: RelationFacts, ignored: readonly string[]): boolean {
    const parents = relation.parents.flatMap((id) => this.byId.get(id) ?? []);
    return isIgnored(relation, ignored) || parents.some((parent) => this.ignores(parent, ignored));
  }

  private opaqueCallOf({ calls, attributes }: Readonly<Statement>): string | undefined {
    return (
      [...calls].find((name) => this.opaqueCalls.has(name)) ??
      [...attributes].find((name) => this.opaqueAttributes.has(name))
    );
  }

  /** Follows views and row-security policies to their base tables. */
  private visit(start: readonly RelationFacts[], ignored: readonly string[], found: Resolution): void {
    const reached = new Set(start);
    for (const relation of reached) {
      const family = this.families.get(relation.id) as Family;
      if (this.ignores(relation, ignored)) continue;
      if (relation.kind !== 'v') {
        const blocker = family.members.map(relationBlocker).find((each) => each !== undefined);
        if (blocker === undefined) found.tables.add(family.name);
        else found.blockers.push(blocker);
      }
      found.blockers.push(...relation.calls.filter((name) => this.opaqueCalls.has(name)).map(callBlocker));
      found.blockers.push(...clockBlockers(relation.calls));
      for (const id of relation.uses) {
        const used = this.byId.get(id);
        if (used === undefined) found.blockers.push(unknownBlocker(`a relation behind ${qualifiedName(relation)}`));
        else reached.add(used);
      }
    }
  }

  private findFamilies(): void {
    const relatives = new Map<string, string[]>();
    for (const { id, parents } of this.facts.relations)
      for (const parent of parents) {
        relatives.getOrInsert(id, []).push(parent);
        relatives.getOrInsert(parent, []).push(id);
      }
    for (const relation of this.facts.relations) {
      if (this.families.has(relation.id)) continue;
      const ids = new Set([relation.id]);
      for (const id of ids) for (const relative of relatives.get(id) ?? []) ids.add(relative);
      const members = [...ids].flatMap((id) => this.byId.get(id) ?? []);
      const root = members.find(({ parents }) => parents.length === 0) ?? relation;
      const family = { name: qualifiedName(root), members };
      for (const id of ids) this.families.set(id, family);
    }
  }
}

export function qualifiedName({ schema, name }: RelationName): string {
  return schema === undefined ? name : `${schema}.${name}`;
}

function isIgnored(relation: RelationName, ignored: readonly string[]): boolean {
  if (relation.schema !== undefined && ignored.includes(`${relation.schema}.*`)) return true;
  return ignored.includes(relation.name) || ignored.includes(qualifiedName(relation));
}

function relationBlocker(relation: RelationFacts): CachingBlocker | undefined {
  const reads = `it reads ${qualifiedName(relation)}`;
  const unwatchable = (what: string): CachingBlocker => ({
    reason: 'unwatched',
    because: `${reads}, ${what}, whose changes fire no trigger. If its data may be stale for up to ttlMs, name it in \`ignoreTables\``,
  });
  if (relation.kind === 'm') return unwatchable('a materialized view');
  if (relation.kind === 'f') return unwatchable('a foreign table');
  if (relation.isSubscribed) return unwatchable('a target of logical replication');
  if (relation.isPglogicalTarget) return unwatchable('a possible target of a pglogical subscription');
  if (!relation.isWanted)
    return { reason: 'unwatched', because: `${reads}, which is not watched. Add it to \`tables\` of followPostgres` };
  if (relation.hasTrigger) return undefined;
  return {
    reason: 'no_trigger',
    because: `${reads}, whose trigger is missing or disabled. Use install: true or installSql()`,
  };
}

/** The functions of PostgreSQL and its usual extensions whose result changes without a write to a table. */
const generators =
  /^(random(_normal)?|gen_(random_\w+|salt)|uuid(v\d|_generate_\w+)|array_(shuffle|sample)|(next|curr|last|set)val)$/;

function callBlocker(name: string): CachingBlocker {
  const effect = generators.test(name)
    ? 'whose result can differ on every call. Call it outside the cached code, or do not cache the result'
    : `which may access any table. ${declareTables}`;
  return { reason: 'function', because: `it calls ${name}, ${effect}` };
}

function clockBlockers(calls: readonly string[]): CachingBlocker[] {
  const name = calls.find((call) => clockCalls.has(call));
  if (name === undefined) return [];
  const because = `it reads the clock with ${name}, so its result can change without a write. Set ttlMs on the route or in wrap to the staleness that you accept`;
  return [{ reason: 'clock', because }];
}

function unknownBlocker(name: string): CachingBlocker {
  const because = `it reads ${name}, which is a system or temporary relation, or was created less than a second ago. ${declareTables}`;
  return { reason: 'unanalysed', because };
}
