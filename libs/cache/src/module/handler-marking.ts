import { Injectable } from '@nestjs/common';
import { INTERCEPTORS_METADATA } from '@nestjs/common/constants.js';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';

import { cachedMetadata, markHandler, type CachedOptions } from '../interceptor/cached.decorator.js';
import { isWrapped } from '../interceptor/route-identity.js';
import { observingArguments } from '../interceptor/wrapped-call.js';

/**
 * Prepares the `@Cached` methods that a later decorator has wrapped, and restores the metadata that it has dropped. This
 * happens in the constructor, because Nest registers the routes before it calls any lifecycle hook.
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
  const options = Reflect.getMetadata(cachedMetadata, method) as CachedOptions | undefined;
  if (options === undefined) return;
  if (!Reflect.hasMetadata(INTERCEPTORS_METADATA, method)) Reflect.defineMetadata(INTERCEPTORS_METADATA, [], method);
  if (isWrapped({ options, controller: prototype.constructor }))
    Reflect.defineProperty(prototype, name, { value: observingArguments(method) });
}

/** Returns the prototype that defines the method. An overriding method does not inherit `@Cached`. */
function ownerOf(prototype: object, name: string): object {
  return Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);
}
