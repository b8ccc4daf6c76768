import type { Election, ReplicatedLog } from '@quorumkit/leader';
import type { CatalogClient } from '@toystore/contracts';
import type { LogVersion } from '../upgrade/log-version.js';
import { FieldGate } from './admission/field-gate.js';
import { CatalogReachability } from './batching/catalog-reachability.js';
import { type CatalogCallOptions, catalogCallOptionsDefault } from './batching/catalog-call-options.js';
import type { OrderCommand, OrderCommandResult } from './ledger/order-command.js';
import type { OrderStateMachine } from './ledger/order-state-machine.js';
import { Leadership } from './batching/leadership.js';
import { type AdmissionOptions, admissionOptionsDefault } from './admission/admission-options.js';
import { PlaceOrder } from './admission/place-order.js';
import { FindOrder } from './querying/find-order.js';
import { SettlementWaiters } from './replies/settlement-waiters.js';

export type OrderLog = ReplicatedLog<OrderCommand, OrderCommandResult>;

export interface OrderServicePorts {
  readonly machine: OrderStateMachine;
  readonly log: OrderLog;
  readonly election: Election;
  readonly catalog: CatalogClient;
  readonly logVersion: LogVersion;
  readonly catalogCalls?: CatalogCallOptions;
  readonly admission?: AdmissionOptions;
}

/** The components that place and find orders in one replica. */
export interface OrderReplicaParts {
  /** Must be notified at the start and the end of each term in which the replica is the leader. */
  readonly leadership: Leadership;
  readonly placeOrder: PlaceOrder;
  readonly findOrder: FindOrder;
  readonly waiters: SettlementWaiters;
  readonly reachability: CatalogReachability;
}

/**
 * Creates and connects the components of one replica. The real process, the tests and the simulation all use this
 * function.
 */
export function createOrderService({
  machine,
  log,
  election,
  catalog,
  logVersion,
  catalogCalls = catalogCallOptionsDefault,
  admission = admissionOptionsDefault,
}: OrderServicePorts): OrderReplicaParts {
  const waiters = new SettlementWaiters(machine);
  const reachability = new CatalogReachability();
  const leadership = new Leadership({ machine, log, election, catalog, reachability, options: catalogCalls, waiters });
  const fields = new FieldGate(logVersion, catalog);
  const placeOrder = new PlaceOrder({ machine, leadership, waiters, reachability, fields }, admission);
  const findOrder = new FindOrder(machine, log, leadership);
  return { leadership, placeOrder, findOrder, waiters, reachability };
}
