import { setTimeout as sleep } from 'node:timers/promises';
import { PriceTraffic, type PriceFleet, type TrafficOptions } from '@toystore/chaos/instances';
import { cpuMicrosOf } from './cpu-time.js';
import { median } from './figures.js';

const phaseMs = 600;
/**
 * The duration of unmeasured load before each measurement. It lets effects of the previous workload wear off, such as
 * the async context tracking that `mutate` turns on, and the cache's estimate of write latency.
 */
const leadInMs = 700;
const warmUpReadsMs = 4_000;
const warmUpMsMax = 120_000;

/** The number of warm-up writes. With fewer, JIT compilation dominates the measured write latency. */
export const warmUpChanges = 8_000;

export interface Phase {
  /** The traffic counters, including stale responses. They also cover the untimed lead-in before the measurement. */
  readonly counts: PriceTraffic['counts'];
  readonly readsPerSecond: number;
  readonly changeMs: number;
}

export async function warmUp(
  ports: readonly number[],
  path: string,
  reads: Omit<TrafficOptions, 'ports' | 'path'>,
): Promise<void> {
  await stopAfter(warmUpReadsMs, new PriceTraffic({ ports, path, ...reads }));
  const deadline = performance.now() + warmUpMsMax;
  const traffic = new PriceTraffic({ ports, path, depth: 0, writers: 3, writerPauseMs: 0 });
  while (traffic.counts.changes < warmUpChanges && performance.now() < deadline) await sleep(100);
  await traffic.stop();
}

export async function timePhase(load: TrafficOptions): Promise<Phase> {
  const traffic = new PriceTraffic(load);
  await sleep(leadInMs);
  const before = { ...traffic.counts, at: performance.now() };
  const { counts, changeMs } = await stopAfter(phaseMs, traffic);
  const readsPerSecond = ((counts.reads - before.reads) * 1_000) / (performance.now() - before.at);
  return { counts, readsPerSecond, changeMs: median(changeMs.slice(before.changes)) };
}

/** Measures the CPU time per hit at one instance, including the background work of its process. */
export async function hitMicros({ instances, ports }: PriceFleet, at: number): Promise<number> {
  const pid = instances[at]?.process?.pid as number;
  const load = { ports: ports.slice(at, at + 1), path: '/toys', depth: 100, writers: 0, writerPauseMs: 0 };
  await stopAfter(leadInMs, new PriceTraffic(load));
  const before = cpuMicrosOf(pid);
  const { counts } = await stopAfter(phaseMs, new PriceTraffic(load));
  return (cpuMicrosOf(pid) - before) / counts.reads;
}

async function stopAfter(lastsMs: number, traffic: PriceTraffic): Promise<PriceTraffic> {
  await sleep(lastsMs);
  await traffic.stop();
  return traffic;
}
