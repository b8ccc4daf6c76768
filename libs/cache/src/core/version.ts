/**
 * A position in the write history of the service that owns the data. Both parts are non-negative safe integers.
 * Versions are ordered by `epoch` first, and then by `sequence`.
 *
 * A value's version describes the owner **at the moment when the value was read**. It is not the value's own revision.
 * Every value that is read after write number `s` has a sequence of at least `s`, which lets the cache apply one
 * minimum version to many keys.
 */
export interface Version {
  /** Increases each time the service that owns the data starts. */
  readonly epoch: number;
  /** The number of writes that the service that owns the data has applied. */
  readonly sequence: number;
}

/** A version that is older than every version issued by the service that owns the data. */
export const beforeAnyVersion: Version = Object.freeze({ epoch: 0, sequence: 0 });

/** Negative when `a` is older than `b`, 0 when they are equal, positive when it is newer. */
export function compareVersions(a: Version, b: Version): number {
  return a.epoch === b.epoch ? a.sequence - b.sequence : a.epoch - b.epoch;
}

/** Whether a value of `version` is new enough for a client that has seen the version `minimum`, if any. */
export function meetsMinimum(version: Version, minimum: Version | undefined): boolean {
  return minimum === undefined || compareVersions(version, minimum) >= 0;
}

export function newerOf(a: Version, b: Version): Version {
  return compareVersions(a, b) >= 0 ? a : b;
}

export function isVersionPart(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

/** Formats a version as `epoch.sequence`, such as `3.41`, for logs, ETags and headers. */
export function formatVersion(version: Version): string {
  return `${version.epoch}.${version.sequence}`;
}
