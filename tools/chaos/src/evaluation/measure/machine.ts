import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg, release, totalmem, type } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Machine } from '../evaluation.js';

const cpuSampleMs = 500;

/** Describes the hardware and software of the measurement, without identifying the machine or its user. */
export async function thisMachine(): Promise<Machine> {
  const manifest = readFileSync(new URL('../../../../../package.json', import.meta.url), 'utf8');
  return {
    processor: cpus()[0]?.model.trim() ?? 'unknown',
    cores: availableParallelism(),
    memoryBytes: totalmem(),
    system: `${type()} ${release()}`,
    node: process.version,
    store: (JSON.parse(manifest) as { readonly version: string }).version,
    loadBefore: Math.round((loadavg()[0] ?? 0) * 10) / 10,
    cpuShareBefore: await cpuShare(),
  };
}

async function cpuShare(): Promise<number> {
  const before = cpuTimes();
  await sleep(cpuSampleMs);
  const after = cpuTimes();
  const [busy, idle] = [after.busy - before.busy, after.idle - before.idle];
  return busy > 0 ? Math.round((100 * busy) / (busy + idle)) / 100 : 0;
}

function cpuTimes(): { readonly busy: number; readonly idle: number } {
  return cpus().reduce(
    (sum, { times: { user, nice, sys, irq, idle } }) => ({
      busy: sum.busy + user + nice + sys + irq,
      idle: sum.idle + idle,
    }),
    { busy: 0, idle: 0 },
  );
}
