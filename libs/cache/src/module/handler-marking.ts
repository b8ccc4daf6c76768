import { Injectable, Logger } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';

import { cachedMetadata, markHandler, type CachedOptions } from '../interceptor/cached.decorator.js';

/**
 * Marks the current function of each `@Cached` method. This happens in the constructor, because Nest registers the
 * routes before it calls any lifecycle hook. A route whose metadata a wrapper has dropped stays uncached, because the
 * wrapper may check permissions.
 */
@Injectable()
export class HandlerMarking {
  private readonly logger = new Logger('CoherentCache');

  constructor(discovery: DiscoveryService, scanner: MetadataScanner) {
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
      return this.logger.warn(
        `${route} is not cached, because a decorator above @Cached drops the method's metadata, and a hit would skip that decorator. ${advice}. Otherwise, move @Cached above it`,
      );
    }
    markHandler(prototype, name);
  }
}

/** Returns the prototype that defines the method. An overriding method does not inherit `@Cached`. */
function ownerOf(prototype: object, name: string): object {
  return Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);
}
