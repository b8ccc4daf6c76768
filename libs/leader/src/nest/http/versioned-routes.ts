import { RequestMethod, VERSION_NEUTRAL, VersioningType } from '@nestjs/common';
import type { ApplicationConfig } from '@nestjs/core';
import { RouteInfoPathExtractor } from '@nestjs/core/middleware/route-info-path-extractor.js';
import type { Route } from './forwarded-routes.js';

/**
 * Returns one route for each URI version at which the router serves these routes. The middleware of NestJS 11.0 knows
 * neither the default version nor `VERSION_NEUTRAL`.
 */
export function perUriVersion(routes: readonly Route[], application: ApplicationConfig): readonly Route[] {
  const versioning = application.getVersioning();
  if (versioning?.type !== VersioningType.URI) return routes;
  const paths = new RouteInfoPathExtractor(application);
  // A release that knows `VERSION_NEUTRAL` may apply the default version to a route without one, so it must be given.
  const knowsNeutral = !paths
    .extractPathsFrom({ path: '/route', method: RequestMethod.GET, version: VERSION_NEUTRAL })
    .some((path) => path.includes(VERSION_NEUTRAL.toString()));
  return routes.flatMap(({ version: declared, ...route }) =>
    ([declared ?? versioning.defaultVersion ?? VERSION_NEUTRAL].flat() as (string | typeof VERSION_NEUTRAL)[]).map(
      (version): Route => (version === VERSION_NEUTRAL && !knowsNeutral ? route : { ...route, version }),
    ),
  );
}
