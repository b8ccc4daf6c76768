import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg, release, totalmem, type } from 'node:os';
import type { Machine } from '../evaluation.js';

/** What the figures were measured on. Nothing that names the machine or its user. */
export function thisMachine(): Machine {
  const manifest = readFileSync(new URL('../../../../../package.json', import.meta.url), 'utf8');
  return {
    processor: cpus()[0]?.model.trim() ?? 'unknown',
    cores: availableParallelism(),
    memoryBytes: totalmem(),
    system: `${type()} ${release()}`,
    node: process.version,
    store: (JSON.parse(manifest) as { readonly version: string }).version,
    loadBefore: Math.round((loadavg()[0] ?? 0) * 10) / 10,
  };
}
