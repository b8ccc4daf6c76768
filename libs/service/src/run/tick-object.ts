import { executionAsyncResource } from 'node:async_hooks';

const retained: object[] = [];

/**
 * Keeps `process.nextTick` fast. V8 caches the shape of the object that each call creates, but only weakly. If a full
 * garbage collection runs while no such object exists, as it does when a large application starts, V8 abandons that
 * cache for the life of the process. Each call then takes five times as long, and Node's streams make several calls
 * for every request. Retaining one object prevents this.
 *
 * Call it before the application starts.
 */
export function retainTickObject(): void {
  process.nextTick(() => retained.push(executionAsyncResource()));
}
