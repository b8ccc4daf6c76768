import type { Provider } from '@nestjs/common';
import {
  type AdmissionOptions,
  admissionOptionsDefault,
  type CatalogCallOptions,
  catalogCallOptionsDefault,
} from '@toystore/domain/order';
import { type OrderConfig, orderConfig } from './order.config.js';

/** The timeouts of calls to the catalog, and the limits above which new orders are rejected. */
export interface OrderLimits {
  readonly catalogCalls: CatalogCallOptions;
  readonly admission: AdmissionOptions;
}

/** Injection token of the `OrderLimits`. Tests override it to change the limits that have no setting. */
export const ORDER_LIMITS = Symbol('ORDER_LIMITS');

export const orderLimitsProvider: Provider = {
  provide: ORDER_LIMITS,
  inject: [orderConfig.KEY],
  useFactory: ({ debitTimeoutMs, keyMemoryMb }: OrderConfig): OrderLimits => ({
    catalogCalls: { ...catalogCallOptionsDefault, timeoutMs: debitTimeoutMs },
    admission: { ...admissionOptionsDefault, keyBytesMax: keyMemoryMb * 1024 * 1024 },
  }),
};
