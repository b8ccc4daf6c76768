import { MODULE_PATH, PATH_METADATA } from '@nestjs/common/constants.js';
import type { ApplicationConfig } from '@nestjs/core';

import type { CachedOptions } from '../interceptor/cached.decorator.js';
import type { CachedMethod } from '../interceptor/route-survey.js';

/** Returns the paths that a route's module, controller and handler declare, such as `/products/:name`. */
export function declaredPaths({ host, controller, handler }: CachedMethod): readonly string[] {
  const pathsOn = (target: object): readonly string[] =>
    [(Reflect.getMetadata(PATH_METADATA, target) ?? '') as string].flat();
  const module: object = host?.metatype ?? {};
  // `RouterModule` appends the application's ID to this key.
  const key = (Reflect.getMetadataKeys(module) as readonly unknown[]).findLast((each) =>
    String(each).startsWith(MODULE_PATH),
  );
  const start = (Reflect.getMetadata(key, module) ?? '') as string;
  return pathsOn(controller).flatMap((outer) => pathsOn(handler).map((inner) => joined(start, outer, inner) || '/'));
}

/**
 * Returns a function that predicts the cached route of a URL before the router has seen it. A wrong prediction affects
 * only speed, so paths with wildcards are left out, and other routes that match the same URL are not considered.
 */
export function routePredictor(
  routes: readonly CachedMethod[],
  application: ApplicationConfig,
): (url: string) => CachedOptions | undefined {
  const candidates = routes.flatMap((route) =>
    declaredPaths(route)
      .filter(isPlain)
      .map((path) => ({ path, options: route.options })),
  );
  if (candidates.length === 0) return () => undefined;
  const prefix = joined(application.getGlobalPrefix());
  const version = application.getVersioning() === undefined ? '' : '(?:/[^/?]*\\d[^/?]*)?';
  const paths = candidates.map(({ path }) => `(${patternOf(path)})`).join('|');
  const anyPath = new RegExp(`^(?:${isPlain(prefix) ? patternOf(prefix) : ''})?${version}(?:${paths})/?(?:\\?|$)`);
  return (url) => {
    const match = anyPath.exec(url);
    return match === null ? undefined : candidates.find((_, offset) => match[offset + 1] !== undefined)?.options;
  };
}

function joined(...parts: readonly string[]): string {
  return `/${parts.join('/')}`.replace(/\/+/g, '/').replace(/\/$/, '');
}

function isPlain(path: string): boolean {
  return /^(\/(:\w+|[\w.~@-]*))*$/.test(path);
}

function patternOf(path: string): string {
  return path.replace(/\/$/, '').replaceAll('.', '\\.').replace(/:\w+/g, '[^/?]+');
}
