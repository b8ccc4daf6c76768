import { hasPostgres, startPostgresPair, toys } from '@toystore/harness';
import type { LocalStore } from '@toystore/lab';
import { cpuMicrosOf, cpuMicrosOfFamily } from '../harness/cpu-time.js';
import { postmasterOf } from '../harness/postmaster.js';
import { startBenchServer } from '../harness/server-process.js';
import { pidOf } from '../store/bench-store.js';
import { orderServiceNames } from './order-service-names.js';

/** A service that implements the store's `POST /orders`. */
export interface OrderService {
  readonly name: string;
  readonly url: string;
  /** Returns the CPU time that each of the service's processes has used so far, in µs. */
  cpuMicros(): Readonly<Record<string, number>>;
  /** Maps process names to their current roles, such as leader, for the processes whose role can change. */
  roles?(): Promise<Readonly<Record<string, string>>>;
  stop(): Promise<void>;
}

/** @param store a running store, which the caller must stop */
export async function storeService(store: LocalStore): Promise<OrderService> {
  const names = ['frontend', 'order-1', 'order-2', 'order-3', 'catalog'];
  const pids = await Promise.all(names.map((name) => pidOf(store, name)));
  return {
    name: orderServiceNames.store,
    url: store.url,
    cpuMicros: () => Object.fromEntries(names.map((name, offset) => [name, cpuMicrosOf(pids[offset] as number)])),
    async roles() {
      const { leader } = await store.status();
      const replicas = names.filter((name) => name.startsWith('order-'));
      return Object.fromEntries(replicas.map((name) => [name, name === leader ? 'leader' : 'followers']));
    },
    stop: () => Promise.resolve(),
  };
}

/** A route that responds immediately, which measures the cost of one HTTP round trip on this machine. */
export async function bareRoute(): Promise<OrderService> {
  const { url, pid, stop } = await startBenchServer('orders/bare-fastify.js', {});
  return { name: orderServiceNames.bareRoute, url, cpuMicros: () => ({ route: cpuMicrosOf(pid) }), stop };
}

/** Starts an order service on PostgreSQL with a synchronous standby. Resolves to undefined without PostgreSQL. */
export async function plainService(): Promise<OrderService | undefined> {
  if (!hasPostgres) return undefined;
  const { primary, standby } = await startPostgresPair();
  const dispose = async (): Promise<void> => void (await Promise.all([primary.dispose(), standby.dispose()]));
  try {
    const env = { DATABASE_URL: primary.url, TOYS: toys.join() };
    const service = await startBenchServer('orders/plain-order-service.js', env);
    const servers = [primary, standby].map(postmasterOf);
    return {
      name: orderServiceNames.plain,
      url: service.url,
      cpuMicros: () => ({
        service: cpuMicrosOf(service.pid),
        primary: cpuMicrosOfFamily(servers[0] as number),
        standby: cpuMicrosOfFamily(servers[1] as number),
      }),
      async stop() {
        await service.stop();
        await dispose();
      },
    };
  } catch (error) {
    await dispose();
    throw error;
  }
}
