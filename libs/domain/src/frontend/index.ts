export { LookUpOrder, type FoundOrder } from './orders/look-up-order.js';
export type { OrderGroup, OrderReplica } from './orders/order-group.js';
export { readFromLeader } from './orders/read-from-leader.js';
export type { OrderRequest } from '@toystore/contracts';
export { SubmitOrder, type SettledRequest } from './orders/submit-order.js';
