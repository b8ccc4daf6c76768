import { AsyncResource } from 'node:async_hooks';

import { chooseMode } from '../src/module/choose-mode.js';
import { createRuntime } from '../src/serving/cache-runtime.js';
import { createStore } from '../src/serving/cache-store.js';
import { CoherentCache } from '../src/serving/coherent-cache.service.js';
import { parseCacheOptions } from '../src/serving/parse-cache-options.js';
import { createInstanceInMemory, type InstanceInMemory } from '../src/testing/instance-in-memory.js';
import type { ManualScheduler } from '../src/testing/manual-scheduler.js';

const started: InstanceInMemory[] = [];

export function stopInstances(): void {
  for (const { instance } of started.splice(0)) instance.stop();
}

/** Runs the function in an async context that has not read anything, like a new request. */
const outside = new AsyncResource('request');
export const request = <T>(handle: () => Promise<T>): Promise<T> =>
  outside.runInAsyncScope(() => Promise.resolve().then(handle));

export function inOneProcess(time: ManualScheduler): Record<'reader' | 'writer', CoherentCache> {
  const cacheStore = createStore(parseCacheOptions({ instances: 'one', metrics: false }), time);
  const runtime = createRuntime(cacheStore, chooseMode(cacheStore));
  const cache = new CoherentCache(runtime);
  return { reader: cache, writer: cache };
}

export function acrossTwo(time: ManualScheduler): Record<'reader' | 'writer', CoherentCache> {
  const start = (isSelf: boolean): InstanceInMemory =>
    createInstanceInMemory(
      {
        leader: () => ({ term: 1, isSelf }),
        proveLeadership: async () => 1,
        call: (term, call) => leader.instance.handleCall(term, call),
        hangUp: () => undefined,
      },
      time,
    );
  const leader = start(true);
  const follower = start(false);
  started.push(leader, follower);
  return { reader: follower.cache, writer: leader.cache };
}
