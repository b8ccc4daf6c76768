// The default import, because webpack replaces calls of an imported `createRequire` with `undefined`.
import Module from 'node:module';
import { join } from 'node:path';

// The default import, because `pg` has named exports for ES modules only since 8.15.
import pg from 'pg';

import { replaceMethod } from '../../integrations/replace-method.js';

export interface PgModule {
  readonly Client?: { readonly prototype?: object };
  readonly Pool?: { readonly prototype?: object };
}

const entryOfPg = /[\\/]pg[\\/]lib[\\/]index\.js$/;

export interface PgSearch {
  /**
   * False if the search has not come across this package's own copy of `pg`, as happens in a bundle. It may then miss
   * other copies too.
   */
  readonly isReliable: boolean;
  stop(): void;
}

/** Calls `found` for every copy of `pg` that is loaded now or later, because an ORM may have its own. */
export function findCopiesOfPg(found: (copy: PgModule) => void): PgSearch {
  const { cache = {}, extensions }: Partial<NodeJS.Require> = Module.createRequire(join(process.cwd(), 'index.js'));
  const loaded = Object.keys(cache)
    .filter((path) => entryOfPg.test(path))
    .map((path) => (cache[path]?.exports ?? {}) as PgModule);
  for (const copy of [pg, ...loaded]) found(copy);
  const isReliable = loaded.some(({ Client }) => Client === pg.Client);

  // `require.extensions` has no `.js` loader under test runners that have their own module system.
  const load = extensions?.['.js'];
  if (extensions === undefined || load === undefined) return { isReliable, stop: () => undefined };
  let isStopped = false;
  const loadAndInspect: typeof load = (module, path) => {
    const result: unknown = load(module, path);
    if (!isStopped && entryOfPg.test(path)) found(module.exports as PgModule);
    return result;
  };
  const restore = replaceMethod(extensions, '.js', loadAndInspect);
  const stop = (): void => {
    isStopped = true;
    restore?.();
  };
  return { isReliable, stop };
}
