import type { HostedGroup } from '../../nest/hosting/hosted-group.js';
import { problemException } from '../../nest/http/problem-details.js';
import { UnknownJobError } from '../../primitives/errors/leader-errors.js';

/** A group for which a read has returned this instance's local copy, which may be out of date. */
export interface UnconfirmedGroup {
  readonly name: string;
  /** The time since the copy was last known to be up to date, or null if it has not been since the process started. */
  readonly ageMs: number | null;
}

/** Call it before a read. Afterwards, the result returns the groups whose state the read could not confirm. */
export function watchConfirmation(groups: readonly HostedGroup[]): () => readonly UnconfirmedGroup[] {
  const watched = groups.map(({ config, clock, jobs }) => ({ name: config.name, jobs, since: clock.now() }));
  return () =>
    watched.flatMap(({ name, jobs, since }) => {
      const ageMs = jobs.reads.unconfirmedMs(since);
      return ageMs === undefined ? [] : { name, ageMs: ageMs === Infinity ? null : Math.round(ageMs) };
    });
}

/**
 * Reads the rows of a JSON route, and marks each if the read was not confirmed. An empty array cannot carry the mark,
 * and would pass for "no job is failing", so it becomes a 503. So does an unknown job.
 */
export async function markedRows(
  groups: readonly HostedGroup[],
  read: () => Promise<readonly object[]>,
): Promise<readonly object[]> {
  const unconfirmedOf = watchConfirmation(groups);
  const rows = await read().catch((error: unknown) => {
    if (error instanceof UnknownJobError && unconfirmedOf().length > 0) return [];
    throw error;
  });
  const unconfirmedGroups = unconfirmedOf();
  if (unconfirmedGroups.length === 0) return rows;
  if (rows.length > 0) return rows.map((row) => ({ ...row, unconfirmedGroups }));
  const names = unconfirmedGroups.map(({ name }) => name).join(', ');
  const detail = `This instance cannot confirm the state of group ${names}, and its own copy has nothing that matches. Try again later, or on another instance.`;
  throw problemException(503, detail, { unconfirmedGroups });
}
