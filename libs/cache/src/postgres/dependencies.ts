import { groupsPerEntryMax } from '../serving/group-keys.js';
import type { Catalog, CachingBlocker, Resolution } from './catalog.js';
import { readsMax, type Read, type ReadScope } from './tracking/read-scope.js';
import type { ServerIdentity } from './tracking/server-identity.js';

/**
 * A pseudo table name that represents every watched table. Real names are schema-qualified, so they cannot collide with
 * it.
 */
export const anyTable = '*';

export interface FinishedLoad {
  /**
   * All reads that the value may depend on: those of the whole request, or those of the function that was passed to
   * `wrap`.
   */
  readonly scope: ReadScope;
  /** The database reads of the route handler or `wrap` function alone, without those of guards and middleware. */
  readonly own: ReadScope;
  /** Whether the handler or function waited for I/O. If so, it may have read through a driver that is not tracked. */
  readonly hasWaited: boolean;
  /**
   * Whether the request's middleware or guards ran outside the async context that tracks its queries, so that their
   * reads may be missing from `scope`.
   */
  readonly isScopeUncertain: boolean;
  /** Whether a copy of `pg` may be untracked, so that `scope` may lack reads even if it has some. */
  readonly mayMissStatements: boolean;
  /** The logical time assumed for reads that were not observed, such as those declared in the `tables` option. */
  readonly since: number;
  /** When the route's interceptors and pipes began. They run before the load, but may pass it what they have read. */
  readonly inputsSince: number | undefined;
  readonly declared: readonly string[] | undefined;
  /**
   * The tables that earlier loads of the route have read. This load may have used their rows without a query, if the
   * application memoizes them.
   */
  readonly tablesOfRoute: ReadonlySet<string>;
  /** The tables in the `ignoreTables` option of the module or the route. */
  readonly ignored: readonly string[];
  readonly isIgnoringMore: boolean;
  /** Whether the route or the call sets `ttlMs`, which bounds the staleness of inputs other than tables. */
  readonly hasTtl: boolean;
}

/** The server whose change log the cache polls. Its `startedAt` is undefined after a failed poll. */
export interface FollowedServer extends ServerIdentity {
  /** The logical time of the last gap in the change log, during which the server may have restarted. */
  readonly lastGapAt: number;
}

export interface Dependencies {
  /** The logical time at which each table was first read. */
  readonly tables: ReadonlyMap<string, number>;
  /** The tables that the request or `wrap` function queried itself, rather than through, say, a shared data loader. */
  readonly ownTables: ReadonlySet<string>;
  /** Set if the value must not be cached. */
  readonly blocker: CachingBlocker | undefined;
}

/** Determines the tables that a load depends on, and whether its value may be cached. */
export function dependenciesOf(load: FinishedLoad, catalog: Catalog, followed: FollowedServer): Dependencies {
  const tables = new Map<string, number>();
  const ownTables = new Set<string>();
  const blockers: CachingBlocker[] = [];
  const add = (found: Resolution, tick: number): void => {
    for (const table of found.tables) tables.set(table, Math.min(tick, tables.get(table) ?? Infinity));
    blockers.push(...found.blockers);
  };
  let isTracked = false;
  for (const [read, origin] of load.scope.reads) {
    const found = resolveRead(read, load, catalog, followed);
    const isOfLoad = load.own.reads.get(read) === 'own';
    if (found === undefined) {
      isTracked ||= isOfLoad && read.kind === 'statement' && read.statement.relations.length > 0;
      continue;
    }
    const readsNoTable = found.tables.size === 0 && found.blockers.length > 0 && found.blockers.every(needsTtl);
    isTracked ||= !readsNoTable && (isOfLoad || (origin === 'own' && !load.hasWaited));
    if (origin === 'own') for (const table of found.tables) ownTables.add(table);
    // Reading the clock prevents caching only if the load itself does it and has no `ttlMs`. A guard may read it,
    // for example to check a session's expiry, because guards run on hits too.
    const isInput = isOfLoad || (origin === 'own' && read.startedAt > (load.inputsSince ?? Infinity));
    const relevant = isInput && !load.hasTtl ? found.blockers : found.blockers.filter((blocker) => !needsTtl(blocker));
    add({ tables: found.tables, blockers: origin === 'own' ? relevant : borrowed(relevant) }, read.startedAt);
  }
  if (load.scope.forgottenThrough > 0)
    blockers.push({ reason: 'unanalysed', because: `it ran more than ${readsMax} statements` });
  if (load.own.connectionsAwaited > 0)
    blockers.push({ reason: 'write', because: 'it does not wait for one of its queries, which may write' });

  if (load.declared !== undefined) {
    const declared = catalog.resolveNames(load.declared, load.ignored);
    add(
      { ...declared, blockers: declared.blockers.filter((blocker) => !load.hasTtl || !needsTtl(blocker)) },
      load.since,
    );
  }
  const unread = [...load.tablesOfRoute].filter((table) => !tables.has(table));
  const ofRoute = catalog.resolveNames(unread, load.ignored);
  add({ ...ofRoute, blockers: ofRoute.blockers.filter(lacksTrigger) }, load.since);
  if (load.tablesOfRoute.has(anyTable)) tables.getOrInsert(anyTable, load.since);
  if (load.mayMissStatements) isTracked = false;
  if ((load.declared === undefined && !isTracked) || load.isScopeUncertain) {
    const all = catalog.resolveNames(catalog.wanted, load.ignored);
    const named = load.isIgnoringMore && all.tables.size > 0 ? all.tables : new Set([anyTable]);
    add({ tables: named, blockers: all.blockers.filter(lacksTrigger).map(ofAnyTable) }, load.since);
  }
  // Each table becomes an invalidation group, and an entry over `groupsPerEntryMax` is not stored. A load that reads
  // many tables therefore depends on `anyTable` instead. Half of the limit is left for the application's groups.
  if (tables.size > groupsPerEntryMax / 2) {
    const firstReadAt = tables.values().reduce((one, other) => Math.min(one, other));
    tables.clear();
    tables.set(anyTable, firstReadAt);
  }
  return { tables, ownTables, blocker: blockers.find((blocker) => !isWaived(blocker, load)) };
}

