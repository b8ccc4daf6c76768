import type { Schedule } from '../harness/interleaved-rounds.js';
import type { Measurement } from '../harness/measurement.js';
import { withStore } from '../store/bench-store.js';
import { floorService } from './floor/floor-service.js';
import { measureOrderSeries, orderConditions } from './order-rounds.js';
import { bareRoute, type OrderService, plainService, storeService } from './order-services.js';
import { ordersReport } from './orders-report.js';

/** Measures the throughput, latency and CPU time of orders, for the store and its baselines under the same load. */
export async function benchOrders(options: Partial<Schedule> = {}): Promise<readonly Measurement[]> {
  const schedule: Schedule = { rounds: 5, seconds: 2, warmUpSeconds: 20, ...options };
  const baselines: OrderService[] = [];
  try {
    for (const start of [plainService, floorService, bareRoute]) {
      const service = await start();
      if (service !== undefined) baselines.push(service);
    }
    const series = await withStore(async (store) =>
      measureOrderSeries([await storeService(store), ...baselines], schedule),
    );
    return ordersReport(series, orderConditions(schedule));
  } finally {
    await Promise.all(baselines.map((service) => service.stop()));
  }
}
