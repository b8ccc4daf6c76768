import type { CacheMode } from '../serving/cache-mode.js';
import type { OtherInstances } from '../serving/other-instances.js';
import { localMode } from './local-mode.js';

/** Equal instances, each of which may write. `instances/` implements the protocol between them. */
export function instancesMode(instances: OtherInstances): CacheMode {
  return {
    ...localMode,
    hasOtherWriters: true,
    mutate: (keys, write) => instances.changes.mutate(keys, write),
    dropped: (key) => instances.changes.dropped(key),
    acknowledged: () => instances.changes.acknowledged(),
    explain(prospect) {
      if (prospect.wouldServe !== 'pass') return prospect;
      return { ...prospect, because: `${instances.status().because}, so every request bypasses the cache.` };
    },
  };
}
