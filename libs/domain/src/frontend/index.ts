export { failureKindOf, UnsettledAttemptError } from './orders/attempt-failure.js';
export { LookUpOrder, type FoundOrder, type OrderSearch } from './orders/look-up-order.js';
export { notLeaderError, type OrderGroup, type OrderReplica } from './orders/order-group.js';
export { type AttemptVerdict, judgeResponse } from './orders/judge-response.js';
export type { OrderRequest } from '@toystore/contracts';
export { SubmitOrder, type SettledRequest } from './orders/submit-order.js';
