import { Injectable, Logger } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';

import { cachedMetadata, markHandler, type CachedOptions } from '../interceptor/cached.decorator.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';

/**
 * Restores the metadata of `@Cached` where a later decorator has dropped it, for example by wrapping the method. This
 * happens in the constructor, because Nest registers the routes before it calls any lifecycle hook.
 *
 * Releases up to 0.4.0 never cache such a route, so an application may rely on the wrapper to check permissions. The
 * route therefore stays uncached if a hit could skip a check of credentials.
 */
@Injectable()
export class HandlerMarking {
  private readonly logger = new Logger('CoherentCache');

  constructor(
    discovery: DiscoveryService,
    scanner: MetadataScanner,
    private readonly cache: CoherentCache,
  ) {
    for (const { metatype } of discovery.getControllers()) {
      const prototype = (metatype?.prototype ?? {}) as object;
      for (const name of scanner.getAllMethodNames(prototype)) this.restore(ownerOf(prototype, name), name);
    }
  }

  private restore(prototype: object, name: string): void {
    const options = Reflect.getOwnMetadata(cachedMetadata, prototype, name) as CachedOptions | undefined;
    if (options === undefined) return;
    if (!Reflect.hasMetadata(cachedMetadata, Reflect.get(prototype, name) as object)) {
      const route = `${prototype.constructor.name}.${name}`;
      const advice = 'If it checks permissions, replace it with a guard';
      if (this.cachesCredentials(options))
        return this.logger.warn(
          `${route} is not cached, because a decorator above @Cached drops the method's metadata, and a hit would skip that decorator. ${advice}. Otherwise, move @Cached above it`,
        );
      this.logger.log(`${route} is cached with a decorator above @Cached that does not run on a hit. ${advice}`);
    }
    markHandler(prototype, name);
  }

  /** With `'*'`, a credential in a custom header, such as an API key, is not part of the key. */
  private cachesCredentials({ public: isPublic, scope, vary, ignoreHeaders = [] }: CachedOptions): boolean {
    if (isPublic === true || scope === 'private' || vary?.includes('cookie') === true) return true;
    return [...ignoreHeaders, ...this.cache.runtime.config.ignoreHeaders].includes('*');
  }
}

/** Returns the prototype that defines the method. An overriding method does not inherit `@Cached`. */
function ownerOf(prototype: object, name: string): object {
  return Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);
}
