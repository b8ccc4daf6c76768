import { Inject, Injectable } from '@nestjs/common';
import { Gauge, type Registry } from 'prom-client';
import { CatalogReachability, OrderStateMachine, SettlementWaiters } from '@toystore/domain/order';
import { METRICS_REGISTRY } from '@toystore/service';

/**
 * The replica's metrics, in addition to those that `LeaderModule` reports for the group. The values are read on each
 * scrape.
 */
@Injectable()
export class OrderMetrics {
  constructor(
    @Inject(METRICS_REGISTRY) registry: Registry,
    { ledger }: OrderStateMachine,
    waiters: SettlementWaiters,
    reachability: CatalogReachability,
  ) {
    const addGauge = (name: string, help: string, read: () => number): void => {
      new Gauge({
        name: `toystore_order_${name}`,
        help,
        registers: [registry],
        collect() {
          this.set(read());
        },
      });
    };
    addGauge('placed_orders', 'Orders in the applied state', () => ledger.orderCount);
    addGauge(
      'open_intents',
      'Orders without an outcome that an earlier release logged before their sale; orders in flight are not counted',
      () => ledger.legacy.openCount,
    );
    addGauge('remembered_keys', 'Idempotency keys of completed orders that are still retained', () => ledger.keyCount);
    addGauge(
      'remembered_key_bytes',
      'Memory used by retained idempotency keys, in bytes; KEY_MEMORY_MB sets the limit',
      () => ledger.keyBytes,
    );
    addGauge('requests_waiting', 'Requests that wait for the outcome of their order', () => waiters.count);
    addGauge('catalog_reachable', '1 unless this leader believes the catalog to be unreachable', () =>
      reachability.isReachable ? 1 : 0,
    );
  }
}
