import { createHash } from 'node:crypto';

/** Names a snapshot part by the hash of its content, so that a name means the same bytes on every replica. */
export function partNameOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex').slice(0, 32);
}

export function isPartName(name: string): boolean {
  return /^[0-9a-f]{32}$/.test(name);
}
