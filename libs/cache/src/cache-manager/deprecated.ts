// Unsupported names that an earlier release exported from `@quorumkit/cache/cache-manager`. They must keep working.

export {
  /** @deprecated Use `createCoherentKeyv`. */
  CoherentKeyvStore,
} from './coherent-keyv-store.js';
