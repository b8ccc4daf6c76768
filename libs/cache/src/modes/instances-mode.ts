import type { CacheMode } from '../serving/cache-mode.js';
import type { OtherInstances } from '../serving/other-instances.js';
import { localMode } from './local-mode.js';

const heldOff = {
  wouldServe: 'pass',
  because: 'Another instance is writing to this key, so every request bypasses the cache for a few milliseconds.',
} as const;

/** Equal instances, each of which may write. `instances/` implements the protocol between them. */
export function instancesMode(instances: OtherInstances): CacheMode {
  const { holdOffs } = instances;
  return {
    ...localMode,
    // Removing an expired hold-off counts as a write to its key, so doing it later would make the load look outdated.
    beforeArrival: () => holdOffs.prune(),
    isHeldOff: (key) => holdOffs.covers(key),
    hasOtherWriters: true,
    mutate: (keys, write) => instances.mutate(keys, write),
    dropped: (key) => instances.dropped(key),
    acknowledged: () => instances.acknowledged(),
    explain(prospect) {
      if (holdOffs.covers(prospect.key)) return { ...prospect, ...heldOff };
      if (prospect.wouldServe !== 'pass') return prospect;
      return { ...prospect, because: `${instances.status().because}, so every request bypasses the cache.` };
    },
  };
}
