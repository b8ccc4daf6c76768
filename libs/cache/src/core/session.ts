/**
 * One subscription of a cache to the service that owns the data. It is written as `<instance>.<ordinal>`.
 *
 * The instance is a random ID of the process, and the ordinal increases by one each time that process subscribes. A
 * cache is emptied before it subscribes again, so the owner knows that only the highest ordinal of an instance can
 * still be serving.
 */
export interface Session {
  /** The random ID of the subscriber's process, as 32 lower-case hexadecimal digits. */
  readonly instance: string;
  /** Counts how often this process has subscribed to the data owner's invalidations, starting at 1. */
  readonly ordinal: number;
}

export const sessionPattern = /^([0-9a-f]{32})\.([1-9][0-9]{0,14})$/;

export function formatSession(session: Session): string {
  return `${session.instance}.${session.ordinal}`;
}

export function parseSession(text: unknown): Session | undefined {
  const match = typeof text === 'string' ? sessionPattern.exec(text) : null;
  return match === null ? undefined : { instance: match[1] as string, ordinal: Number(match[2]) };
}

/** Whether `later` is a newer subscription of the same process, which proves that `earlier` serves nothing. */
export function supersedes(later: Session, earlier: Session): boolean {
  return later.instance === earlier.instance && later.ordinal > earlier.ordinal;
}
