import { createHash } from 'node:crypto';

/** Computes a digest from the result of a run, for a simulation that has no trace. */
export function digestOf(result: unknown): string {
  return createHash('sha256')
    .update(JSON.stringify([result]))
    .digest('hex')
    .slice(0, 8);
}
