const slash = 0x2f;

export interface PlainTarget {
  /** The path and the query string of the URL. */
  readonly path: string;
  /** The host, if the request line has an absolute URL. It takes precedence over the `Host` header. */
  readonly host?: string;
}

// Characters that end a host name in a URL, or that separate the joined values of a repeated header.
const invalidHostCharacters = /[\s,/?#@\\"<>]/;

/** Whether a `Host` header could be a single host with an optional port. It may be empty (RFC 9110, section 7.2). */
export function isHost(value: string): boolean {
  return !invalidHostCharacters.test(value);
}

const absoluteForm = /^https?:\/\/([^/?#]+)(.*)$/i;

/**
 * Normalizes a request target to a path without a trailing slash, followed by the unchanged query. A percent-encoded
 * slash is part of a name, and is kept.
 *
 * An absolute target (RFC 9112, section 3.2.2), which a client sends if it treats the store as a proxy, is split into
 * host and path. For any other form the result is `undefined`.
 */
export function plainTarget(target: string): PlainTarget | undefined {
  if (target.charCodeAt(0) === slash) return { path: withoutLastSlash(target) };
  const [, host, rest = ''] = absoluteForm.exec(target) ?? [];
  if (host === undefined || !isHost(host)) return undefined;
  return { path: withoutLastSlash(rest.charCodeAt(0) === slash ? rest : `/${rest}`), host };
}

function withoutLastSlash(path: string): string {
  const query = path.indexOf('?');
  const end = query === -1 ? path.length : query;
  if (end <= 1 || path.charCodeAt(end - 1) !== slash) return path;
  return path.slice(0, end - 1) + path.slice(end);
}
