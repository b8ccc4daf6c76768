import { RequestMethod, type VersioningOptions } from '@nestjs/common';
import {
  HOST_METADATA,
  METHOD_METADATA,
  MODULE_PATH,
  PATH_METADATA,
  VERSION_METADATA,
} from '@nestjs/common/constants.js';
import type { DiscoveryService, MetadataScanner } from '@nestjs/core';
import { type ForwardMetadata, forwardToLeaderMetadata } from './forward-to-leader.decorator.js';

export interface Route {
  readonly path: string;
  readonly method: RequestMethod;
  readonly version?: NonNullable<VersioningOptions['defaultVersion']>;
}

export interface ForwardedRoute extends ForwardMetadata {
  /** The handler's name as `Controller.method`, for error messages. */
  readonly where: string;
  readonly routes: readonly Route[];
  /**
   * More specific routes of other handlers that `routes` would also match, such as `toys/mine` alongside `toys/:name`.
   * They are not forwarded.
   */
  readonly except: readonly Route[];
}

interface Handler {
  readonly where: string;
  readonly host: unknown;
  readonly forward: ForwardMetadata | undefined;
  readonly routes: readonly Route[];
}

/** Returns every handler that is decorated with `@ForwardToLeader`, either directly or through its controller. */
export function forwardedRoutes(
  discovery: DiscoveryService,
  scanner: MetadataScanner,
  applicationId: string,
): readonly ForwardedRoute[] {
  const handlers = discovery
    .getControllers()
    .flatMap(({ metatype, host }) => handlersOf(metatype, scanner, modulePathOf(host?.metatype, applicationId)));
  const others = handlers.filter(({ forward }) => forward === undefined);
  return handlers.flatMap(({ where, host, forward, routes }): ForwardedRoute[] => {
    if (forward === undefined) return [];
    const except = others
      .filter((other) => String(other.host) === String(host))
      .flatMap((other) => other.routes.filter((route) => routes.some((general) => isSpecialCase(route, general))));
    return [{ ...forward, where, routes, except }];
  });
}

/** Returns the path prefix that `RouterModule` adds to the controllers of a module. */
function modulePathOf(module: object | undefined, applicationId: string): string {
  if (module === undefined) return '';
  const own: unknown = Reflect.getMetadata(MODULE_PATH + applicationId, module);
  return (own ?? Reflect.getMetadata(MODULE_PATH, module) ?? '') as string;
}

function handlersOf(metatype: unknown, scanner: MetadataScanner, modulePath: string): readonly Handler[] {
  const controller = metatype as (new () => object) | null;
  if (controller === null) return [];
  const prototype = controller.prototype as Readonly<Record<string, object>>;
  return scanner.getAllMethodNames(prototype).flatMap((name): Handler[] => {
    const handler = prototype[name] as object;
    const method = Reflect.getMetadata(METHOD_METADATA, handler) as RequestMethod | undefined;
    if (method === undefined) return [];
    const nearest = <T>(metadata: string | symbol): T | undefined =>
      [handler, controller]
        .map((target) => Reflect.getMetadata(metadata, target) as T | undefined)
        .find((found) => found !== undefined);
    const version = nearest<Route['version']>(VERSION_METADATA);
    const routes = pathsOf(controller).flatMap((first) =>
      pathsOf(handler).map((second): Route => ({
        path: `${modulePath}/${first}/${second}`.replaceAll(/\/+/g, '/'),
        method,
        ...(version !== undefined && { version }),
      })),
    );
    const host = Reflect.getMetadata(HOST_METADATA, controller) as unknown;
    return [{ where: `${controller.name}.${name}`, host, forward: nearest(forwardToLeaderMetadata), routes }];
  });
}

/**
 * Returns whether `general` (`toys/:name`) matches every request that `special` (`toys/mine`) matches, and others too.
 * If so, `special` is assumed to take precedence, because its handler would otherwise never be called.
 */
function isSpecialCase(special: Route, general: Route): boolean {
  if (String(special.version) !== String(general.version)) return false;
  if (special.method !== general.method && general.method !== RequestMethod.ALL) return false;
  const [specific, pattern] = [special, general].map(({ path }) => path.split('/').filter((part) => part !== '')) as [
    string[],
    string[],
  ];
  const covers = (part: string, position: number): boolean => {
    const own = specific[position];
    return own !== undefined && (own === part || /^:\w+$/.test(part));
  };
  const rest = pattern.findIndex(isWildcard);
  if (rest >= 0) return pattern.slice(0, rest).every(covers) && !specific.some(isWildcard);
  const isMore = pattern.some(
    (part, position) => part.startsWith(':') && specific[position]?.startsWith(':') === false,
  );
  return isMore && pattern.length === specific.length && pattern.every(covers);
}

function isWildcard(part: string): boolean {
  return /^(\{?\*|\(\.\*\))/.test(part);
}

function pathsOf(target: object): readonly string[] {
  return [(Reflect.getMetadata(PATH_METADATA, target) as string | readonly string[] | undefined) ?? ''].flat();
}
