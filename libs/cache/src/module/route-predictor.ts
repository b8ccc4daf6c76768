import type { CachedRoute } from '../fast-path/route-survey.js';
import type { CachedOptions } from '../interceptor/cached.decorator.js';

/**
 * Returns a function that predicts the cached route of a URL before the router has seen it. A wrong prediction affects
 * only speed, so paths with wildcards are left out, and other routes that match the same URL are not considered.
 */
export function routePredictor(routes: readonly CachedRoute[]): (url: string) => CachedOptions | undefined {
  const candidates = routes.flatMap(({ paths, options }) =>
    paths.filter((path) => /^(\/(:\w+|[\w.~@-]*))*$/.test(path)).map((path) => ({ path, options })),
  );
  if (candidates.length === 0) return () => undefined;
  const patterns = candidates.map(({ path }) =>
    path.replace(/\/$/, '').replaceAll('.', '\\.').replace(/:\w+/g, '[^/?]+'),
  );
  const anyPath = new RegExp(`^(?:${patterns.map((pattern) => `(${pattern})`).join('|')})/?(?:\\?|$)`);
  return (url) => {
    const match = anyPath.exec(url);
    return match === null ? undefined : candidates.find((_, offset) => match[offset + 1] !== undefined)?.options;
  };
}
