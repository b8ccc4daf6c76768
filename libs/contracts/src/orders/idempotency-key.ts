declare const idempotencyKey: unique symbol;

/** The key with which a client identifies one order, spelled as in its header. Every retry uses the same key. */
export type IdempotencyKey = string & { readonly [idempotencyKey]: true };

const bareKey = /^[\x21-\x7e]{1,255}$/;
/** A non-empty String of RFC 9651 (section 3.3.3): printable ASCII in double quotes, with the escapes `\"` and `\\`. */
const quotedKey = /^"((?:[\x20\x21\x23-\x5b\x5d-\x7e]|\\["\\]){1,255})"$/;

/**
 * Matches what a client sends when its key variable is empty, quoted or not. All such clients would share one order.
 */
const emptyKey = /^[\s"'\\]*$/;

/**
 * Validates an `Idempotency-Key` header. Returns the key as it was spelled, or `undefined` if it is invalid.
 *
 * A key is either a structured string of 1–255 characters such as `"my key"`, as the IETF draft specifies, or 1–255
 * unquoted visible ASCII characters. A key that consists only of white space, quotes and backslashes is invalid. A
 * header that was sent twice arrives joined with `, `, and is rejected because of the space.
 *
 * `"k"` and `k` are the same key. `otherSpellingOf` converts between the two spellings.
 */
export function parseIdempotencyKey(raw: unknown): IdempotencyKey | undefined {
  if (typeof raw !== 'string' || emptyKey.test(raw)) return undefined;
  return bareKey.test(raw) || quotedKey.test(raw) ? (raw as IdempotencyKey) : undefined;
}

/** The rule of `parseIdempotencyKey` as a schema for the API docs. Its patterns use only portable syntax. */
export const idempotencyKeySchema = {
  type: 'string',
  pattern: `(?:${bareKey.source})|(?:${quotedKey.source})`,
  not: { pattern: emptyKey.source },
} as const;

/** Returns an error message that explains why `parseIdempotencyKey` rejected a key, and how to fix it. */
export function describeKeyProblem(raw: unknown): string {
  return typeof raw === 'string' && emptyKey.test(raw)
    ? 'The Idempotency-Key is empty, so all clients that send it would share one order. Use a unique key for each order, such as a UUID.'
    : 'An Idempotency-Key must be sent once, as "1–255 printable ASCII characters in quotes", or without quotes and spaces.';
}

/**
 * Returns the other spelling of the same key: `"k"` for `k`, and `k` for `"k"`. Returns `undefined` for a key that can
 * only be written in quotes.
 */
export function otherSpellingOf(key: string): string | undefined {
  const content = contentOf(key);
  if (content === undefined) return `"${key.replace(/["\\]/g, '\\$&')}"`;
  return bareKey.test(content) && contentOf(content) === undefined ? content : undefined;
}

function contentOf(key: string): string | undefined {
  return quotedKey.exec(key)?.[1]?.replace(/\\(["\\])/g, '$1');
}