/**
 * Checks a SQL statement that a cached handler or `wrap` function sent after it had already returned. If the statement
 * may write, returns why the route cannot be cached.
 */
export function lateStatementBlocker(
  read: Read,
  load: Pick<FinishedLoad, 'declared' | 'ignored'>,
  catalog: Catalog,
): CachingBlocker | undefined {
  if (read.kind !== 'statement' || !catalog.mayWrite(read.statement)) return undefined;
  const blockers = catalog.resolve(read.statement, load.ignored)?.blockers ?? [];
  const blocker = blockers.find((each) => (each.reason === 'write' || isOpaque(each)) && !isWaived(each, load));
  return blocker && { reason: blocker.reason, because: `after it has returned, ${blocker.because}` };
}

function resolveRead(
  read: Read,
  { ignored }: FinishedLoad,
  catalog: Catalog,
  followed: FollowedServer,
): Resolution | undefined {
  if (read.kind === 'entry') return { tables: new Set(read.tables), blockers: [...read.blockers] };
  const found = catalog.resolve(read.statement, ignored);
  if (found === undefined) return undefined;
  const { server, earlierWrites, transaction } = read;
  // The start time identifies a PostgreSQL server. A statement in flight may not know it yet, but has returned no rows.
  const isElsewhere = server.startedAt !== followed.startedAt && read.endedAt !== Infinity;
  if (server.address !== followed.address || isElsewhere) found.blockers.unshift(serverBlocker(read, followed));
  if (earlierWrites === 'certain')
    found.blockers.push({ reason: 'uncommitted', because: 'it reads inside a transaction that has written' });
  // An earlier SQL function call may have written, which prevents caching while its transaction is uncommitted.
  if (earlierWrites === 'possible' && transaction?.isCommitted !== true)
    found.blockers.push({
      reason: 'uncommitted',
      because:
        'it reads inside an uncommitted transaction that has called a function, which may have written. Make the transaction READ ONLY',
    });
  return found;
}

function serverBlocker(read: Extract<Read, { kind: 'statement' }>, followed: FollowedServer): CachingBlocker {
  const { address, startedAt } = read.server;
  const advice = 'Give followPostgres the connection settings that the application reads with';
  if (address !== followed.address)
    return {
      reason: 'other_server',
      because: `it reads from ${address}, but the cache follows ${followed.address}. ${advice}`,
    };
  if (followed.startedAt === undefined || read.startedAt < followed.lastGapAt)
    return {
      reason: 'unknown_server',
      because: 'the cache lost track of the database during the load, and could not identify the server',
    };
  const because =
    startedAt === undefined
      ? 'one of its connections has not reported pg_postmaster_start_time(), which identifies the server'
      : `it reads from another server than the cache follows, although both have the address ${address}. ${advice}`;
  return { reason: 'other_server', because };
}

/**
 * Whether the `tables` option overrides this reason not to cache. It does if the reason is only that the SQL analysis
 * cannot determine the tables.
 */
function isWaived(blocker: CachingBlocker, { declared }: Pick<FinishedLoad, 'declared'>): boolean {
  return declared !== undefined && isOpaque(blocker);
}

function isOpaque({ reason }: CachingBlocker): boolean {
  return reason === 'function' || reason === 'unanalysed';
}

/** Whether the input changes without a write to a table. */
function needsTtl({ reason }: CachingBlocker): boolean {
  return reason === 'clock';
}

function lacksTrigger({ reason }: CachingBlocker): boolean {
  return reason === 'no_trigger';
}

/**
 * Adapts the reasons not to cache for a query that other code ran, such as a shared data loader. Its writes do not
 * prevent caching, because a hit on this entry would not skip them.
 */
function borrowed(blockers: readonly CachingBlocker[]): CachingBlocker[] {
  return blockers
    .filter(({ reason }) => reason !== 'write')
    .map(({ reason, because }) => ({
      reason,
      because: `${because} (other code ran that query, in the same request or in a shared data loader)`,
    }));
}

function ofAnyTable({ reason, because }: CachingBlocker): CachingBlocker {
  return { reason, because: `its queries could not be tracked, so it is assumed that ${because}` };
}
