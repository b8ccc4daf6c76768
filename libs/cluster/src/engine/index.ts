export { storeEngine } from './store-engine.js';
export type { LogServer } from './store-engine.js';
