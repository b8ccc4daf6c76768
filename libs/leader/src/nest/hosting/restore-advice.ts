import type { GroupConfig } from '../../group/options/parse-group-options.js';
import { StorageDamagedError } from '../../log-store/errors.js';

/**
 * Adds advice to restore a backup if the error reports damage to the only copy of a group's data. Returns other errors
 * unchanged.
 */
export function withRestoreAdvice(error: unknown, { members, isJoining }: GroupConfig): unknown {
  const isOnlyCopy = members.length === 1 && !isJoining;
  if (!(error instanceof StorageDamagedError) || !isOnlyCopy) return error;
  return error.withAdvice(
    'This group has no other member, so there is no other copy of the data: keep the folder, and restore the whole application from a backup, because an old copy of this folder alone may contradict its other data. In a group of three, the member would have fetched the data again.',
  );
}
