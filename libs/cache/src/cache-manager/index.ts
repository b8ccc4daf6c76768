export { coherentCacheManagerOptions, createCoherentKeyv } from './cache-manager-options.js';
export { type CoherentKeyvOptions, CoherentKeyvStore } from './coherent-keyv-store.js';
