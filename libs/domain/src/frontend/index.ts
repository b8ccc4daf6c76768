export { failureKindOf, UnsettledAttemptError } from './orders/attempt-failure.js';
export type { OrderGroup } from './orders/order-group.js';
export { SubmitOrder, type SettledRequest } from './orders/submit-order.js';
