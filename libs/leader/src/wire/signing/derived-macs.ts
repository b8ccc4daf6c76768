import { createHmac, timingSafeEqual } from 'node:crypto';
import type { CallAuthenticator } from './call-authenticator.js';

/**
 * Returns the MACs of `text`, in hex, under the keys that `auth` derives for one purpose. A caller sends the first, and
 * a receiver accepts any. The list is empty if `auth` derives no key.
 */
export function macsOf(auth: CallAuthenticator | 'none', purpose: string, text: string): readonly string[] {
  if (auth === 'none') return [];
  return [auth.deriveKey?.(purpose), auth.deriveSecondKey?.(purpose)]
    .filter((key) => key !== undefined)
    .map((key) => createHmac('sha256', key).update(text).digest('hex'));
}

/** Compares in constant time. */
export function isOneOf(given: string, accepted: readonly string[]): boolean {
  const bytes = Buffer.from(given);
  return accepted.some((each) => each.length === bytes.length && timingSafeEqual(Buffer.from(each), bytes));
}
