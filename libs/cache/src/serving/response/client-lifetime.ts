/** The routes, by their `@Cached` options, that have sent a response which clients may reuse for some time. */
const routesWithLifetime = new WeakSet<object>();

const maxAge = /max-?age/i;

/**
 * Inspects the final headers of a response that loaded an entry. This finds a lifetime that an outer interceptor or a
 * hook sets after the cache has responded, and one in a header such as `CDN-Cache-Control` or `Surrogate-Control`.
 */
export function learnLifetime(route: object, headers: Readonly<Record<string, unknown>>): void {
  for (const name in headers)
    if (name === 'expires' || (name.endsWith('-control') && maxAge.test(String(headers[name]))))
      routesWithLifetime.add(route);
}

/**
 * Whether the application lets clients reuse the response for some time. The cache then adds no `Age`, because clients
 * subtract it from that time (RFC 9111 §4.2), although an entry that no write has invalidated is still current.
 */
export function hasLifetime(route: object, cacheControl: string): boolean {
  return (cacheControl !== 'no-cache' && maxAge.test(cacheControl)) || routesWithLifetime.has(route);
}
