import { withStore } from './bench-store.js';
import { median, quantile, round } from './figures.js';
import { lightOrderLoad } from './light-order-load.js';
import { MachineSpeed, quickest, type Timed, whileIdle } from './machine-speed.js';
import type { Measurement } from './measurement.js';
import { bareRoute, type OrderService, plainService, plainServiceName, storeService } from './order-services.js';

interface Round extends Timed {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** By process, the load's own last; µs an order. */
  readonly micros: Readonly<Record<string, number>>;
}

/** At the beginning of each round, not counted. */
const leadInSeconds = 1;
/** A machine that others keep busy is not waited for longer than this. */
const patienceMinutes = 12;

/** What the store is to take, by connections; the plain service = 1. */
const sharesAimedAt: Readonly<Record<number, number>> = { 1: 0.6, 16: 1.4, 64: 2.5 };

interface Contestant {
  readonly service: OrderService;
  /** Those that count, by the number of connections. */
  readonly rounds: ReadonlyMap<number, readonly Round[]>;
}

/**
 * Orders a second end to end, and where the CPU time of one goes. In turns with two others under the same load: a plain
 * service that changes stock, order and key in one PostgreSQL transaction with a synchronous standby, and a bare Fastify
 * route that answers at once, the price of a single exchange on this machine.
 */
export async function benchOrders({
  connections = [1, 16, 64],
  rounds = 5,
  seconds = 2,
  warmUpSeconds = 20,
} = {}): Promise<readonly Measurement[]> {
  const others = (await Promise.all([plainService(), bareRoute()])).filter((service) => service !== undefined);
  const machine = new MachineSpeed();
  try {
    return await withStore(async (store) => {
      const services = [await storeService(store), ...others];
      for (const service of services) await measure(service, machine, { count: 64, seconds: warmUpSeconds });
      const series = connections.flatMap((count) =>
        services.map((service): Series => ({ service, count, rounds: [] })),
      );
      await measureInTurns(series, machine, { rounds, seconds });
      for (const each of series) each.rounds = quickest(each.rounds, rounds);
      const leastSpeed = Math.min(...series.flatMap((each) => each.rounds.map(({ speed }) => speed)));
      const conditions = `medians of the ${rounds} rounds of ${seconds} s in which the machine itself was quickest: it did at least ${round(leastSpeed)} million steps a second of a fixed computation before and after each, and ${round(machine.best)} in the best tenth of all samples; in turns, after ${leadInSeconds} s of the same load, all after ${warmUpSeconds} s of warm-up, one kept-alive connection a shopper, the load on the same cores`;
      const contestants = services.map((service) => ({
        service,
        rounds: new Map(series.filter((each) => each.service === service).map((each) => [each.count, each.rounds])),
      }));
      return [ratesOf(contestants, conditions), cpuOf(contestants, conditions)];
    });
  } finally {
    await Promise.all([machine.stop(), ...others.map((service) => service.stop())]);
  }
}

/** One service under one number of connections. */
interface Series {
  readonly service: OrderService;
  readonly count: number;
  rounds: readonly Round[];
}

/** Until each series has enough rounds on an idle machine, or patience ends. */
async function measureInTurns(
  series: readonly Series[],
  machine: MachineSpeed,
  { rounds, seconds }: { readonly rounds: number; readonly seconds: number },
): Promise<void> {
  const deadline = performance.now() + patienceMinutes * 60_000;
  const isWanting = (each: Series): boolean =>
    each.rounds.length < rounds ||
    (performance.now() < deadline && whileIdle(each.rounds, machine.best).length < rounds);
  for (let wanting = series; wanting.length > 0; wanting = series.filter(isWanting))
    for (const each of wanting)
      each.rounds = [...each.rounds, await measure(each.service, machine, { count: each.count, seconds })];
}

