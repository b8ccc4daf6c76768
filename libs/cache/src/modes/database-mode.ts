import type { CacheMode } from '../serving/cache-mode.js';
import type { CacheStore } from '../serving/cache-store.js';
import type { FollowedDatabase } from '../serving/followed-database.js';
import { DatabaseReads } from './database-reads.js';
import { localMode } from './local-mode.js';

/** A database whose change log is polled before an entry is served. `postgres/` implements the connection. */
export function databaseMode(store: CacheStore, database: FollowedDatabase): CacheMode {
  const reads = new DatabaseReads(store, database);
  return {
    ...localMode,
    learnsOfWritesLate: true,
    read: (request, reader) => reads.afterBarrier(request, reader),
    needsConfirmation: (entry) => database.follows(entry),
    isPaused: (route) => database.isPaused(route),
    checkHit: (hit, request, now, reader) => reads.checkHit(hit, request, now, reader),
    hit: (entry) => database.hit(entry),

    isInWrite: () => database.isInWrite,
    // A transaction holds a connection, and the load in flight may be waiting for one. Joining it could deadlock.
    mayJoinLoads: () => !database.isInTransaction,
    // Without the suspension, the request might have been a hit.
    isExemptFromLimit: (route) => database.isSuspended(route),
    track: (key, terms, load) => database.track(key, terms, load),

    hasOtherWriters: true,
    repeatsInvalidations: false,

    explain(prospect, held) {
      const tables = database.explain(prospect.key, held);
      const because = tables.notCachedBecause
        ? `It is not cached, because ${tables.notCachedBecause}.`
        : prospect.because;
      return { ...prospect, because, database: tables };
    },
  };
}
