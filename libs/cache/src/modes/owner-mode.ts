import type { ServiceAddress } from '../calls/moving-caller.js';
import type { CacheKey } from '../core/cache-key.js';
import { listedKeyOf } from '../core/stored-key.js';
import { type Version, isVersionPart } from '../core/version.js';
import { ForeignDataError, UnversionedValueError } from '../serving/cache-errors.js';
import type { CacheMode } from '../serving/cache-mode.js';
import type { Loaded } from '../serving/loaded.js';
import { localMode } from './local-mode.js';

/** Another service owns and versions the data. Its DELETEs arrive in `invalidation/`, and `lease/` renews its lease. */
export function ownerMode(origin: () => ServiceAddress): CacheMode {
  return {
    ...localMode,
    versionOf,
    comparable: (version) => version,
    hasOtherWriters: true,
    repeatsInvalidations: false,
    assertWritable() {
      throw new ForeignDataError(origin().receiver);
    },
  };
}

function versionOf(key: CacheKey, loaded: Loaded<unknown>): Version {
  const { epoch, sequence } = Object(loaded) as Partial<Version>;
  if (isVersionPart(epoch) && isVersionPart(sequence)) return { epoch, sequence };
  throw new UnversionedValueError(listedKeyOf(key));
}
