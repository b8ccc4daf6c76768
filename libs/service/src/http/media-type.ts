export type BodyKind = 'json' | 'octets';

const jsonType = /^application\/json(?:[ \t]*;[ \t]*charset=(?:utf-8|"utf-8"))?[ \t]*$/i;

/**
 * Classifies a `Content-Type`, and returns `undefined` for an unsupported one. JSON must be exactly `application/json`,
 * optionally with `charset=utf-8`. Suffixes such as `+json` and other parameters are not accepted.
 */
export function bodyKindOf(contentType: string | undefined): BodyKind | undefined {
  if (contentType === 'application/json') return 'json';
  if (contentType === 'application/octet-stream') return 'octets';
  return contentType !== undefined && jsonType.test(contentType) ? 'json' : undefined;
}
