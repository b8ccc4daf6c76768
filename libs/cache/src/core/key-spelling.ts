import { baseOf, type CacheKey } from './cache-key.js';

/** Matches the usual names that are their own target, such as `tux`, `7` and `toy-7`, so that they need no work. */
const plainName = /^(?:[a-z_ -]{0,31}|[1-9]\d*|(?!.*\D0\d)[a-z][a-z\d_ -]{0,30})$/;
const uuid = /\{?([\da-f]{8})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{12})\}?/gi;
/** A line break stays encoded, because it would start a variant. */
const percentEncoded = /(?:%(?!0a)[\da-f]{2})+/gi;
const leadingZeros = /(?<![\d.])0+(?=\d)/g;

/**
 * Returns the form in which invalidations compare a key. Pipes and databases accept several spellings of one ID, so it
 * ignores percent-encoding, the letter case, the Unicode form, the notation of integers and the punctuation of UUIDs in
 * the name. Lookups use the exact key, so two different resources with one target only invalidate each other.
 */
export function targetOf(key: CacheKey): CacheKey {
  const base = baseOf(key);
  const start = base.indexOf('/') + 1;
  const name = base.slice(start);
  if (plainName.test(name)) return key;
  const decoded = name.replace(percentEncoded, decode);
  const folded = decoded === name ? withPlainIds(name.toLowerCase().normalize()) : decoded;
  // One replacement can enable another, and a target must be its own target.
  return folded === name ? key : targetOf(`${base.slice(0, start)}${folded}${key.slice(base.length)}` as CacheKey);
}

/** Returns the target that covers the key with all its variants and spellings. */
export function baseTargetOf(key: CacheKey): CacheKey {
  return targetOf(baseOf(key));
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // These bytes are not UTF-8, so the percent signs are literal.
    return text;
  }
}

function withPlainIds(text: string): string {
  return text
    .replace(uuid, '$1$2$3$4$5')
    .replace(/[^/:]+/g, (part) => (Number.isSafeInteger(Number(part)) ? String(Number(part)) : part))
    .replace(leadingZeros, '');
}
