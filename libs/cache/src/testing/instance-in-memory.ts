import type { Scheduler } from '../calls/scheduler.js';
import { CacheInstance } from '../instances/cache-instance.js';
import type { InstanceGroup } from '../instances/instance-group.js';
import { parseInstanceOptions, type InstanceOptions } from '../instances/instance-options.js';
import { instancesMode } from '../modes/instances-mode.js';
import { createRuntime } from '../serving/cache-runtime.js';
import { createStore } from '../serving/cache-store.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { parseCacheOptions } from '../serving/parse-cache-options.js';

export interface InstanceInMemory {
  readonly cache: CoherentCache;
  readonly instance: Pick<CacheInstance, 'handleCall' | 'leaderChanged' | 'leave' | 'stop'>;
}

/**
 * Creates and starts one instance of a multi-instance cache, for simulations. The caller provides the group and the
 * clock.
 */
export function createInstanceInMemory(
  group: InstanceGroup,
  scheduler: Scheduler,
  options: InstanceOptions = {},
): InstanceInMemory {
  const store = createStore(parseCacheOptions({ instances: 'one', metrics: false }), scheduler);
  const instance = new CacheInstance(store, group, parseInstanceOptions(options), scheduler);
  const runtime = createRuntime(store, { mode: instancesMode(instance), instances: instance });
  instance.start();
  return { cache: new CoherentCache(runtime), instance };
}
