import { createHash } from 'node:crypto';
import type { Version } from '@quorumkit/cache';

/**
 * Returns the strong ETag (RFC 9110 §8.8.3) of a response that is derived from the catalog's state. It consists of
 * the state's version and a digest of the contents. The digest ensures that a release that formats the same state
 * differently does not respond with 304 to an old ETag.
 */
export function entityTag(version: Version, contents: string | Buffer): string {
  const digest = createHash('sha256').update(contents).digest('base64url').slice(0, 12);
  return `"${version.epoch}.${version.sequence}-${digest}"`;
}
