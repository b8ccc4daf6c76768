export const emptySoldDigest = '0000000000000000';

/** A sale as the catalog records it, or the corresponding placed order in the order log. */
export interface Sale {
  /** The sale's id in the digest: the result of `digestIdOfSale`, or the log index of an intent of release 0.1.0. */
  intent: number;
  name: string;
  quantity: number;
}

/**
 * @internal Returns the id under which a numbered sale enters the digest. It is negative, because the positive ids
 * belong to the intents that release 0.1.0 logged. Stored digests contain these ids, so they must not change.
 */
export function digestIdOfSale(number: number): number {
  return -number;
}

/**
 * Adds a sale to a digest of sales, and returns the new digest (64 bits as 16 hexadecimal digits).
 *
 * The digest is the sum of the sales' hashes modulo 2^64, so it does not depend on their order. The catalog and the
 * order log therefore have the same digest when they contain the same sales. The hash is not cryptographic: it detects
 * mistakes, but not forgery.
 */
export function addToSoldDigest(digest: string, sale: Sale): string {
  const text = `${sale.intent}|${sale.name}|${sale.quantity}`;
  const low = laneOf(text, 0x9e3779b9, 0x85ebca6b);
  const high = laneOf(text, 0x243f6a88, 0xc2b2ae35);
  const sumLow = parseInt(digest.slice(8), 16) + low;
  const sumHigh = parseInt(digest.slice(0, 8), 16) + high + (sumLow > 0xffffffff ? 1 : 0);
  return hex32(sumHigh) + hex32(sumLow);
}

function hex32(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0');
}

// Computes one 32-bit half of a sale's hash. It multiplies and rotates over the UTF-16 code units, then applies
// MurmurHash3's finalizer so that consecutive ids get unrelated hashes.
function laneOf(text: string, seed: number, multiplier: number): number {
  let hash = seed ^ text.length;
  for (let offset = 0; offset < text.length; offset += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(offset), multiplier);
    hash = (hash << 13) | (hash >>> 19);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
