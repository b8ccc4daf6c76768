/** The known problems of an etcd release, as one sentence each. */
export interface ReleaseVerdict {
  /** Set if the release can lose committed writes, and therefore must not store a group's log. */
  readonly refusal?: string;
  /** Set if the release can be used but should be upgraded. */
  readonly advice?: string;
}

/**
 * For each minor version, `safe` is the first patch release that does not lose committed writes, and `sound` is the
 * first one without a known data corruption bug.
 *
 * The numbers come from etcd's changelogs. `safe` has the fixes for "data consistency issue caused by recovery from
 * snapshot" and "revision might be inconsistency … when etcd crashes during processing defragmentation operation".
 * `sound` has the fix for "potential data corruption when applySnapshot and defragment happen concurrently".
 */
const patches: Readonly<Record<string, { readonly safe: number; readonly sound: number }>> = {
  '3.4': { safe: 22, sound: 38 },
  '3.5': { safe: 6, sound: 23 },
  '3.6': { safe: 0, sound: 5 },
};

/** Returns the known problems of an etcd version. A version that is newer than all those in `patches` has none. */
export function classifyRelease(version: string): ReleaseVerdict {
  const match = /^(\d+)\.(\d+)\.(\d+)/.exec(version);
  if (match === null) return {};
  const [major, minor, patch] = match.slice(1).map(Number) as [number, number, number];
  const known = patches[`${major}.${minor}`];
  if (major < 3 || (major === 3 && minor < 4) || (known !== undefined && patch < known.safe))
    return {
      refusal: `version ${version} may lose committed writes: use ${known === undefined ? '3.4.38, 3.5.23, 3.6.5' : `${major}.${minor}.${known.sound}`} or later`,
    };
  if (known !== undefined && patch < known.sound)
    return {
      advice: `version ${version} may damage its data when it is defragmented while it receives a snapshot: upgrade to ${major}.${minor}.${known.sound} or later`,
    };
  return {};
}
