export { engineOfMember } from './existing-store.js';
export { storeEngine } from './store-engine.js';
export type { LogServer } from './store-engine.js';
