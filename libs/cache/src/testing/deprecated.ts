// Deprecated exports of `@quorumkit/cache/testing`. They must keep working, because a published release exported them.

export type {
  /** @deprecated Use `HttpResponse`. */
  HttpResponse as HttpAnswer,
} from '../calls/http-caller.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  PoolCaller,
  /** @deprecated Internal, and not part of the supported API. */
  type PoolCallerOptions,
} from '../calls/pool-caller.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  InstanceGroup,
  /** @deprecated Internal, and not part of the supported API. */
  PeerConnection,
} from '../instances/instance-group.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  createPublisherInMemory,
  /** @deprecated Internal, and not part of the supported API. */
  createSubscriberInMemory,
  /** @deprecated Internal, and not part of the supported API. */
  type Endpoint,
  /** @deprecated Internal, and not part of the supported API. */
  type Endpoint as CallDesk,
} from './callers-in-memory.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  createInstanceInMemory,
  /** @deprecated Internal, and not part of the supported API. */
  type InstanceInMemory,
} from './instance-in-memory.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  settled,
} from './manual-scheduler.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  testMutant as hunt,
  /** @deprecated Internal, and not part of the supported API. */
  testAllMutants as huntAll,
  /** @deprecated Internal, and not part of the supported API. */
  testRedundantRule as huntRedundant,
  /** @deprecated Internal, and not part of the supported API. */
  mutantTable,
  /** @deprecated Internal, and not part of the supported API. */
  type MutantResult as MutantFate,
  /** @deprecated Internal, and not part of the supported API. */
  type RedundancyResult as RedundancyFate,
} from './simulation/mutant-table.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  releasedMutants as mutants,
  /** @deprecated Internal, and not part of the supported API. */
  theAlgorithm,
  /** @deprecated Internal, and not part of the supported API. */
  type Mutant,
} from './simulation/mutants.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  simulate,
  /** @deprecated Internal, and not part of the supported API. */
  type SimulationReport,
} from './simulation/sim-world.js';
