import { createHash } from 'node:crypto';

import { nameOf, variantIn, type CacheKey } from '../../core/cache-key.js';
import type { Entry, EntryScope } from '../../core/cache-state.js';
import { listedKeyOf } from '../../core/stored-key.js';
import { formatVersion, type Version } from '../../core/version.js';
import type { CachedResponse } from './cached-response.js';
import { BufferedStream } from './streamed-body.js';

/** The serialized body and the headers of a cached response. */
export interface Representation {
  /**
   * The JSON of an object body. It is a string and not a Buffer, because Node.js sends headers and a string in one
   * write, but headers and a Buffer in two.
   *
   * It is undefined if the framework might send the body in another form: for strings, numbers, bytes, or a content
   * type that the handler set. It is also undefined if the handler removed or appended to a header. Such responses
   * always go through the framework.
   */
  readonly text: string | undefined;
  readonly contentLength: string;
  /**
   * A strong ETag (RFC 9110 §8.8.3), made of the data's version and a digest of the body and of the request properties
   * that the response varies by. The digest prevents a new release that renders the same data differently from
   * validating an old copy, and one variant of the response from validating another.
   *
   * If the handler set its own ETag, that one is used. Otherwise, it is undefined for a body that cannot be serialized
   * as JSON.
   */
  readonly etag: string | undefined;
  readonly cacheControl: string;
  /** The value of the `Cache-Groups` header (RFC 9875). It is undefined if the entry has no groups or too many. */
  readonly groups: string | undefined;
}

/**
 * What the application can still read or change after the cache has returned a result:
 *
 * - `nothing`: the client receives the entry's bytes, so the cache may send an ETag and a 304.
 * - `bytes`: the serialized body, as in an `onSend` hook. An application that sets its own ETag counts too.
 * - `value`: the result before it is serialized, as in an outer interceptor. The entry's JSON cannot replace it.
 */
export type Exposure = 'nothing' | 'bytes' | 'value';

/** The maximum number of groups in `Cache-Groups`. More would exceed the header limits of common proxies. */
const groupsInHeaderMax = 32;

export const jsonContentType = 'application/json; charset=utf-8';

/** The parts of a `Payload` that its representation is computed from and stored in. */
interface Represented {
  readonly held: unknown;
  readonly response?: CachedResponse | undefined;
  representation?: Representation;
}

/** Returns the serialized body and headers of a cache entry. They are computed on first use and then reused. */
export function representationOf(
  key: CacheKey,
  entry: Entry<Represented> & { readonly kind: 'value' },
): Representation {
  return (entry.value.representation ??= represent(key, entry));
}

function represent(
  key: CacheKey,
  { value: payload, version, scope, groups }: Entry<Represented> & { readonly kind: 'value' },
): Representation {
  const { held, response } = payload;
  const json = isSentAsJson(held) ? jsonOf(held) : undefined;
  const text = response === undefined || isPlain(response) ? json : undefined;
  const ownTag = response?.headers.get('etag');
  const contents = json ?? contentsOf(held);
  return {
    text,
    contentLength: String(Buffer.byteLength(text ?? '')),
    etag: ownTag === undefined ? contents && etagOf(key, version, contents) : String(ownTag),
    cacheControl: cacheControlFor(scope, response?.headers.get('cache-control')?.toString()),
    groups:
      groups.length === 0 || groups.length > groupsInHeaderMax
        ? undefined
        : groups.map((group) => structuredString(nameOf(group))).join(', '),
  };
}

/**
 * Whether the body can still be sent as plain JSON: the handler has not set 204 or a content type, and has not removed
 * or appended to a header.
 */
function isPlain({ status, headers, appended }: CachedResponse): boolean {
  if (appended !== undefined) return false;
  return status !== 204 && !headers.has('content-type') && [...headers.values()].every((value) => value !== undefined);
}

function etagOf(key: CacheKey, version: Version, contents: string | readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  // Remove the host, so that all instances compute the same ETag. Their cache keys may differ, because each instance
  // omits the first host name that it sees from its keys. An ETag is scoped to one URL anyway.
  const variant = variantIn(listedKeyOf(key)).replace(/(^|\n)host=[^\n]*$/, '');
  if (typeof contents === 'string') hash.update(JSON.stringify([variant, contents]));
  else for (const chunk of [JSON.stringify([variant]), ...contents]) hash.update(chunk);
  return `"${formatVersion(version)}-${hash.digest('base64url').slice(0, 12)}"`;
}

/**
 * Returns undefined for a value that cannot be serialized, such as a BigInt or a circular structure. The framework then
 * reports the error, unless an outer interceptor converts the value first.
 */
export function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

function contentsOf(held: unknown): string | readonly (string | Uint8Array)[] | undefined {
  if (held instanceof BufferedStream) return held.contents;
  if (ArrayBuffer.isView(held)) return [new Uint8Array(held.buffer, held.byteOffset, held.byteLength)];
  return typeof held === 'object' && held !== null ? undefined : String(held);
}

/**
 * Returns the `Cache-Control` value to send. The application's value takes precedence, unless it would let shared
 * caches store a private response.
 */
export function cacheControlFor(scope: EntryScope, own: string | undefined): string {
  if (own === undefined || (scope === 'private' && !/private|no-store/i.test(own))) return cacheControlOf(scope);
  return own;
}

/**
 * Returns the default `Cache-Control` value. The server cannot invalidate a browser's cache, so the browser may store
 * the response but must revalidate it before each use.
 */
export function cacheControlOf(scope: EntryScope): string {
  return scope === 'private' ? 'private, no-cache' : 'no-cache';
}

function isSentAsJson(value: unknown): boolean {
  return (
    typeof value === 'object' && value !== null && !ArrayBuffer.isView(value) && !(value instanceof BufferedStream)
  );
}

/**
 * Serializes a structured field string (RFC 9651 §3.3.3). Group names contain only visible ASCII characters and spaces.
 */
function structuredString(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}

/** Also matches a tag without quotes, which some applications send and Express accepts. */
const entityTag = /(?:W\/)?("[\x21\x23-\x7e\x80-\xff]*"|[^\s,]+)/g;

/** RFC 9110 §13.2.1: preconditions are ignored unless the response would be a 2xx. */
export function isConditional(status: number): boolean {
  return status >= 200 && status < 300;
}

/**
 * Evaluates `If-None-Match` (RFC 9110 §13.1.2). It uses weak comparison against each listed tag, and `*` matches any
 * ETag.
 */
export function matchesEtag(ifNoneMatch: string | undefined, etag: string | undefined): boolean {
  if (ifNoneMatch === undefined || etag === undefined) return false;
  if (ifNoneMatch === etag || ifNoneMatch.trim() === '*') return true;
  const own = etag.startsWith('W/') ? etag.slice(2) : etag;
  for (const [, opaque] of ifNoneMatch.matchAll(entityTag)) if (opaque === own) return true;
  return false;
}
