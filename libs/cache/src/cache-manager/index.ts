export { coherentCacheManagerOptions, createCoherentKeyv } from './cache-manager-options.js';
export type { CoherentKeyvOptions } from './coherent-keyv-store.js';
