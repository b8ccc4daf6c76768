import { groupsPerEntryMax } from '../serving/group-keys.js';
import type { Catalog, Doubt, Resolution } from './catalog.js';
import { readsMax, type Read, type ReadScope } from './tracking/read-scope.js';

/** Stands for every watched table. Real names are qualified, so none can be mistaken for it. */
export const anyTable = '*';

/** What is known about a load when it has finished. */
export interface FinishedLoad {
  /** All reads that count: those of the request, or those of the function given to `wrap`. */
  readonly scope: ReadScope;
  /** The reads of the handler or function alone. */
  readonly own: ReadScope;
  /** The handler or function has waited for I/O, so it may have read through another driver. */
  readonly hasWaited: boolean;
  /** The request's middleware or guards ran outside its scope. */
  readonly isScopeUncertain: boolean;
  /** The tick from which reads count that were not tracked. */
  readonly since: number;
  readonly declared: readonly string[] | undefined;
  /** By the module and by the route. */
  readonly ignored: readonly string[];
  readonly isIgnoringMore: boolean;
}

export interface Dependencies {
  /** The tick at which each table was first read. */
  readonly tables: ReadonlyMap<string, number>;
  /** Set if the value must not be cached. */
  readonly doubt: Doubt | undefined;
}

/** @param server The server that the cache follows. */
export function dependenciesOf(load: FinishedLoad, catalog: Catalog, server: string): Dependencies {
  const tables = new Map<string, number>();
  const doubts: Doubt[] = [];
  const add = (found: Resolution, tick: number): void => {
    for (const table of found.tables) tables.set(table, Math.min(tick, tables.get(table) ?? Infinity));
    doubts.push(...found.doubts);
  };
  let isTracked = false;
  for (const [read, origin] of load.scope.reads) {
    const found = resolveRead(read, load, catalog, server);
    const isOfLoad = load.own.reads.get(read) === 'own';
    if (found === undefined) {
      isTracked ||= isOfLoad && read.kind === 'statement' && read.statement.relations.length > 0;
      continue;
    }
    isTracked ||= isOfLoad || (origin === 'own' && !load.hasWaited);
    // A hit cannot skip a write of other code, so that is only a read here.
    const borrowed = found.doubts.filter(({ reason }) => reason !== 'write').map(ofOtherCode);
    add(origin === 'own' ? found : { ...found, doubts: borrowed }, read.startedAt);
  }
  if (load.scope.forgottenThrough > 0)
    doubts.push({ reason: 'unanalysed', because: `it ran more than ${readsMax} statements` });

  if (load.declared !== undefined) add(catalog.resolveNames(load.declared, load.ignored), load.since);
  if ((load.declared === undefined && !isTracked) || load.isScopeUncertain) {
    const all = catalog.resolveNames(catalog.wanted, load.ignored);
    const named = load.isIgnoringMore && all.tables.size > 0 ? all.tables : new Set([anyTable]);
    add(
      { tables: named, doubts: all.doubts.filter(({ reason }) => reason === 'no_trigger').map(ofAnyTable) },
      load.since,
    );
  }
  // A declaration replaces the analysis where the analysis cannot tell.
  const isWaived = ({ reason }: Doubt): boolean =>
    load.declared !== undefined && (reason === 'function' || reason === 'unanalysed');
  // An entry in too many groups would not be stored. The other half is left to the application's own groups.
  if (tables.size > groupsPerEntryMax / 2) {
    const firstReadAt = [...tables.values()].reduce((one, other) => Math.min(one, other));
    tables.clear();
    tables.set(anyTable, firstReadAt);
  }
  return { tables, doubt: doubts.find((doubt) => !isWaived(doubt)) };
}

function resolveRead(read: Read, load: FinishedLoad, catalog: Catalog, server: string): Resolution | undefined {
  if (read.kind === 'entry') return { tables: new Set(read.tables), doubts: [...read.doubts] };
  const found = catalog.resolve(read.statement, load.ignored);
  if (found !== undefined && read.server !== server)
    found.doubts.unshift({
      reason: 'other_server',
      because: `it reads from ${read.server}, but the cache follows ${server}. Give followPostgres the address that the application reads from`,
    });
  if (read.isUncommitted)
    found?.doubts.push({ reason: 'uncommitted', because: 'it reads inside a transaction that has written' });
  return found;
}

function ofOtherCode({ reason, because }: Doubt): Doubt {
  return { reason, because: `${because} (other code ran that query, in the same request or in a shared data loader)` };
}

function ofAnyTable({ reason, because }: Doubt): Doubt {
  return { reason, because: `its queries could not be tracked, so it is assumed that ${because}` };
}
