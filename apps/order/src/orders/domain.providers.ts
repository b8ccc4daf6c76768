import type { Provider, Type } from '@nestjs/common';
import { type Election, electionToken, replicatedLogToken } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';
import {
  type AdmissionOptions,
  admissionOptionsDefault,
  type CatalogCallOptions,
  catalogCallOptionsDefault,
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
import { type OrderConfig, orderConfig } from '../config/order.config.js';

export interface OrderLimits {
  readonly catalogCalls: CatalogCallOptions;
  readonly admission: AdmissionOptions;
}

export const ORDER_LIMITS = Symbol('ORDER_LIMITS');

const DOMAIN = Symbol('the parts that createOrderService returns');

/** The simulator builds a replica with `createOrderService` too. These providers make each of its parts injectable. */
export const domainProviders: readonly Provider[] = [
  {
    provide: ORDER_LIMITS,
    inject: [orderConfig.KEY],
    useFactory: ({ debitTimeoutMs, keyMemoryMb }: OrderConfig): OrderLimits => ({
      catalogCalls: { ...catalogCallOptionsDefault, timeoutMs: debitTimeoutMs },
      admission: { ...admissionOptionsDefault, keyBytesMax: keyMemoryMb * 1024 * 1024 },
    }),
  },
  {
    provide: DOMAIN,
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
  },
  part('leadership', Leadership),
  part('placeOrder', PlaceOrder),
  part('findOrder', FindOrder),
  part('waiters', SettlementWaiters),
  part('reachability', CatalogReachability),
];

function part<Name extends keyof OrderReplicaParts>(name: Name, type: Type<OrderReplicaParts[Name]>): Provider {
  return { provide: type, inject: [DOMAIN], useFactory: (parts: OrderReplicaParts) => parts[name] };
}
