import { GUARDS_METADATA } from '@nestjs/common/constants.js';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { baseOf, isVariant, type CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import type { Audience } from '../serving/response/payload.js';
import { genericHeaders } from './known-headers.js';
import { handlerOf } from './path-key.js';
import { identityIn, keyForClient } from './request-key.js';
import { headerKeyOf } from './route-headers.js';
import { isWrapped, type Route } from './route-identity.js';

const noCaller: Audience = { isGeneric: () => false, includes: () => false };

/** Determines which callers of `get` may receive the response that the request loads. The result retains no request. */
export function audienceOf(
  runtime: CacheRuntime,
  { options, controller }: Route,
  request: IncomingRequest,
  key: CacheKey,
): Audience | undefined {
  if (options.key === undefined || options.scope === 'private' || !isVariant(key)) return undefined;
  const route = { options, controller };
  const hasGuards = [controller, handlerOf(options)?.handler ?? {}].some((each) =>
    Reflect.hasMetadata(GUARDS_METADATA, each),
  );
  const hasOuterSteps = isWrapped(route) || runtime.routesBehindInterceptors.has(options);
  // `get` cannot run the route's checks, and a global guard may have admitted the request only for its credentials.
  if (hasGuards || hasOuterSteps || identityIn(request, {}) !== undefined) return noCaller;
  const isGeneric = headerKeyOf(runtime, options)
    .headersOf(request)
    .every(([name]) => genericHeaders.includes(name));
  return {
    isGeneric: () => isGeneric && !runtime.hasSeveralHosts,
    includes: (other: IncomingRequest) => {
      // A global guard that has admitted the caller to its own route may reject it on this one.
      const surveyed = runtime.routes.find((each) => each.options === options && each.controller === controller);
      if (surveyed?.guards?.length !== 0 || identityIn(other, options) !== undefined) return false;
      const found = keyForClient(runtime, route, other, baseOf(key));
      return found.kind === 'key' && found.key === key;
    },
  };
}
