import type { CacheMode } from '../serving/cache-mode.js';
import { ownVersion } from './own-data.js';

/** A single process that makes every write itself. Each other mode is defined by how it differs from this one. */
export const localMode: CacheMode = {
  learnsOfWritesLate: false,
  read: (request, reader) => reader.respond(request),
  needsConfirmation: () => false,
  isPaused: () => false,
  checkHit: () => undefined,
  hit: () => undefined,

  isInWrite: () => false,
  mayJoinLoads: () => true,
  isExemptFromLimit: () => false,
  track: () => undefined,
  versionOf: () => ownVersion,
  comparable: () => undefined,

  hasOtherWriters: false,
  repeatsInvalidations: true,
  assertWritable: () => undefined,
  async mutate(_keys, write, invalidateHere) {
    try {
      return await write();
    } finally {
      invalidateHere();
    }
  },
  dropped: () => undefined,
  acknowledged: () => undefined,

  explain: (prospect) => prospect,
};
