import type { Version } from '../core/version.js';

const spelling = /^\s*"?(\d{1,15})[;.](\d{1,15})"?\s*$/;

/**
 * The version that a malformed `Min-Version` header is treated as. No entry is this new, so the request is served by a
 * load and never receives older data than the client has seen.
 */
const beyondAnyVersion: Version = Object.freeze({ epoch: Number.MAX_SAFE_INTEGER, sequence: Number.MAX_SAFE_INTEGER });

/**
 * Parses the header in which a client sends the version of an acknowledged write. Its format is `<epoch>;<sequence>`,
 * as written by `formatMinimumVersion`.
 */
export function parseMinimumVersion(field: string | readonly string[] | undefined): Version | undefined {
  if (field === undefined) return undefined;
  const match = typeof field === 'string' ? spelling.exec(field) : null;
  return match === null ? beyondAnyVersion : { epoch: Number(match[1]), sequence: Number(match[2]) };
}

/**
 * Formats a version as a token for read-your-writes consistency. Include the token in the response to a write. A client
 * that sends it back in the `Min-Version` header of a later read receives data of at least that version.
 *
 * This also holds with `mode: 'background'`. If the cached entry or the load in flight is older, the subscriber loads
 * the value again. A malformed header counts as newer than every version, and costs one load.
 *
 * @example
 * ```ts
 * formatMinimumVersion({ epoch: 3, sequence: 41 }); // '3;41'
 * ```
 */
export function formatMinimumVersion(version: Version): string {
  return `${version.epoch};${version.sequence}`;
}
