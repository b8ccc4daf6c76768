import { Injectable } from '@nestjs/common';
import { INTERCEPTORS_METADATA } from '@nestjs/common/constants.js';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';

import { cachedMetadata, markHandler } from '../interceptor/cached.decorator.js';

/**
 * Restores the metadata of each `@Cached` method that a later decorator has wrapped without copying it. This happens
 * in the constructor, because Nest registers the routes before it calls any lifecycle hook.
 *
 * Each `@Cached` method also gets a list of interceptors, before the application can read the method through a proxy
 * that copies its metadata. `AutomaticBinding` adds to that list later.
 */
@Injectable()
export class HandlerMarking {
  constructor(discovery: DiscoveryService, scanner: MetadataScanner) {
    for (const { metatype } of discovery.getControllers()) {
      const prototype = (metatype?.prototype ?? {}) as object;
      for (const name of scanner.getAllMethodNames(prototype)) prepare(ownerOf(prototype, name), name);
    }
  }
}

function prepare(prototype: object, name: string): void {
  markHandler(prototype, name);
  const method = Reflect.get(prototype, name) as () => unknown;
  if (Reflect.hasMetadata(cachedMetadata, method) && !Reflect.hasMetadata(INTERCEPTORS_METADATA, method))
    Reflect.defineMetadata(INTERCEPTORS_METADATA, [], method);
}

/** Returns the prototype that defines the method. An overriding method does not inherit `@Cached`. */
function ownerOf(prototype: object, name: string): object {
  return Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);
}
