import { createHash } from 'node:crypto';

/** For a simulation that keeps no trace: the digest of what a run came to. */
export function digestOf(result: unknown): string {
  return createHash('sha256')
    .update(JSON.stringify([result]))
    .digest('hex')
    .slice(0, 8);
}
