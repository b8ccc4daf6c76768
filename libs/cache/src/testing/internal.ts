// `@quorumkit/cache/internal/testing`: test support for the other projects of this repository. Any release may change it.

export type { HttpCall, HttpCaller, HttpResponse } from '../calls/http-caller.js';
export { PoolCaller } from '../calls/pool-caller.js';
export type { Scheduler } from '../calls/scheduler.js';
export type { InstanceGroup, PeerConnection } from '../instances/instance-group.js';
export { createPublisherInMemory, createSubscriberInMemory, type Endpoint } from './callers-in-memory.js';
export { createInstanceInMemory, type InstanceInMemory } from './instance-in-memory.js';
export { settled } from './manual-scheduler.js';
export { type Mutant, type PlantedBug, theAlgorithm } from './simulation/mutants.js';
export { simulate } from './simulation/sim-world.js';
