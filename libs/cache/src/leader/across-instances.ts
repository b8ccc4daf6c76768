import { parseInstanceOptions, type InstanceOptions } from '../instances/instance-options.js';
import type { AcrossInstances } from '../serving/other-instances.js';
import { GroupMember } from './group-member.js';

/**
 * For the option `instances` of `CoherentCacheModule`, in an application that has a `LeaderModule`.
 *
 * Promise: once `mutate` has resolved on any instance, no request that arrives at any instance is answered from before it.
 * Not promised: anything about writes that go past the cache. A change needs a leader; a read does not.
 * @throws CacheOptionsError
 */
export function acrossInstances(options: InstanceOptions = {}): AcrossInstances {
  const config = parseInstanceOptions(options);
  return { join: (runtime, application) => new GroupMember(runtime, application, config, options.group) };
}
