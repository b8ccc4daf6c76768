export { CatalogReachability } from './batching/catalog-reachability.js';
export { type CatalogCallOptions, catalogCallOptionsDefault } from './batching/catalog-call-options.js';
export { LeaderTerm } from './batching/leader-term.js';
export { settleIntents } from './batching/settle-intents.js';
export { fingerprintOf } from './ledger/hashed-facts.js';
export type { RetryBounds } from './batching/retry-delay.js';
export { LedgerInvariantError } from './ledger/invariant.js';
export type { OpenIntent } from './ledger/open-intents.js';
export type {
  DebitOutcome,
  IntentCommand,
  IntentOutcome,
  OrderCommand,
  OrderEntry,
  OrderCommandResult,
  OutcomesCommand,
  RecordedSale,
  RejectionReason,
  SalesCommand,
  Settlement,
} from './ledger/order-command.js';
export { type Applied, type KeyLookup, OrderLedger, type SettledIntent } from './ledger/order-ledger.js';
export { type LedgerChange, OrderStateMachine } from './ledger/order-state-machine.js';
export type { PlacedOrder } from './ledger/placed-orders.js';
export { Leadership } from './batching/leadership.js';
export { createOrderService, type OrderService, type OrderServicePorts, type OrderLog } from './order-service.js';
export { type AdmissionOptions, admissionOptionsDefault } from './admission/admission-options.js';
export { type OrderWish, PlaceOrder } from './admission/place-order.js';
export { FindOrder, type OrderRun } from './querying/find-order.js';
export { SettlementWaiters, type SettlementWait } from './replies/settlement-waiters.js';
