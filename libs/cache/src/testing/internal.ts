// `@quorumkit/cache/internal/testing`: test support for the other projects of this repository. Any release may change it.

export type { HttpCall, HttpCaller, HttpResponse } from '../calls/http-caller.js';
export { PoolCaller } from '../calls/pool-caller.js';
export type { Scheduler } from '../calls/scheduler.js';
export { CoherentKeyvStore } from '../cache-manager/coherent-keyv-store.js';
export { applyLeaseResponse } from '../core/cache-session.js';
export type { InstanceGroup } from '../instances/instance-group.js';
export { arrive } from '../serving/arrival.js';
export { createPublisherInMemory, createSubscriberInMemory, type Endpoint } from './callers-in-memory.js';
export { createInstanceInMemory, type InstanceInMemory } from './instance-in-memory.js';
export { settled } from './manual-scheduler.js';
export { walkLedger } from './ledger-model/walk-ledger.js';
