import type { CachedResponse } from '../serving/response/cached-response.js';
import type { CachedOptions } from './cached.decorator.js';

/** These headers describe the content or its delivery, and not the caller. */
const contentHeader =
  /^(content-|access-control-)|cache-control$|^(etag|last-modified|expires|pragma|vary|age|date|location|link|accept-ranges|server-timing|x-response-time|x-total-count)$/;
const credentialHeader = /authorization|token|session|csrf|xsrf|jwt|(^|-)auth(-|$)/;

/**
 * Returns the headers that a load has set and that may belong to its caller, such as a renewed token. For an identified
 * caller, that can be any header but a content header. For an anonymous one, only the name can reveal a credential.
 */
export function callerHeadersIn(
  set: CachedResponse | undefined,
  { storeHeaders }: CachedOptions,
  caller: 'identified' | 'anonymous',
): readonly string[] {
  return [...(set?.headers ?? [])]
    .filter(([name, value]) => value !== undefined && !contentHeader.test(name) && !storeHeaders?.includes(name))
    .map(([name]) => name)
    .filter((name) => caller === 'identified' || credentialHeader.test(name));
}
