import { quantile } from '../harness/figures.js';
import { interleavedRounds, type Schedule, warmUpInTurns } from '../harness/interleaved-rounds.js';
import { lightOrderLoad } from '../store/light-order-load.js';
import type { OrderService } from './order-services.js';

export interface OrderRound {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** CPU time per order in µs, by process role. Processes that share a role are added up. */
  readonly cpuMicros: Readonly<Record<string, number>>;
  /** CPU time per order of the load generator, in µs. */
  readonly loadCpuMicros: number;
}

export interface OrderSeries {
  readonly service: string;
  readonly connections: number;
  readonly rounds: readonly OrderRound[];
}

const connectionCounts = [1, 16, 64];
const warmUpConnections = 64;
/** Unmeasured load before each round: the CPU caches went cold while the other services had their turn. */
const leadInSeconds = 0.5;

/** Warms up all services equally, then measures them in interleaved rounds at 1, 16 and 64 connections. */
export async function measureOrderSeries(
  services: readonly OrderService[],
  { rounds, seconds, warmUpSeconds }: Schedule,
): Promise<readonly OrderSeries[]> {
  await warmUpInTurns(services, warmUpSeconds, ({ url }, seconds) =>
    lightOrderLoad({ url, connections: warmUpConnections, seconds }),
  );
  // Each round measures every connection count, so that the samples of each count are spread over the whole run.
  const turns = connectionCounts.flatMap((connections) => services.map((service) => ({ service, connections })));
  const results = await interleavedRounds(turns, rounds, ({ service, connections }) =>
    measureRound(service, { connections, seconds }),
  );
  return turns.map(({ service, connections }, offset) => ({
    service: service.name,
    connections,
    rounds: results[offset] ?? [],
  }));
}

/** Describes the method of {@link measureOrderSeries} for a report. */
export function orderConditions({ rounds, seconds, warmUpSeconds }: Schedule): string {
  return (
    `${rounds} interleaved rounds of ${seconds} s in alternating order, each after ${leadInSeconds} s of the same load; ` +
    `${warmUpSeconds} s of warm-up per service at ${warmUpConnections} connections; the load generator shares the cores`
  );
}

async function measureRound(
  service: OrderService,
  { connections, seconds }: { readonly connections: number; readonly seconds: number },
): Promise<OrderRound> {
  await lightOrderLoad({ url: service.url, connections, seconds: leadInSeconds });
  const before = service.cpuMicros();
  const loadBefore = process.cpuUsage();
  const latencies = await lightOrderLoad({ url: service.url, connections, seconds });
  const { user, system } = process.cpuUsage(loadBefore);
  const after = service.cpuMicros();
  if (latencies.length === 0) throw new Error(`No order was placed within ${seconds} s by ${service.name}.`);

  const roles = await service.roles?.();
  const cpuMicros: Record<string, number> = {};
  for (const [name, micros] of Object.entries(after)) {
    const role = roles?.[name] ?? name;
    cpuMicros[role] = (cpuMicros[role] ?? 0) + (micros - (before[name] ?? 0)) / latencies.length;
  }
  return {
    perSecond: latencies.length / seconds,
    p50Ms: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
    cpuMicros,
    loadCpuMicros: (user + system) / latencies.length,
  };
}
