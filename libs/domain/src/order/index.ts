export { CatalogReachability } from './batching/catalog-reachability.js';
export { type CatalogCallOptions, catalogCallOptionsDefault } from './batching/catalog-call-options.js';
export { LeaderTerm } from './batching/leader-term.js';
export { settleIntents } from './batching/settle-intents.js';
export { fingerprintOf } from './ledger/hashed-facts.js';
export type { OrderCommand, OrderCommandResult, RecordedSale, Settlement } from './ledger/order-command.js';
export { OrderLedger } from './ledger/order-ledger.js';
export { OrderStateMachine } from './ledger/order-state-machine.js';
export type { PlacedOrder } from './ledger/placed-orders.js';
export { Leadership } from './batching/leadership.js';
export { createOrderService, type OrderReplicaParts, type OrderServicePorts, type OrderLog } from './order-service.js';
export type {
  /** @deprecated Use `OrderReplicaParts`. */
  OrderReplicaParts as OrderService,
} from './order-service.js';
export { type AdmissionOptions, admissionOptionsDefault } from './admission/admission-options.js';
export { type OrderWithDeadline, PlaceOrder } from './admission/place-order.js';
export { FindOrder } from './querying/find-order.js';
export { SettlementWaiters } from './replies/settlement-waiters.js';
