import type { Provider, Type } from '@nestjs/common';
import { type Election, electionToken, replicatedLogToken } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';
import {
  CatalogReachability,
  createOrderService,
  FindOrder,
  Leadership,
  type OrderLog,
  type OrderReplicaParts,
  OrderStateMachine,
  PlaceOrder,
  SettlementWaiters,
} from '@toystore/domain/order';
import { LogVersion } from '@toystore/domain/upgrade';
import { ORDER_LIMITS, type OrderLimits } from '../config/order-limits.js';

const REPLICA_PARTS = Symbol('REPLICA_PARTS');

/** Creates all parts together, as one `OrderReplicaParts` object. */
const allPartsProvider: Provider = {
  provide: REPLICA_PARTS,
  inject: [
    OrderStateMachine,
    replicatedLogToken('orders'),
    electionToken('orders'),
    LogVersion,
    CatalogClient,
    ORDER_LIMITS,
  ],
  useFactory: (
    machine: OrderStateMachine,
    log: OrderLog,
    election: Election,
    logVersion: LogVersion,
    catalog: CatalogClient,
    limits: OrderLimits,
  ): OrderReplicaParts => createOrderService({ machine, log, election, logVersion, catalog, ...limits }),
};

/**
 * Makes the classes that place and find orders injectable. `createOrderService` constructs them instead of Nest,
 * because the simulation runs without Nest and must test the same wiring as production.
 *
 * To add a part, construct it in `createOrderService`, add it to `OrderReplicaParts`, and list it here.
 */
export const replicaPartsProviders: readonly Provider[] = [
  allPartsProvider,
  providePart(Leadership, 'leadership'),
  providePart(PlaceOrder, 'placeOrder'),
  providePart(FindOrder, 'findOrder'),
  providePart(SettlementWaiters, 'waiters'),
  providePart(CatalogReachability, 'reachability'),
];

/** Provides the property `name` of the `OrderReplicaParts`, with its class as the injection token. */
function providePart<Name extends keyof OrderReplicaParts>(token: Type<OrderReplicaParts[Name]>, name: Name): Provider {
  return { provide: token, inject: [REPLICA_PARTS], useFactory: (parts: OrderReplicaParts) => parts[name] };
}
