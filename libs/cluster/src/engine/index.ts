export { ordersInCopy } from '../lost-files/orders-in-copy.js';
export { engineOfMember } from './existing-store.js';
export { acceptsLoss } from './postgres-url.js';
export { storeEngine } from './store-engine.js';
export type { LogServer } from './store-engine.js';
