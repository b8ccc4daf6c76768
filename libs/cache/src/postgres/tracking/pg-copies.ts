import { createRequire } from 'node:module';
import { join } from 'node:path';

// The default import, because `pg` has named exports for ES modules only since 8.15.
import pg from 'pg';

export interface PgModule {
  readonly Client?: { readonly prototype?: object };
  readonly Pool?: { readonly prototype?: object };
}

const entryOfPg = /[\\/]pg[\\/]lib[\\/]index\.js$/;

/**
 * Calls `found` for every copy of `pg` that is loaded now or later, because an ORM may have its own. Returns a function
 * that stops the search.
 */
export function findCopiesOfPg(found: (copy: PgModule) => void): () => void {
  const { cache, extensions } = createRequire(join(process.cwd(), 'index.js'));
  found(pg);
  for (const path of Object.keys(cache)) if (entryOfPg.test(path)) found((cache[path]?.exports ?? {}) as PgModule);

  // `require.extensions` has no `.js` loader under test runners that have their own module system.
  const load = extensions['.js'] as (typeof extensions)['.js'] | undefined;
  if (load === undefined) return () => undefined;
  let isStopped = false;
  const loadAndInspect: typeof load = (module, path) => {
    const result: unknown = load(module, path);
    if (!isStopped && entryOfPg.test(path)) found(module.exports as PgModule);
    return result;
  };
  extensions['.js'] = loadAndInspect;
  return () => {
    isStopped = true;
    if (extensions['.js'] === loadAndInspect) extensions['.js'] = load;
  };
}
