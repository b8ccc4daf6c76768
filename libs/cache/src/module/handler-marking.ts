import { Injectable } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';

import { markHandler } from '../interceptor/cached.decorator.js';

/**
 * Restores the metadata of `@Cached` where a later decorator has dropped it, for example by wrapping the method. This
 * happens in the constructor, because Nest registers the routes before it calls any lifecycle hook.
 */
@Injectable()
export class HandlerMarking {
  constructor(discovery: DiscoveryService, scanner: MetadataScanner) {
    for (const { metatype } of discovery.getControllers()) {
      const prototype = (metatype?.prototype ?? {}) as object;
      for (const name of scanner.getAllMethodNames(prototype)) markHandler(ownerOf(prototype, name), name);
    }
  }
}

/** Returns the prototype that defines the method. An overriding method does not inherit `@Cached`. */
function ownerOf(prototype: object, name: string): object {
  return Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);
}