async function measure(
  service: OrderService,
  machine: MachineSpeed,
  { count: connections, seconds }: { readonly count: number; readonly seconds: number },
): Promise<Round> {
  const speedBefore = await machine.untilIdle();
  // While the others had their turn, the caches of the processor forgot this one.
  await lightOrderLoad({ url: service.url, connections, seconds: leadInSeconds });
  const before = service.cpuMicros();
  const loadBefore = process.cpuUsage();
  const latencies = await lightOrderLoad({ url: service.url, connections, seconds });
  const { user, system } = process.cpuUsage(loadBefore);
  if (latencies.length === 0) throw new Error(`${service.name} placed no order within ${seconds} s.`);
  const used = Object.entries(service.cpuMicros()).map(
    ([name, micros]) => [name, micros - (before[name] ?? 0)] as const,
  );
  return {
    speed: Math.min(speedBefore, await machine.sample()),
    perSecond: latencies.length / seconds,
    p50Ms: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
    micros: Object.fromEntries(
      [...used, ['load', user + system] as const].map(([name, micros]) => [name, micros / latencies.length]),
    ),
  };
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

function ratesOf(contestants: readonly Contestant[], conditions: string): Measurement {
  const [store] = contestants as [Contestant];
  const plain = contestants.find(({ service }) => service.name === plainServiceName);
  const rateAt = ({ rounds }: Contestant, count: number): number =>
    median((rounds.get(count) ?? []).map(({ perSecond }) => perSecond));
  const shareOf = (other: Contestant, count: number): number => round(rateAt(store, count) / rateAt(other, count), 2);
  const rows = [...store.rounds.keys()].flatMap((count) =>
    contestants.map((contestant) => {
      const done = contestant.rounds.get(count) ?? [];
      return [
        count,
        contestant.service.name,
        Math.round(rateAt(contestant, count)),
        round(median(done.map(({ p50Ms }) => p50Ms))),
        round(median(done.map(({ p99Ms }) => p99Ms))),
        round(median(done.map(({ micros }) => sumOf(Object.values(micros)))) / 1000, 2),
        contestant === store ? '' : shareOf(contestant, count),
      ];
    }),
  );
  const at = (count: number): number => Math.round(rateAt(store, count));
  const p50AtOne = round(median((store.rounds.get(1) ?? []).map(({ p50Ms }) => p50Ms)));
  const shareGoals = [...store.rounds.keys()].flatMap((count) => {
    const aim = sharesAimedAt[count];
    if (plain === undefined || aim === undefined) return [];
    const share = shareOf(plain, count);
    return {
      goal: `at ${count} connection${count === 1 ? '' : 's'} ${aim} times the orders of ${plainServiceName}`,
      measured: `${share} times`,
      met: share >= aim,
    };
  });
  return {
    title: 'Orders end to end: on disk at a majority, stock debited, caches invalidated',
    conditions,
    columns: ['connections', 'orders taken by', 'orders/s', 'p50 ms', 'p99 ms', 'CPU ms an order', 'the store takes'],
    rows,
    goals: [
      { goal: 'at least 2,000 orders/s at 16 connections', measured: `${at(16)}/s`, met: at(16) >= 2000 },
      { goal: 'at least 4,000 orders/s at 64 connections', measured: `${at(64)}/s`, met: at(64) >= 4000 },
      { goal: 'one shopper waits at most 5 ms (p50)', measured: `${p50AtOne} ms`, met: p50AtOne <= 5 },
      ...shareGoals,
    ],
  };
}

function cpuOf(contestants: readonly Contestant[], conditions: string): Measurement {
  const counts = [...(contestants[0]?.rounds.keys() ?? [])];
  const microsAt = (contestant: Contestant, count: number, part: string): number =>
    Math.round(median((contestant.rounds.get(count) ?? []).map(({ micros }) => micros[part] as number)));
  return {
    title: 'Where the CPU time of an order goes',
    conditions: `µs an order; ${conditions}`,
    columns: ['orders taken by', 'part', ...counts.map((count) => `at ${count}`)],
    rows: contestants.flatMap((contestant) =>
      Object.keys(contestant.rounds.get(counts[0] as number)?.[0]?.micros ?? {}).map((part) => [
        contestant.service.name,
        part,
        ...counts.map((count) => microsAt(contestant, count, part)),
      ]),
    ),
    goals: [],
  };
}
