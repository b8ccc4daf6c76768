import { Injectable, Logger } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';

import { cachedMetadata, markHandler, type CachedOptions } from '../interceptor/cached.decorator.js';

/**
 * Restores the metadata of `@Cached` where a later decorator has dropped it, for example by wrapping the method. This
 * happens in the constructor, because Nest registers the routes before it calls any lifecycle hook.
 */
@Injectable()
export class HandlerMarking {
  constructor(discovery: DiscoveryService, scanner: MetadataScanner) {
    for (const { metatype } of discovery.getControllers()) {
      const prototype = (metatype?.prototype ?? {}) as object;
      for (const name of scanner.getAllMethodNames(prototype)) restore(ownerOf(prototype, name), name);
    }
  }
}

/**
 * Releases up to 0.4.0 never cache a route whose wrapper drops the metadata, so an application may rely on that wrapper
 * to check permissions. Such a route is therefore cached only if authenticated requests bypass the cache.
 */
function restore(prototype: object, name: string): void {
  const options = Reflect.getOwnMetadata(cachedMetadata, prototype, name) as CachedOptions | undefined;
  if (options === undefined) return;
  const isDropped = !Reflect.hasMetadata(cachedMetadata, Reflect.get(prototype, name) as object);
  if (!isDropped || !cachesAuthenticatedRequests(options)) return markHandler(prototype, name);
  new Logger('CoherentCache').warn(
    `${prototype.constructor.name}.${name} is not cached, because a decorator above @Cached replaces the method and drops its metadata. A hit would skip that decorator for authenticated requests. To cache the route, put any permission check in a guard, and move @Cached above the decorator`,
  );
}

function cachesAuthenticatedRequests(options: CachedOptions): boolean {
  return options.public === true || options.scope === 'private' || options.vary?.includes('cookie') === true;
}

/** Returns the prototype that defines the method. An overriding method does not inherit `@Cached`. */
function ownerOf(prototype: object, name: string): object {
  return Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);
}
